// Random programs, compared with Go. Their outcomes here must be among those that a model of Go allows. If Go
// is installed, its own outcomes must be too, and programs that can have only one outcome must have the same
// in both. `npm run differential -- --programs 2000 --seed 7` compares more programs.

import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { Channel } from "../../src/csp/chan.ts";
import { Gosched, type wait } from "../../src/gen.ts";
import { chan, Mutex } from "../../src/index.ts";
import { SEED } from "../seed.ts";
import { forbiddenOutcome, outcomesOf } from "./compare.ts";
import { unrestrictedPrograms } from "./generate.ts";
import type { Overrides } from "./print-typescript.ts";
import { compareDeterminate, compareUnrestricted } from "./programs.ts";
import { goVersion } from "./toolchain.ts";

const version = await goVersion();
const installed = version === undefined ? [] : [version];
if (version === undefined) {
  console.log("not run: random programs in Go itself, because Go is not installed");
}

describe("a random program", () => {
  it("has only outcomes that Go allows, with every seed and on the real schedule", async () => {
    const property = fc.property(unrestrictedPrograms, fc.nat(), async (program, seed) => {
      const allowed = outcomesOf(program);
      if (allowed === undefined) return;
      expect(await forbiddenOutcome(program, allowed, [seed, seed + 1, seed + 2])).toBe(undefined);
    });
    await fc.assert(property, { numRuns: 200 });
  });

  it("with one possible outcome has it in goroutines of every kind and on every schedule", async () => {
    const report = await compareDeterminate(60, SEED, { withGo: false });
    expect(report.failures).toEqual([]);
    expect(report.compared).toBe(60);
  });
});

class LosesBufferOnClose extends Channel<number> {
  override close(): void {
    while (this.len > 0) this.poll();
    super.close();
  }
}

class AlwaysLocks extends Mutex {
  override tryLock(): boolean {
    super.tryLock();
    return true;
  }
}

/**
 * Faults that the comparison must detect. It cannot detect a wrong order of waiters, because a program cannot
 * observe when another goroutine starts to wait.
 */
const faults: readonly (readonly [string, Overrides])[] = [
  ["a channel whose buffer is one too large", { chan: (n?: number) => chan((n ?? 0) + 1) }],
  ["a channel without a buffer", { chan: () => chan() }],
  [
    "a channel that loses its buffer on close",
    { chan: ((n?: number) => new LosesBufferOnClose(n ?? 0)) as typeof chan },
  ],
  ["a select that always takes its default", { trySelect: () => undefined }],
  ["a mutex that several goroutines can hold", { Mutex: AlwaysLocks }],
  ["a wait that returns too early", { wait: (() => Gosched()) as typeof wait }],
];

describe("the comparison", () => {
  it.each(faults)("detects %s", async (_name, overrides) => {
    const programs = await fc.sample(unrestrictedPrograms, { numRuns: 200 });
    for (const program of programs) {
      const allowed = outcomesOf(program);
      if (allowed === undefined) continue;
      if ((await forbiddenOutcome(program, allowed, [1], overrides)) !== undefined) return;
    }
    expect.fail("every outcome was allowed");
  });
});

describe.each(installed)("Go itself (%s)", () => {
  it("has only outcomes that the model allows, as this package has", async () => {
    const report = await compareUnrestricted(150, SEED + 1, { withGo: true });
    expect(report.failures).toEqual([]);
    expect(report.compared).toBeGreaterThan(120);
  });

  it("has the same outcome as this package if only one is possible", async () => {
    const report = await compareDeterminate(100, SEED + 1, { withGo: true });
    expect(report.failures).toEqual([]);
    expect(report.compared).toBe(100);
  });
});
