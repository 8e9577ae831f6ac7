// Fuzzing of the decoders: damaged input gives a value that is no larger than the input allows, or a typed error.
// @module-tag slow

import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { serialize } from "node:v8";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { CommandError, SnapshotFormatError } from "../../src/extras/kv/index.ts";
import { requestOf, responseOf } from "../../src/extras/kv/protocol.ts";
import { decodeCommand, encodeCommand } from "../../src/extras/kv/store/commands.ts";
import { checkImage, decodeBackup, encodeBackup } from "../../src/extras/kv/store/image.ts";
import { KvStore } from "../../src/extras/kv/store/store.ts";
import { DamagedFileError } from "../../src/raft/storage/errors.ts";
import * as segments from "../../src/raft/storage/frame.ts";
import { decodeRecords, encodeRecords } from "../../src/raft/storage/record.ts";
import { FrameError } from "../../src/raft/transport/errors.ts";
import { FrameReader, frameOf, packed } from "../../src/raft/transport/frames.ts";
import { valueOf } from "../../src/raft/transport/unpack.ts";

const value = Uint8Array.of(1, 2, 3);
const command = encodeCommand({
  kind: "change",
  session: { session: 1, serial: 1, firstUnacknowledged: 1 },
  operation: { kind: "set", key: "ké", value, condition: { kind: "version", version: 0 } },
});
const store = new KvStore();
store.apply(encodeCommand({ kind: "open" }), 1);
store.apply(command, 2);
store.refound("id", 9);
const image = await buffer(store.copy().state);
const backup = await buffer(encodeBackup({ nonce: "n", version: 2 }, store.copy().state));
const records = encodeRecords([
  {
    hardState: { term: 2, votedFor: 1 },
    snapshot: 1,
    log: "kept",
    entries: [{ index: 1, term: 2, kind: "command", data: value }],
  },
]);
const segment = Buffer.concat([
  segments.segmentHeader(1),
  segments.frameOf(1, decodeRecords(records)),
  segments.frameOf(1, decodeRecords(records)),
]);

/** Restores an image, and uses the result. */
async function restored(bytes: Uint8Array): Promise<Uint8Array> {
  const copy = new KvStore();
  await copy.restore(bytes);
  copy.apply(command, 20);
  for (const { key, version } of copy.list("", 9).entries)
    expect([typeof key, typeof version]).toEqual(["string", "number"]);
  return buffer(copy.copy().state);
}

/** Records must account for every byte. */
function wholeRecords(bytes: Uint8Array): unknown {
  const decoded = decodeRecords(bytes);
  expect(encodeRecords(decoded).length).toBe(bytes.length);
  return decoded;
}

const byte = fc.oneof(
  fc.nat(255),
  fc.constantFrom(0, 0x7f, 0x90, 0xa0, 0xc0, 0xc6, 0xdb, 0xdd, 0xff),
);
const edit = fc.tuple(
  fc.nat(),
  fc.constantFrom(1, 1, 1, 1, 0, 4, 999),
  fc.oneof(fc.tuple(byte), fc.array(byte, { maxLength: 5 })),
);

it.each<[string, Uint8Array, (bytes: Uint8Array) => unknown, new (...args: never[]) => Error]>([
  ["command", command, decodeCommand, CommandError],
  ["image", image, restored, SnapshotFormatError],
  [
    "backup",
    backup,
    (bytes) => decodeBackup(Readable.from([bytes]), checkImage),
    SnapshotFormatError,
  ],
  ["log record", records, wholeRecords, RangeError],
  ["segment", segment, (bytes) => segments.readFrames("file", 1, bytes), DamagedFileError],
  [
    "frame",
    frameOf([1.5, -300, "é", [value, [null]]]),
    (bytes) => [...new FrameReader(2 ** 32).read(bytes)],
    FrameError,
  ],
  [
    "request",
    packed([1, 2, "a", "b", 5, 0, true]),
    (bytes) => requestOf(valueOf(bytes)),
    FrameError,
  ],
  [
    "response",
    packed([1, 1, ["a", value, 3], "b", 4]),
    (bytes) => responseOf(valueOf(bytes)),
    FrameError,
  ],
])("a damaged %s is decoded or refused", async (_, valid, decode, refusal) => {
  await decode(valid);
  const property = fc.property(fc.array(edit, { minLength: 1, maxLength: 2 }), async (edits) => {
    const bytes = [...valid];
    for (const [at, removed, added] of edits) bytes.splice(at % valid.length, removed, ...added);
    try {
      expect(serialize(await decode(Uint8Array.from(bytes))).length).toBeLessThan(
        200 + 10 * bytes.length,
      );
    } catch (error) {
      if (!(error instanceof refusal)) throw error;
    }
  });
  await fc.assert(property, { numRuns: 1_000 });
});

it("a truncated record is refused", () => {
  for (let length = 1; length < records.length; length++)
    expect(() => decodeRecords(records.subarray(0, length))).toThrow(RangeError);
});

it("frames return numbers and lengths around every width exactly", () => {
  const around = (...bits: number[]) =>
    bits.flatMap((bit) => [2 ** bit - 1, 2 ** bit, 2 ** bit + 1]);
  const numbers = around(5, 7, 8, 15, 16, 31, 32, 53).flatMap((number) => [
    number,
    -number,
    number / 3,
  ]);
  expect(valueOf(packed(numbers))).toEqual(numbers);
  for (const length of around(4, 5, 8, 16))
    for (const each of [
      `\uFEFF${"x".repeat(length - 3)}`,
      new Uint8Array(length),
      Array(length).fill(true),
    ])
      expect(Buffer.compare(packed(valueOf(packed(each))), packed(each))).toBe(0);
});
