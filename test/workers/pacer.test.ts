// When the growth of shared memory calls for a garbage collection.

import { expect, it } from "vitest";
import { Pacer } from "../../src/workers/memory/pacer.ts";

const MIB = 2 ** 20;

/** Returns the uses, in MiB, at which a collection is due. */
function dueAt(capacity: number, uses: readonly number[]): number[] {
  const pacer = new Pacer(capacity * MIB);
  const due: number[] = [];
  for (const used of uses) {
    pacer.onDue = () => due.push(used);
    pacer.note(used * MIB);
  }
  return due;
}

const upTo = (end: number) => Array.from({ length: end + 1 }, (_, used) => used);

it("a program that stays below a quarter of the memory causes no collection", () => {
  expect(dueAt(1024, [...upTo(255), ...upTo(255)])).toEqual([]);
});

it("collections come closer together as the memory fills", () => {
  expect(dueAt(1024, upTo(800))).toEqual([256, 448, 592, 700, 781]);
  expect(dueAt(1024, upTo(1024)).at(-1)).toBeGreaterThan(1008);
});

it("growth counts from the lowest use since the last collection", () => {
  expect(dueAt(1024, [300, 400, 0, 255, 256])).toEqual([300, 256]);
});

it("a memory without a limit is collected at equal steps", () => {
  expect(dueAt(Number.POSITIVE_INFINITY, upTo(800))).toEqual([256, 512, 768]);
});
