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
  /** The image of the store, for `KvStore.restore`. */
  readonly state: Uint8Array;
}

/** Yields a backup in pieces. `state` is the image of the store. */
export async function* encodeBackup(
  { nonce, version }: Omit<Backup, "state">,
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

/** Decodes a backup. Throws SnapshotFormatError if it is damaged, or is not a backup. */
export function decodeBackup(bytes: Uint8Array): Backup {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const headEnd = bytes.length < 8 ? 0 : 4 + view.getUint32(0);
  const end = bytes.length - checksumBytes;
  if (headEnd === 0 || headEnd > maxHeadBytes || headEnd > end) throw unreadable("it has no head");
  const head = headOf(bytes.subarray(4, headEnd));
  const [found, nonce, version] = Array.isArray(head) ? (head as readonly unknown[]) : [];
  if (found !== format || typeof nonce !== "string" || typeof version !== "number")
    throw unreadable(`its format is ${String(found)}, not ${format}`);
  if (crc32c(bytes.subarray(0, end)) !== view.getUint32(end))
    throw unreadable("it is damaged or truncated");
  return { nonce, version, state: bytes.subarray(headEnd, end) };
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
