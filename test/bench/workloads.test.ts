/** The expected answers of the channel workloads. */

import { describe, expect, it } from "vitest";
import { judge as judgeLine, type Line } from "../../bench/harness/programs.ts";
import { SIZE_STEP, sizeFor, sumBelow } from "../../bench/harness/size.ts";
import { firstPrimes } from "../../bench/suites/channels/sieve.ts";
import {
  WORKLOAD_NAMES,
  WORKLOADS,
  type WorkloadName,
} from "../../bench/suites/channels/workload.ts";
import type { Outcome } from "../../src/tools/benchmark/row.ts";
import { ONE_OPERATION } from "../../src/tools/benchmark/work.ts";

function line(workload: WorkloadName, size: number, answer: number): Line<WorkloadName> {
  return { workload, size, answer, value: 12, batches: [12] };
}

function judge(found: Line<WorkloadName>): Outcome {
  return judgeLine(found, WORKLOADS[found.workload], "quick");
}

describe("judge", () => {
  it("accepts a correct answer as a measurement", () => {
    expect(judge(line("stream-0", 80, sumBelow(80)))).toEqual({
      kind: "measured",
      coreShares: [1],
      samples: [12],
      work: ONE_OPERATION,
    });
    expect(judge(line("ping-pong", 80, sumBelow(81))).kind).toBe("measured");
    expect(judge(line("sieve", 20, 639)).kind).toBe("measured");
    expect(judge(line("mutex-contended", 80, 80)).kind).toBe("measured");
    expect(judge(line("timer-latency", 25, 0)).kind).toBe("measured");
  });

  it.each(WORKLOAD_NAMES)(
    "fails an answer for %s that is off by one, and gives both numbers",
    (name) => {
      const size = sizeFor(WORKLOADS[name].size, "quick");
      const expected = WORKLOADS[name].expected(size);
      expect(judge(line(name, size, expected + 1))).toEqual({
        kind: "failed",
        reason: `wrong answer for size ${size}: ${expected + 1} instead of ${expected}`,
      });
    },
  );

  it("takes the processor time of a program on one core, and the wall time of one on two", () => {
    const found = { ...line("stream-0", 80, sumBelow(80)), processorValue: 20 };
    expect(judge(found)).toMatchObject({ samples: [20] });
    expect(judgeLine(found, WORKLOADS["stream-0"], "quick", { hasManyCores: true })).toMatchObject({
      samples: [12],
    });
  });

  it("does not take a wait for a worker thread for a busy machine", () => {
    const found = { ...line("stream-0", 80, sumBelow(80)), processorValue: 3 };
    expect(judge(found)).toMatchObject({ coreShares: [0.25] });
    expect(
      judgeLine(found, WORKLOADS["stream-0"], "quick", { deployment: "worker threads" }),
    ).not.toHaveProperty("coreShares");
  });

  it("passes on the reason why a library cannot run a workload", () => {
    const reason = "it has no select";
    expect(judge({ workload: "select-2", cannot: reason })).toEqual({ kind: "cannot", reason });
  });
});

describe("a workload", () => {
  it.each(WORKLOAD_NAMES)("%s starts calibration from a size that divides evenly", (name) => {
    const { size } = WORKLOADS[name];
    const first = sizeFor(size, "full");
    expect(size.kind === "fixed" || first % SIZE_STEP === 0).toBe(true);
  });

  it("is larger in a full run than in a quick one if its size is fixed", () => {
    expect(sizeFor(WORKLOADS.memory.size, "full")).toBe(100_000);
    expect(sizeFor(WORKLOADS.memory.size, "quick")).toBe(100);
  });
});

describe("the prime sieve", () => {
  it("has the expected first primes", () => {
    expect(firstPrimes(10)).toEqual([2, 3, 5, 7, 11, 13, 17, 19, 23, 29]);
  });

  it("counts one operation per number and filter, and one more per prime for its reader", () => {
    // 2: reader. 3: filter 2, reader. 4: filter 2. 5: filters 2 and 3, reader.
    expect(WORKLOADS.sieve.operations(3)).toBe(1 + 2 + 1 + 3);
  });
});

describe("sumBelow", () => {
  it("is exact for a million numbers", () => {
    expect(sumBelow(1_000_000)).toBe(499_999_500_000);
  });
});
