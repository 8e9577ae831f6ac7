// A string alone crosses without the packer.

import * as fc from "fast-check";
import { expect, it, vi } from "vitest";
import { currentAgent } from "../../src/workers/index.ts";
import { newSlot } from "../../src/workers/wire/slot-layout.ts";

it("any string arrives unchanged, and its block is freed whether it is taken or discarded", async () => {
  const { heap, slots } = currentAgent();
  using allocate = vi.spyOn(heap, "tryAllocate");
  using free = vi.spyOn(heap, "free");
  // Code units, so that lone surrogates occur too.
  const units = fc
    .constantFrom(0x7f, 0xff, 0xffff)
    .chain((max) => fc.array(fc.nat(max), { maxLength: 200, size: "max" }));
  await fc.assert(
    fc.property(units, fc.boolean(), (codes, isTaken) => {
      const [text, slot] = [String.fromCharCode(...codes), newSlot()];
      slots.putOrKeep(text, slot, 0);
      if (isTaken) expect(slots.take(slot, 0)).toBe(text);
      else slots.discard(slot, 0);
    }),
  );
  const blocks = allocate.mock.calls.map(([words], at) => [
    allocate.mock.results[at]?.value,
    words,
  ]);
  expect(blocks.length).toBeGreaterThan(50);
  expect(free.mock.calls).toEqual(blocks);
});
