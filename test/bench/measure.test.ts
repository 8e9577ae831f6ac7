/** Measurements of programs, with a clock that only the program advances. */

import { describe, expect, it } from "vitest";
import { measureFunction, runnerOf } from "../../bench/harness/function-timing.ts";
import {
  type Clocks,
  FULL_PHASES,
  measureMemory,
  measureOnce,
  measureSpeed as measureRuns,
  measureWake,
  type PhaseLengths,
} from "../../bench/harness/measure.ts";
import { WORKLOADS } from "../../bench/suites/channels/workload.ts";

const { "ping-pong": pingPong, spawn } = WORKLOADS;

/** A program that takes `nsPerOperation`, and records the sizes it ran. */
function programTaking(nsPerOperation: number) {
  let now = 0;
  const sizes: number[] = [];
  const program = async (size: number) => {
    sizes.push(size);
    now += size * nsPerOperation;
    return size;
  };
  return { program, sizes, clock: () => now };
}

const surroundings = (clock: () => number): Clocks => ({
  clock,
  processorClock: () => clock() / 2,
  nextSlice: async () => {},
});

type Program = (size: number) => Promise<number>;

function measureSpeed(
  program: Program,
  workload: Parameters<typeof measureRuns>[1],
  size: number,
  phases: PhaseLengths,
  clocks: Clocks,
) {
  return measureRuns(runnerOf(program, clocks, true), workload, size, phases, clocks);
}

function measureAnySpeed(program: Program, clocks: Clocks) {
  return measureFunction(runnerOf(program, clocks, true), 0, FULL_PHASES, clocks);
}

describe("a calibrated program", () => {
  it("is measured in nanoseconds per operation", async () => {
    const { program, clock } = programTaking(250);
    const { value, processorValue, batches } = await measureSpeed(
      program,
      pingPong,
      80,
      FULL_PHASES,
      surroundings(clock),
    );
    expect(value).toBeCloseTo(250);
    expect(processorValue).toBeCloseTo(125);
    expect(batches).toHaveLength(10);
  });

  it("grows until a run takes 1 ms, in sizes divisible by 16 channels and 10 goroutines", async () => {
    const { program, sizes, clock } = programTaking(7);
    const { size } = await measureSpeed(program, pingPong, 80, FULL_PHASES, surroundings(clock));
    expect(size * 7).toBeGreaterThanOrEqual(1e6);
    expect(sizes.filter((ran) => ran % 80 !== 0)).toEqual([]);
  });

  it.each([
    ["ignores its size", () => 5_000],
    ["stops at the end of its input", (size: number) => Math.min(size, 1_000)],
    ["takes logarithmic time", Math.log2],
  ])("is refused if it %s", async (_, nsFor: (size: number) => number) => {
    let now = 0;
    const program = async (size: number): Promise<number> => {
      if (!Number.isSafeInteger(size)) throw new Error("the search does not end");
      now += nsFor(size);
      return 1;
    };
    const clocks = surroundings(() => now);
    await expect(measureAnySpeed(program, clocks)).rejects.toThrow(
      "time does not grow with its size",
    );
  });

  it("may take a fraction of a nanosecond for each operation", async () => {
    const { program, clock } = programTaking(0.01);
    const { value } = await measureSpeed(program, pingPong, 80, FULL_PHASES, surroundings(clock));
    expect(value).toBeCloseTo(0.01, 5);
  });

  it("does not stop at a small size because of one slow run", async () => {
    const { program, clock } = programTaking(100);
    let runs = 0;
    let delayNs = 0;
    const delayedOnce = async (size: number) => {
      if (++runs === 2) delayNs += 60e6;
      return program(size);
    };
    const { size } = await measureSpeed(
      delayedOnce,
      pingPong,
      80,
      FULL_PHASES,
      surroundings(() => clock() + delayNs),
    );
    expect(size).toBeGreaterThan(10_000);
  });

  it("is measured once it no longer gets faster", async () => {
    let now = 0;
    const warmingUp = async (size: number) => {
      now += size * Math.max(100, 1_000 * 0.8 ** (now / 80e6));
      return size;
    };
    const { value } = await measureSpeed(
      warmingUp,
      pingPong,
      80,
      FULL_PHASES,
      surroundings(() => now),
    );
    expect(value).toBeCloseTo(100);
  });

  it("is measured once if it is very slow", async () => {
    const { program, clock } = programTaking(1e9);
    const { size, value, batches } = await measureSpeed(
      program,
      pingPong,
      80,
      FULL_PHASES,
      surroundings(clock),
    );
    expect({ size, batches }).toEqual({ size: 80, batches: [1e9] });
    expect(value).toBeCloseTo(1e9);
  });
});

