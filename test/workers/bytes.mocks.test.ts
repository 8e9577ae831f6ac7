// Text and bytes are copied exactly, with the platform's Buffer and without.

import * as fc from "fast-check";
import { expect, it, vi } from "vitest";

const lengths = fc.constantFrom(1, 3, 30, 5000);
const textOf = (most: number) =>
  fc
    .tuple(fc.array(fc.oneof(fc.nat(most), fc.constantFrom(0xfeff & most, 0xd800 & most))), lengths)
    .map(([codes, times]) => String.fromCharCode(...codes).repeat(times));

it.each(["with", "without"])("%s Buffer", async (kind) => {
  vi.resetModules();
  if (kind === "without")
    vi.doMock("../../src/runtime/platform/host.ts", () => ({ node: undefined }));
  const { copyBytes, copyOf, stringOf, writeString } = await import(
    "../../src/workers/platform/bytes.ts"
  );
  for (const [encoding, width] of [
    ["latin1", 1],
    ["utf16le", 2],
  ] as const)
    await fc.assert(
      fc.property(textOf(256 ** width - 1), fc.nat(3), (text, at) => {
        const end = at + width * text.length;
        const [shared, other] = [0, 1].map(() =>
          new Uint8Array(new SharedArrayBuffer(end + 6), 5).fill(7),
        ) as [Uint8Array, Uint8Array];
        writeString(text, shared, at, encoding);
        copyBytes(copyOf(shared.subarray(at, end)), other, at);
        expect(stringOf(other, at, end, encoding) === text).toBe(true);
        expect([shared[end], other[end]]).toEqual([7, 7]);
      }),
      { numRuns: 50 },
    );
});
