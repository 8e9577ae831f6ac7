/**
 * Backups: a file with the content of a store, from which a new cluster can be started.
 *
 *   frame [format, nonce, version] | frames of the store's image | CRC-32C of all before it u32, big-endian
 *
 * Invariant: a backup that is damaged or truncated is refused.
 */

import { crc32c } from "../../storage/checksum.ts";
import { frameOf } from "../../transport/frames.ts";
import { valueOf } from "../../transport/unpack.ts";
import { SnapshotFormatError } from "../errors.ts";

const format = "goroutine-kit backup 1";
const checksumBytes = 4;
const maxHeadBytes = 1_024;

export interface Backup {
  /** A random string. The id of a cluster that is started from this backup is derived from it. */
  readonly nonce: string;
  /** The log index of the last command in it. */
  readonly version: number;
}

/** Yields a backup in pieces. `state` is the image of the store. */
export async function* encodeBackup(
  { nonce, version }: Backup,
  state: AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array, void, void> {
  const head = frameOf([format, nonce, version]);
  let crc = crc32c(head);
  yield head;
  for await (const piece of state) {
    crc = crc32c(piece, crc);
    yield piece;
  }
  const end = new Uint8Array(checksumBytes);
  new DataView(end.buffer).setUint32(0, crc);
  yield end;
}

/**
 * Reads a backup of any size from its pieces, and passes the image of the store to `restore`. What that has made may
 * be used only once this has resolved. Throws SnapshotFormatError if the backup is damaged, or is not a backup.
 */
export async function decodeBackup(
  pieces: AsyncIterable<Uint8Array>,
  restore: (state: AsyncIterable<Uint8Array>) => Promise<void>,
): Promise<Backup> {
  const content = checked(pieces);
  try {
    let start: Uint8Array = new Uint8Array(0);
    while (start.length < 4 || start.length < Math.min(headEndOf(start), maxHeadBytes)) {
      const { value } = await content.next();
      if (value === undefined) break;
      start = joined(start, value);
    }
    const backup = backupOf(start);
    async function* state(): AsyncGenerator<Uint8Array, void, void> {
      yield start.subarray(headEndOf(start));
      for (let next = await content.next(); !next.done; next = await content.next())
        yield next.value;
    }
    try {
      await restore(state());
    } finally {
      // A wrong checksum explains a failure better than the image can.
      while (!(await content.next()).done);
    }
    return backup;
  } finally {
    await content.return();
  }
}

/** Yields all bytes before the checksum, and then throws if that does not match. */
async function* checked(pieces: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array, void, void> {
  let crc = 0;
  let last: Uint8Array = new Uint8Array(0);
  for await (const piece of pieces) {
    const parts = piece.length < checksumBytes ? [joined(last, piece)] : [last, piece];
    const final = parts.pop() as Uint8Array;
    last = final.subarray(-checksumBytes);
    for (const part of [...parts, final.subarray(0, -checksumBytes)]) {
      crc = crc32c(part, crc);
      yield part;
    }
  }
  if (last.length < checksumBytes || crc !== numberAtStart(last))
    throw unreadable("it is damaged or truncated");
}

function joined(first: Uint8Array, second: Uint8Array): Uint8Array {
  const both = new Uint8Array(first.length + second.length);
  both.set(first);
  both.set(second, first.length);
  return both;
}

const numberAtStart = (bytes: Uint8Array): number =>
  new DataView(bytes.buffer, bytes.byteOffset, 4).getUint32(0);
const headEndOf = (start: Uint8Array): number => 4 + numberAtStart(start);

function backupOf(start: Uint8Array): Backup {
  if (start.length < 4 || headEndOf(start) > Math.min(maxHeadBytes, start.length))
    throw unreadable("it has no head");
  const head = headOf(start.subarray(4, headEndOf(start)));
  const [found, nonce, version] = Array.isArray(head) ? (head as readonly unknown[]) : [];
  if (found !== format || typeof nonce !== "string" || typeof version !== "number")
    throw unreadable(`its format is ${String(found)}, not ${format}`);
  return { nonce, version };
}

function headOf(bytes: Uint8Array): unknown {
  try {
    return valueOf(bytes);
  } catch {
    throw unreadable("its head is damaged");
  }
}

function unreadable(reason: string): SnapshotFormatError {
  return new SnapshotFormatError(`the backup of the store cannot be read: ${reason}`);
}
