/**
 * Recovery of the log from its directory, with every byte verified (thesis 3.8).
 *
 * Invariants:
 * - Everything is verified before anything is modified. A damaged directory is left as it was found.
 * - Only the end of the last segment may be unreadable, and nothing readable may follow it. It is taken for a
 *   write that was torn by a crash and never acknowledged; it is removed and reported.
 *
 * Limits of detection: a corrupted write is recognized as damage if anything follows it. The log makes sure
 * of that when it is closed, or idle for `sealAfterMs`. If the process is killed before that, a last write
 * that was corrupted later looks the same as a torn one. It is then removed, and this node loses entries that
 * it has acknowledged. So watch for the report.
 */

import { type Entry, type HardState, nothingRecovered } from "../rules/index.ts";
import type { Directory } from "./directory.ts";
import { DamagedFileError } from "./errors.ts";
import { readFrames } from "./frame.ts";
import { decodeRecords, isEmptyRecord, type LogRecord } from "./record.ts";
import { checkSnapshot, type SnapshotFile, snapshotName } from "./snapshot-file.ts";
import { writeEntries } from "./storage.ts";
import { WorkSlice } from "./work-slice.ts";

export interface Segment {
  readonly number: number;
  /** The highest index of its entries that later records have not replaced; 0 if there is none. */
  lastIndex: number;
}

/** The end of a file that was left incomplete by a crash, and has been removed. */
export interface TornTail {
  /** The name of the file. */
  readonly file: string;
  /** The length of the file after the removal. */
  readonly offset: number;
  /** The number of bytes removed. */
  readonly bytesCut: number;
}

export interface RecoveredLog {
  readonly hardState: HardState;
  readonly snapshot: SnapshotFile | null;
  readonly entries: readonly Entry[];
  /** Sorted by number. Empty in a new directory. */
  readonly segments: Segment[];
  readonly tornTail: TornTail | null;
  /** True if something follows the last write, or there is none. */
  readonly sealed: boolean;
}

export const segmentName = (number: number): string =>
  `segment-${String(number).padStart(16, "0")}`;

/** Updates `lastIndex` of the segments for a record that is added to the last one. */
export function noteEntries(segments: readonly Segment[], { log, entries }: LogRecord): void {
  const kept = log === "dropped" ? 0 : (entries[0]?.index ?? Number.POSITIVE_INFINITY) - 1;
  for (const segment of segments) segment.lastIndex = Math.min(segment.lastIndex, kept);
  const last = entries.at(-1);
  const tail = segments.at(-1);
  if (last !== undefined && tail !== undefined) tail.lastIndex = last.index;
}

/**
 * Recovers the log. The directory must be locked.
 *
 * @param lastSegment the number of a segment that the log is known to have reached; 0 if none is known.
 * @throws {DamagedFileError} if a file is damaged or missing.
 */
export async function recover(directory: Directory, lastSegment: number): Promise<RecoveredLog> {
  const names = await directory.list();
  const numbers = numbersOf(names, "segment");
  const segments: Segment[] = [];
  const entries: Entry[] = [];
  let hardState = nothingRecovered.hardState;
  let snapshotNumber = 0;
  let tornTail: TornTail | null = null;
  let sealed = true;
  const slice = new WorkSlice();
  if (numbers.length === 0 && numbersOf(names, "snapshot").length > 0)
    throw missing(segmentName(1));
  if ((numbers.at(-1) ?? 0) < lastSegment) throw missing(segmentName(lastSegment));
  for (const number of numbers) {
    const file = segmentName(number);
    const expected = (segments.at(-1)?.number ?? number - 1) + 1;
    if (number !== expected) throw missing(segmentName(expected));
    segments.push({ number, lastIndex: 0 });
    const bytes = await readWhole(directory, file);
    const { payloads, end } = await readFrames(file, number, bytes);
    if (payloads.length === 0)
      throw new DamagedFileError(file, end, "its first record is unreadable");
    if (end < bytes.length) {
      if (number !== numbers.at(-1))
        throw new DamagedFileError(
          file,
          end,
          "a record is unreadable, but another segment follows",
        );
      tornTail = { file, offset: end, bytesCut: bytes.length - end };
    }
    for (const { offset, payload } of payloads) {
      if (slice.isOver) await slice.next();
      const records = recordsAt(file, offset, payload);
      sealed = offset === payloads[0]?.offset || records.every(isEmptyRecord);
      for (const record of records) {
        hardState = record.hardState ?? hardState;
        snapshotNumber = record.snapshot ?? snapshotNumber;
        noteEntries(segments, record);
        if (record.log === "dropped") entries.length = 0;
        writeEntries(entries, record.entries);
      }
    }
  }
  if (snapshotNumber > 0 && !names.includes(snapshotName(snapshotNumber)))
    throw missing(snapshotName(snapshotNumber));
  const snapshot = snapshotNumber > 0 ? await checkSnapshot(directory, snapshotNumber) : null;
  // A segment is purged only once the snapshot covers it.
  const [first = 1] = numbers;
  const hasGap = snapshot === null || (entries[0]?.index ?? 0) > snapshot.description.index + 1;
  if (first > 1 && hasGap) throw missing(segmentName(first - 1));
  await tidy(directory, names, snapshotNumber, tornTail);
  return { hardState, snapshot, entries, segments, tornTail, sealed };
}

function missing(file: string): DamagedFileError {
  return new DamagedFileError(file, 0, "it is missing");
}

function recordsAt(file: string, offset: number, payload: Uint8Array): readonly LogRecord[] {
  try {
    return decodeRecords(payload);
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    throw new DamagedFileError(file, offset, error.message);
  }
}

export async function readWhole(directory: Directory, name: string): Promise<Uint8Array> {
  const file = await directory.open(name);
  try {
    return await file.read(0, await file.size());
  } finally {
    await file.close();
  }
}

/** The names of the temporary files of the log. Other programs may have such files in the directory too. */
const temporaries = /^(segment|snapshot|identity|lock)(-[\w-]+)?\.tmp$/;

/** Removes the torn tail, temporary files, and snapshots that are not in force. */
async function tidy(
  directory: Directory,
  names: readonly string[],
  snapshotNumber: number,
  tornTail: TornTail | null,
): Promise<void> {
  if (tornTail !== null) {
    const file = await directory.open(tornTail.file);
    try {
      await file.truncate(tornTail.offset);
      await file.sync();
    } finally {
      await file.close();
    }
  }
  for (const name of names) if (temporaries.test(name)) await directory.remove(name);
  for (const number of numbersOf(names, "snapshot"))
    if (number !== snapshotNumber) await directory.remove(snapshotName(number));
}

function numbersOf(names: readonly string[], kind: string): readonly number[] {
  const pattern = new RegExp(`^${kind}-(\\d{16})$`);
  return names
    .map((name) => Number(pattern.exec(name)?.[1] ?? 0))
    .filter(Boolean)
    .sort((a, b) => a - b);
}
