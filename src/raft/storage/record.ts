/**
 * The records of a frame, one per write. A record has the hard state, the snapshot in force and log entries,
 * and takes effect completely or not at all.
 *
 * Invariant: applying all records in order to an empty state gives the durable state.
 */

import type { Entry, EntryKind, HardState, Write } from "../rules/index.ts";
import { WriteTooLargeError } from "./errors.ts";

export interface LogRecord {
  readonly hardState: HardState | null;
  /** The number of the snapshot file in force from here on; null if it has not changed. */
  readonly snapshot: number | null;
  /** "dropped" if the snapshot replaces the log so far. */
  readonly log: "kept" | "dropped";
  readonly entries: readonly Entry[];
}

/** A record without content. It seals the log: a frame after a write proves that the write was synced. */
export const emptyRecord: LogRecord = { hardState: null, snapshot: null, log: "kept", entries: [] };

export function isEmptyRecord({ hardState, snapshot, log, entries }: LogRecord): boolean {
  return hardState === null && snapshot === null && log === "kept" && entries.length === 0;
}

const kinds: readonly EntryKind[] = ["command", "noop", "configuration"];
const HEAD_BYTES = 30;
const ENTRY_HEAD_BYTES = 21;

/** Returns the size of an encoded record. */
export function recordBytes({ entries }: Pick<LogRecord, "entries">): number {
  return entries.reduce((sum, entry) => sum + ENTRY_HEAD_BYTES + entry.data.length, HEAD_BYTES);
}

/** Returns the size of the largest command that fits in a record of `maxBytes`. */
export function largestCommand(maxBytes: number): number {
  return Math.max(0, maxBytes - HEAD_BYTES - ENTRY_HEAD_BYTES);
}

/**
 * Divides a write into consecutive ones whose records have at most `maxBytes` each. A crash can preserve only
 * the first of them. That leaves the beginning of the same log, of which nothing was acknowledged.
 *
 * @throws {WriteTooLargeError} if a single entry exceeds the limit.
 * @throws {TypeError} if the data of an entry has no size.
 */
export function dividedWrite(write: Write, maxBytes: number): readonly Write[] {
  if (recordBytes(write) <= maxBytes) return [write];
  const parts: Write[] = [];
  let entries: Entry[] = [];
  let bytes = HEAD_BYTES;
  const endPart = () => {
    const { number } = write;
    const isFirst = parts.length === 0;
    parts.push(isFirst ? { ...write, entries } : { number, hardState: null, chunks: [], entries });
    entries = [];
    bytes = HEAD_BYTES;
  };
  for (const entry of write.entries) {
    const entryBytes = ENTRY_HEAD_BYTES + entry.data.length;
    if (Number.isNaN(entryBytes))
      throw new TypeError(
        `the data of entry ${entry.index} is not a Uint8Array; check that the transport preserves bytes`,
      );
    if (HEAD_BYTES + entryBytes > maxBytes)
      throw new WriteTooLargeError(HEAD_BYTES + entryBytes, maxBytes);
    if (bytes + entryBytes > maxBytes) endPart();
    entries.push(entry);
    bytes += entryBytes;
  }
  endPart();
  return parts;
}

/**
 * Encodes records. Integers are stored as doubles, which can represent all safe integers.
 *
 * @param start the number of bytes that are left free before them.
 */
export function encodeRecords(records: readonly LogRecord[], start = 0): Uint8Array {
  const bytes = new Uint8Array(records.reduce((sum, record) => sum + recordBytes(record), start));
  const view = new DataView(bytes.buffer);
  let at = start;
  for (const { hardState, snapshot, log, entries } of records) {
    const voted = hardState?.votedFor ?? null;
    view.setUint8(at, (hardState === null ? 0 : 1) | (voted === null ? 0 : 2));
    view.setUint8(at + 1, (snapshot === null ? 0 : 1) | (log === "kept" ? 0 : 2));
    view.setFloat64(at + 2, hardState?.term ?? 0, true);
    view.setFloat64(at + 10, voted ?? 0, true);
    view.setFloat64(at + 18, snapshot ?? 0, true);
    view.setUint32(at + 26, entries.length, true);
    at += HEAD_BYTES;
    for (const { index, term, kind, data } of entries) {
      view.setFloat64(at, index, true);
      view.setFloat64(at + 8, term, true);
      view.setUint8(at + 16, kinds.indexOf(kind));
      view.setUint32(at + 17, data.length, true);
      bytes.set(data, at + ENTRY_HEAD_BYTES);
      at += ENTRY_HEAD_BYTES + data.length;
    }
  }
  return bytes;
}

/**
 * Decodes records.
 *
 * @throws {RangeError} if the bytes are not the output of `encodeRecords`.
 */
export function decodeRecords(bytes: Uint8Array): readonly LogRecord[] {
  const view = viewOf(bytes);
  const records: LogRecord[] = [];
  for (let at = 0; at < bytes.length;) {
    const hard = view.getUint8(at);
    const flags = view.getUint8(at + 1);
    const votedFor = hard & 2 ? wholeAt(view, at + 10) : null;
    const count = view.getUint32(at + 26, true);
    const record = {
      hardState: hard & 1 ? { term: wholeAt(view, at + 2), votedFor } : null,
      snapshot: flags & 1 ? wholeAt(view, at + 18) : null,
      log: flags & 2 ? ("dropped" as const) : ("kept" as const),
      entries: [] as Entry[],
    };
    at += HEAD_BYTES;
    for (let read = 0; read < count; read++) {
      const kind = kinds[view.getUint8(at + 16)];
      if (kind === undefined) throw new RangeError(`unknown kind of entry at byte ${at + 16}`);
      const end = at + ENTRY_HEAD_BYTES + view.getUint32(at + 17, true);
      if (end > bytes.length)
        throw new RangeError(`the entry at byte ${at} extends beyond its record`);
      record.entries.push({
        index: wholeAt(view, at),
        term: wholeAt(view, at + 8),
        kind,
        data: bytes.slice(at + ENTRY_HEAD_BYTES, end),
      });
      at = end;
    }
    records.push(record);
  }
  return records;
}

export function viewOf(bytes: Uint8Array): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
}

/** Reads a whole number that is stored as a little-endian double. Throws RangeError for any other number. */
export function wholeAt(view: DataView, at: number): number {
  const number = view.getFloat64(at, true);
  if (!Number.isSafeInteger(number) || number < 0)
    throw new RangeError(`the number at byte ${at} is ${number}, not a whole number from 0`);
  return number;
}
