/**
 * Encodes and decodes an image: the whole state of a store, as saved in snapshots and backups. An image consists of
 * frames whose first value is their kind:
 *
 *   head | entries ... | sessions ... | changes ... | undone | end
 *
 * Invariants:
 * - An image without its end, because it was truncated, is refused.
 * - New kinds of frames may be added, since a reader skips those that it does not know.
 */

import type { NodeId } from "../../../raft/rules/index.ts";
import { crc32c } from "../../../raft/storage/checksum.ts";
import { type WorkQueue, WorkSlice } from "../../../raft/storage/work-slice.ts";
import { FrameError } from "../../../raft/transport/errors.ts";
import { FrameReader, frameOf } from "../../../raft/transport/frames.ts";
import { bytesOf, listOf, textOf, valueOf, wholeOf } from "../../../raft/transport/unpack.ts";
import { SnapshotFormatError } from "../errors.ts";
import type { Change } from "./change-feed.ts";
import type { HistoryImage } from "./changes.ts";
import {
  entriesOf,
  entryBytes,
  type KvEntry,
  type KvOutcome,
  MAX_WRITTEN_KEY_BYTES,
} from "./commands.ts";
import { keptCopy, MAX_PACKED_BYTES, type OrderedMap } from "./ordered-map.ts";

/** The versions that a restore has skipped: those after its backup, up to the start of the new cluster. */
export type Undone = readonly [after: number, upTo: number];

export interface KvImage {
  readonly version: number;
  readonly entries: Iterable<KvEntry>;
  readonly members: readonly (readonly [node: NodeId, address: string])[];
  readonly sessions: Iterable<SessionImage>;
  readonly history: HistoryImage;
  readonly undone: readonly Undone[];
}

const format = "goroutine-kit kv 1";
/**
 * The maximum number of items in a frame, and the size of their keys and values at which it is full. A node saves one
 * frame in each iteration of the event loop. With smaller ones, a snapshot falls behind the writes and the log piles
 * up.
 */
const BATCH_LENGTH = 4_096;
const BATCH_BYTES = 4 << 20;
/** A response of a session is small, but takes about as long to encode as this many bytes of a value. */
const RESPONSE_WEIGHT = 256;
const MAX_FRAME_BYTES = 0xffff_ffff;

export interface SessionImage {
  readonly id: number;
  readonly firstUnacknowledged: number;
  readonly responses: readonly (readonly [serial: number, response: KvOutcome])[];
}

/** Yields the frames of an image. Each is encoded when it is requested, as a step of `work`. */
export async function* encodeImage(
  image: KvImage,
  work: WorkQueue,
): AsyncGenerator<Uint8Array, void, void> {
  const frames = framesOf(image);
  for (;;) {
    const frame = await work.run(() => frames.next());
    if (frame.done) return;
    yield frame.value;
  }
}

function* framesOf(image: KvImage): Generator<Uint8Array, void, void> {
  const { version, members, entries, sessions, history } = image;
  yield frameOf(["head", format, version, members.flat()]);
  let count = 0;
  for (const batch of batchesOf(entries, contentBytes)) {
    count += batch.length;
    yield frameOf(["entries", flatChanges(batch)]);
  }
  let sessionCount = 0;
  for (const batch of batchesOf(sessions, ({ responses }) => RESPONSE_WEIGHT * responses.length)) {
    sessionCount += batch.length;
    yield frameOf(["sessions", batch.map(flatSession)]);
  }
  yield frameOf(["changes", [], history.after]);
  for (const batch of batchesOf(history.changes, contentBytes))
    yield frameOf(["changes", flatChanges(batch)]);
  if (image.undone.length > 0) yield frameOf(["undone", image.undone.flat()]);
  yield frameOf(["end", count, sessionCount]);
}

const contentBytes = ({ key, value }: Change): number => key.length + (value?.length ?? 0);

function* batchesOf<T>(
  items: Iterable<T>,
  sizeOf: (item: T) => number,
): Generator<readonly T[], void, void> {
  let batch: T[] = [];
  let bytes = 0;
  for (const item of items) {
    batch.push(item);
    bytes += sizeOf(item);
    if (batch.length < BATCH_LENGTH && bytes < BATCH_BYTES) continue;
    yield batch;
    batch = [];
    bytes = 0;
  }
  if (batch.length > 0) yield batch;
}

function flatChanges(changes: readonly Change[]): unknown[] {
  const flat: unknown[] = [];
  for (const { key, value, version } of changes) flat.push(key, value, version);
  return flat;
}

