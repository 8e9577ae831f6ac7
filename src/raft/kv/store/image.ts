/**
 * The encoding of a store's state for snapshots. It consists of frames whose first value is their kind:
 *
 *   head | entries ... | sessions ... | changes ... | end
 *
 * Invariants:
 * - An image without its end, because it was truncated, is refused.
 * - New kinds of frames may be added, since version 0.1 skips those that it does not know.
 */

import type { NodeId, SessionsImage } from "../../rules/index.ts";
import { WorkTurn } from "../../storage/work-turn.ts";
import { FrameReader, frameOf } from "../../transport/frames.ts";
import { SnapshotFormatError } from "../errors.ts";
import type { Change } from "./change-feed.ts";
import type { ChangesImage } from "./changes.ts";
import { entryBytes, type KvEntry, type KvOutcome } from "./commands.ts";
import { OrderedMap } from "./ordered-map.ts";

export interface KvImage {
  readonly version: number;
  readonly entries: Iterable<KvEntry>;
  readonly members: readonly (readonly [node: NodeId, address: string])[];
  readonly sessions: SessionsImage<KvOutcome>;
  readonly history: ChangesImage;
}

const format = "goroutine-kit kv 1";
/** The maximum number of items in a frame, and the size of their values at which it is full. */
const batchLength = 512;
const batchBytes = 256 << 10;
const maxFrameBytes = 0xffff_ffff;

type SessionImage = SessionsImage<KvOutcome>["sessions"][number];

/** Yields the frames of an image, each of which is encoded when it is requested. */
export async function* encodeImage(image: KvImage): AsyncGenerator<Uint8Array, void, void> {
  const { version, members, entries, sessions, history } = image;
  yield frameOf(["head", format, version, members.flat()]);
  let count = 0;
  for (const batch of batchesOf(entries, valueBytes)) {
    count += batch.length;
    yield frameOf(["entries", batch.flatMap(({ key, value, version }) => [key, value, version])]);
  }
  for (const batch of batchesOf(sessions.sessions, () => 0))
    yield frameOf(["sessions", batch.map(flatSession)]);
  yield frameOf(["changes", [], history.after]);
  for (const batch of batchesOf(history.changes, valueBytes))
    yield frameOf(["changes", batch.flatMap(({ key, value, version }) => [key, value, version])]);
  yield frameOf(["end", count, sessions.sessions.length]);
}

const valueBytes = ({ value }: { readonly value: Uint8Array | null }) => value?.length ?? 0;

function* batchesOf<T>(
  items: Iterable<T>,
  bytesOf: (item: T) => number,
): Generator<readonly T[], void, void> {
  let batch: T[] = [];
  let bytes = 0;
  for (const item of items) {
    batch.push(item);
    bytes += bytesOf(item);
    if (batch.length < batchLength && bytes < batchBytes) continue;
    yield batch;
    batch = [];
    bytes = 0;
  }
  if (batch.length > 0) yield batch;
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
  readonly entries: OrderedMap<KvEntry>;
  /** The sum of `entryBytes`. */
  readonly bytes: number;
}

/**
 * Decodes an image. The values are views of its bytes. Yields to the event loop now and then.
 *
 * @throws {SnapshotFormatError} if the image is invalid or truncated.
 */
export async function decodeImage(image: Uint8Array): Promise<DecodedImage> {
  const turn = new WorkTurn();
  const entries = new OrderedMap<KvEntry>();
  let bytes = 0;
  const sessions: SessionImage[] = [];
  const changes: Change[] = [];
  let after: number | null = null;
  let head: { readonly version: number; readonly members: [NodeId, string][] } | null = null;
  for (const value of valuesOf(image)) {
    if (turn.isOver) await turn.next();
    const [kind, first, second, third] = value as readonly unknown[];
    if (kind === "head") head = headOf(first, second, third);
    else if (kind === "entries")
      for (const [key, text, version] of groups(first, 3)) {
        const entry = { key, value: text, version } as KvEntry;
        entries.set(entry.key, entry);
        bytes += entryBytes(entry);
      }
    else if (kind === "sessions")
      for (const each of first as unknown[]) sessions.push(session(each));
    else if (kind === "changes") {
      after ??= second as number;
      for (const [key, text, version] of groups(first, 3))
        changes.push({ key, value: text, version } as Change);
    } else if (kind === "end" && head !== null) {
      if (first !== entries.size || second !== sessions.length) break;
      const history = { after: after ?? head.version, changes };
      return { ...head, entries, bytes, sessions: { sessions }, history };
    }
  }
  throw new SnapshotFormatError(`a snapshot of ${image.length} bytes is truncated`);
}

function* valuesOf(bytes: Uint8Array): Generator<unknown> {
  try {
    yield* new FrameReader(maxFrameBytes).read(bytes);
  } catch (cause) {
    throw new SnapshotFormatError(`${bytes.length} bytes are not a valid snapshot`, { cause });
  }
}

function headOf(found: unknown, version: unknown, members: unknown) {
  if (found !== format)
    throw new SnapshotFormatError(`the format of the snapshot is ${String(found)}, not ${format}`);
  return { version: version as number, members: groups(members, 2) as [NodeId, string][] };
}

function session(value: unknown): SessionImage {
  const [id, firstUnacknowledged, flat] = value as readonly [number, number, unknown[]];
  const responses = groups(flat, 4).map(([serial, done, version, former]) => {
    const outcome = done ? { kind: "done", version, former } : { kind: "unmet", version };
    return [serial, outcome] as [number, KvOutcome];
  });
  return { id, firstUnacknowledged, responses };
}

/** Divides a flat list into groups of `length` values. */
function groups(flat: unknown, length: number): unknown[][] {
  const list = flat as readonly unknown[];
  return Array.from({ length: list.length / length }, (_, at) =>
    list.slice(at * length, (at + 1) * length),
  );
}