describe("a program of fixed size", () => {
  it("runs at that size only", async () => {
    const { program, sizes, clock } = programTaking(1_000);
    const { size } = await measureSpeed(program, spawn, 100_000, FULL_PHASES, surroundings(clock));
    expect(size).toBe(100_000);
    expect(new Set(sizes)).toEqual(new Set([100_000]));
  });
});

describe("measureSpeed", () => {
  it("rejects if the answer changes between runs of the same size", async () => {
    const { program, clock } = programTaking(1_000);
    let runs = 0;
    const inconsistent = async (size: number) => (await program(size)) - (++runs === 7 ? 1 : 0);
    await expect(
      measureSpeed(inconsistent, spawn, 100_000, FULL_PHASES, surroundings(clock)),
    ).rejects.toThrow("the answer for size 100000 changed from");
  });
});

describe("measureOnce", () => {
  it("returns the answer and the time of a single run", async () => {
    const { program, clock } = programTaking(30);
    expect(await measureOnce(program, pingPong, 80, clock)).toEqual({
      size: 80,
      answer: 80,
      value: 30,
      batches: [30],
    });
  });
});

describe("measureWake", () => {
  it("times only the waking, and ignores the first half as warm-up", async () => {
    let now = 0;
    let rounds = 0;
    const park = async (count: number) => {
      now += 500e6;
      rounds++;
      return async () => {
        now += count * (rounds === 1 ? 9_000 : 40);
        return count;
      };
    };
    const { value, batches } = await measureWake(park, 1_000, "enough", () => now);
    expect(value).toBe(40);
    expect(batches).toEqual([40, 40, 40]);
  });

  it("measures very slow waking only once", async () => {
    let now = 0;
    const park = async (count: number) => async () => {
      now += 4e9;
      return count;
    };
    const { batches } = await measureWake(park, 100_000, "enough", () => now);
    expect(batches).toEqual([40_000]);
  });
});

describe("measureMemory", () => {
  it("returns the memory per parked goroutine", async () => {
    let parked = 0;
    let garbage = 0;
    const park = async (count: number) => {
      parked += count;
      garbage += 1_000_000;
      return async () => {
        parked -= count;
        return count;
      };
    };
    const collect = () => {
      garbage = 0;
    };
    const resident = () => 5_000_000 + garbage + parked * 300;
    expect((await measureMemory(park, 1_000, collect, resident)).value).toBe(300);
  });
});

describe("a program of unknown speed", () => {
  it("runs only twice if an operation takes 50 ms, and has both clocks", async () => {
    const { program, sizes, clock } = programTaking(50e6);
    const measured = await measureAnySpeed(program, surroundings(clock));
    expect(measured).toMatchObject({ value: 50e6, processorValue: 25e6 });
    expect(sizes).toEqual([80, 80]);
  });

  it("gets all its batches if only its first run is slow", async () => {
    const { program, sizes, clock } = programTaking(250);
    const clocks = surroundings(() => clock() + (sizes.length > 0 ? 2e9 : 0));
    let slices = 0;
    const { value } = await measureAnySpeed(program, {
      ...clocks,
      nextSlice: async () => slices++,
    });
    // The first slice has shown that it is not slow.
    expect([value, slices]).toEqual([expect.closeTo(250), 1 + 10]);
  });
});