function flatSession({ id, firstUnacknowledged, responses }: SessionImage): unknown[] {
  const flat = responses.flatMap(([serial, response]) =>
    response.kind === "done"
      ? [serial, true, response.version, response.former]
      : [serial, false, response.version, 0],
  );
  return [id, firstUnacknowledged, flat];
}

export interface DecodedImage extends Omit<KvImage, "entries"> {
  /** The sum of `entryBytes`. */
  readonly bytes: number;
}

/** The receiver of an image's entries. */
type Entries = Pick<OrderedMap, "load" | "size">;
type Chunks = AsyncIterable<Uint8Array> | Iterable<Uint8Array>;

/**
 * Decodes an image, and puts its entries into `entries`. Nothing refers to its bytes afterwards.
 * Yields to the event loop now and then.
 *
 * @throws {SnapshotFormatError} if the image is invalid or truncated.
 */
export async function decodeImage(chunks: Chunks, entries: Entries): Promise<DecodedImage> {
  const reader = new FrameReader(MAX_FRAME_BYTES);
  let length = 0;
  async function* frames(): AsyncGenerator<unknown, void, void> {
    for await (const chunk of chunks) {
      length += chunk.length;
      yield* reader.read(chunk);
    }
  }
  const decoded = await decodeFrames(frames(), entries).catch((cause: unknown) => {
    if (!(cause instanceof FrameError)) throw cause;
    throw new SnapshotFormatError(`${length} bytes are not a valid snapshot: ${cause.message}`, {
      cause,
    });
  });
  if (decoded === null) throw new SnapshotFormatError(`a snapshot of ${length} bytes is truncated`);
  return decoded;
}

/** Like `decodeImage`, but keeps no entries, so that it needs little memory. */
export async function checkImage(chunks: Chunks): Promise<void> {
  const counter = {
    size: 0,
    load: () => {
      counter.size++;
    },
  };
  await decodeImage(chunks, counter);
}

/** Returns null if frames are missing. */
async function decodeFrames(
  frames: AsyncIterable<unknown>,
  entries: Entries,
): Promise<DecodedImage | null> {
  const slice = new WorkSlice();
  let bytes = 0;
  const sessions: SessionImage[] = [];
  const changes: Change[] = [];
  let undone: readonly Undone[] = [];
  let after: number | null = null;
  let head: Pick<KvImage, "version" | "members"> | null = null;
  for await (const frame of frames) {
    if (slice.isOver) await slice.next();
    const [kind, first, second, third] = listOf(frame, "frame");
    if (kind === "head") head = headOf(first, second, third);
    else if (kind === "entries") bytes += addEntries(entries, first);
    else if (kind === "sessions")
      for (const each of listOf(first, "list of sessions")) sessions.push(sessionOf(each));
    else if (kind === "undone")
      undone = groups(first, 2).map(([from, to]) => [versionOf(from), versionOf(to)]);
    else if (kind === "changes") {
      after ??= versionOf(second);
      for (const each of groups(first, 3)) changes.push(changeOf(each));
    } else if (kind === "end" && head !== null) {
      if (first !== entries.size || second !== sessions.length) break;
      const history = { after: after ?? head.version, changes };
      return { ...head, bytes, sessions, history, undone };
    }
  }
  return null;
}

const versionOf = (value: unknown): number => wholeOf(value, "version");

/** Adds the entries of a frame, and returns the sum of their `entryBytes`. */
function addEntries(entries: Entries, flat: unknown): number {
  let bytes = 0;
  for (const entry of entriesOf(flat)) {
    if (entry.key.length > MAX_WRITTEN_KEY_BYTES)
      throw new FrameError(`a key has ${entry.key.length} characters`);
    entries.load(
      entry.value.length > MAX_PACKED_BYTES ? { ...entry, value: entry.value.slice() } : entry,
    );
    bytes += entryBytes(entry);
  }
  return bytes;
}

function changeOf([key, value, version]: readonly unknown[]): Change {
  return {
    key: textOf(key),
    value: value === null ? null : keptCopy(bytesOf(value)),
    version: versionOf(version),
  };
}

function headOf(
  found: unknown,
  version: unknown,
  flat: unknown,
): Pick<KvImage, "version" | "members"> {
  if (found !== format)
    throw new SnapshotFormatError(`the format of the snapshot is ${String(found)}, not ${format}`);
  const members = groups(flat, 2).map(
    ([node, address]) => [wholeOf(node, "node"), textOf(address)] as const,
  );
  return { version: versionOf(version), members };
}

