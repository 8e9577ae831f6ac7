/**
 * The file format of a segment: a header, followed by frames. Each frame was made durable by one sync.
 *
 *     segment  magic u32 | version u32 | segment u32 | crc of these u32 | frame | frame | ...
 *     frame    magic u32 | segment u32 | length u32 | crc of the payload u32 | crc of these u32 | payload
 *
 * Numbers are little-endian.
 *
 * Invariants:
 * - A frame is written only after the previous one has been synced. So only the last one can be torn; a bad
 *   frame that is followed by another one is damage.
 * - The header of a frame has its own checksum, so that a frame can be found even if the previous one is
 *   unreadable. It also has the segment number, so that a frame copied from another segment is not accepted.
 */

import { crc32c } from "./checksum.ts";
import { DamagedFileError } from "./errors.ts";
import { encodeRecords, type LogRecord, viewOf } from "./record.ts";
import { WorkSlice } from "./work-slice.ts";

const SEGMENT_HEADER_BYTES = 16;
const FRAME_HEADER_BYTES = 20;
const SEGMENT_MAGIC = 0x534c4b47;
const FRAME_MAGIC = 0x464c4b47;
const VERSION = 1;

function sealed(words: readonly number[]): Uint8Array {
  const bytes = new Uint8Array(4 * words.length + 4);
  const view = new DataView(bytes.buffer);
  words.forEach((word, at) => {
    view.setUint32(4 * at, word, true);
  });
  view.setUint32(4 * words.length, crc32c(bytes.subarray(0, -4)), true);
  return bytes;
}

export function segmentHeader(segment: number): Uint8Array {
  return sealed([SEGMENT_MAGIC, VERSION, segment]);
}

/** Returns a frame with the records as its payload. */
export function frameOf(segment: number, records: readonly LogRecord[]): Uint8Array {
  const bytes = encodeRecords(records, FRAME_HEADER_BYTES);
  const payload = bytes.subarray(FRAME_HEADER_BYTES);
  bytes.set(sealed([FRAME_MAGIC, segment, payload.length, crc32c(payload)]));
  return bytes;
}

/** The frames of a segment, and the position after the last readable one. */
export interface Frames {
  readonly payloads: readonly { readonly offset: number; readonly payload: Uint8Array }[];
  readonly end: number;
}

/**
 * Reads the frames of a segment, yielding to the event loop now and then.
 *
 * @throws {DamagedFileError} if the header is bad, or an unreadable frame is followed by another one.
 */
export async function readFrames(
  file: string,
  segment: number,
  bytes: Uint8Array,
): Promise<Frames> {
  const view = viewOf(bytes);
  const head = bytes.subarray(0, SEGMENT_HEADER_BYTES);
  if (
    head.length < SEGMENT_HEADER_BYTES ||
    crc32c(head.subarray(0, -4)) !== view.getUint32(12, true)
  )
    throw new DamagedFileError(file, 0, "its header cannot be read");
  if (view.getUint32(0, true) !== SEGMENT_MAGIC || view.getUint32(8, true) !== segment)
    throw new DamagedFileError(file, 0, `it is not segment ${segment} of a log`);
  if (view.getUint32(4, true) !== VERSION)
    throw new DamagedFileError(
      file,
      4,
      `its version is ${view.getUint32(4, true)}, not ${VERSION}`,
    );
  const payloads: { offset: number; payload: Uint8Array }[] = [];
  const slice = new WorkSlice();
  let at = SEGMENT_HEADER_BYTES;
  for (;;) {
    if (slice.isOver) await slice.next();
    const payload = payloadAt(view, bytes, segment, at);
    if (payload === null) break;
    payloads.push({ offset: at, payload });
    at += FRAME_HEADER_BYTES + payload.length;
  }
  // An intact header tells where the next frame would start. The payload in between may contain copies of frames.
  const next = isHeaderAt(view, bytes, segment, at)
    ? at + FRAME_HEADER_BYTES + view.getUint32(at + 8, true)
    : at + 1;
  for (let later = next; later + FRAME_HEADER_BYTES <= bytes.length; later++)
    if (isHeaderAt(view, bytes, segment, later))
      throw new DamagedFileError(
        file,
        at,
        `a record is unreadable, but another one follows at byte ${later}`,
      );
  return { payloads, end: at };
}

function isHeaderAt(view: DataView, bytes: Uint8Array, segment: number, at: number): boolean {
  return (
    at + FRAME_HEADER_BYTES <= bytes.length &&
    view.getUint32(at, true) === FRAME_MAGIC &&
    view.getUint32(at + 4, true) === segment &&
    view.getUint32(at + 16, true) === crc32c(bytes.subarray(at, at + 16))
  );
}

function payloadAt(
  view: DataView,
  bytes: Uint8Array,
  segment: number,
  at: number,
): Uint8Array | null {
  if (!isHeaderAt(view, bytes, segment, at)) return null;
  const length = view.getUint32(at + 8, true);
  const payload = bytes.subarray(at + FRAME_HEADER_BYTES, at + FRAME_HEADER_BYTES + length);
  if (payload.length < length || crc32c(payload) !== view.getUint32(at + 12, true)) return null;
  return payload;
}