function sessionOf(value: unknown): SessionImage {
  const [id, first, flat] = listOf(value, "session");
  const responses = groups(flat, 4).map(([serial, done, version, former]): [number, KvOutcome] => [
    wholeOf(serial, "serial"),
    done
      ? { kind: "done", version: versionOf(version), former: versionOf(former) }
      : { kind: "unmet", version: versionOf(version) },
  ]);
  return { id: wholeOf(id, "session"), firstUnacknowledged: wholeOf(first, "serial"), responses };
}

/** Divides a flat list into groups of `length` values. The last one may be incomplete. */
function groups(flat: unknown, length: number): unknown[][] {
  const list = listOf(flat, "content of a frame");
  return Array.from({ length: Math.ceil(list.length / length) }, (_, at) =>
    list.slice(at * length, (at + 1) * length),
  );
}

// ------------------------------------------------------------------------------------------- backups
//
// Backups: a file with the content of a store, from which a new cluster can be started.
//
//   frame [format, nonce, version] | frames of the store's image | CRC-32C of all before it u32, big-endian
//
// Invariant: a backup that is damaged or truncated is refused.

const backupFormat = "goroutine-kit backup 1";
const CHECKSUM_BYTES = 4;
const MAX_HEAD_BYTES = 1_024;

export interface Backup {
  /** A random string. The id of a cluster that is started from this backup is derived from it. */
  readonly nonce: string;
  /** The log index of the last command in it. */
  readonly version: number;
}

/** Yields a backup in chunks. `state` is the image of the store. */
export async function* encodeBackup(
  { nonce, version }: Backup,
  state: AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array, void, void> {
  const head = frameOf([backupFormat, nonce, version]);
  let crc = crc32c(head);
  yield head;
  for await (const chunk of state) {
    crc = crc32c(chunk, crc);
    yield chunk;
  }
  const end = new Uint8Array(CHECKSUM_BYTES);
  new DataView(end.buffer).setUint32(0, crc);
  yield end;
}

/**
 * Reads a backup of any size from its chunks, and passes the image of the store to `restore`. The checksum comes last,
 * so do not use the restored state until this function has resolved. Throws SnapshotFormatError if the backup is
 * damaged, or is not a backup.
 */
export async function decodeBackup(
  chunks: AsyncIterable<Uint8Array>,
  restore: (state: AsyncIterable<Uint8Array>) => Promise<void>,
): Promise<Backup> {
  const content = checked(chunks);
  try {
    let start: Uint8Array = new Uint8Array(0);
    while (start.length < 4 || start.length < Math.min(headEndOf(start), MAX_HEAD_BYTES)) {
      const { value } = await content.next();
      if (value === undefined) break;
      start = Buffer.concat([start, value]);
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
      // Reads on to the checksum. If that is wrong, it explains the failure better than the error of decoding does.
      while (!(await content.next()).done);
    }
    return backup;
  } finally {
    await content.return();
  }
}

/** Yields all bytes before the checksum, and then throws if that does not match. */
async function* checked(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array, void, void> {
  let crc = 0;
  let last: Uint8Array = new Uint8Array(0);
  for await (const chunk of chunks) {
    const parts = chunk.length < CHECKSUM_BYTES ? [Buffer.concat([last, chunk])] : [last, chunk];
    const final = parts.pop() as Uint8Array;
    last = final.subarray(-CHECKSUM_BYTES);
    for (const part of [...parts, final.subarray(0, -CHECKSUM_BYTES)]) {
      crc = crc32c(part, crc);
      yield part;
    }
  }
  if (last.length < CHECKSUM_BYTES || crc !== numberAtStart(last))
    throw unreadable("it is damaged or truncated");
}

const numberAtStart = (bytes: Uint8Array): number =>
  new DataView(bytes.buffer, bytes.byteOffset, 4).getUint32(0);
const headEndOf = (start: Uint8Array): number => 4 + numberAtStart(start);

function backupOf(start: Uint8Array): Backup {
  if (start.length < 4 || headEndOf(start) > Math.min(MAX_HEAD_BYTES, start.length))
    throw unreadable("it has no head");
  const head = backupHeadOf(start.subarray(4, headEndOf(start)));
  const [found, nonce, version] = Array.isArray(head) ? (head as readonly unknown[]) : [];
  if (found !== backupFormat || typeof nonce !== "string" || typeof version !== "number")
    throw unreadable(`its format is ${String(found)}, not ${backupFormat}`);
  return { nonce, version };
}

function backupHeadOf(bytes: Uint8Array): unknown {
  try {
    return valueOf(bytes);
  } catch {
    throw unreadable("its head is damaged");
  }
}

function unreadable(reason: string): SnapshotFormatError {
  return new SnapshotFormatError(`the backup of the store cannot be read: ${reason}`);
}
