/** Programs are compared only if they did the same work. */

import { describe, expect, it } from "vitest";
import { judge, type Line } from "../../bench/harness/programs.ts";
import type { Workload } from "../../bench/harness/size.ts";
import { argumentOf, readArgument, sizeFault } from "../../bench/harness/workload-size.ts";
import { WORKLOADS as CHANNELS } from "../../bench/suites/channels/workload.ts";
import { WORKLOADS as PARALLEL } from "../../bench/suites/parallel/workload.ts";
import { SUITES } from "../../bench/suites.ts";
import { ofCommits } from "../../src/tools/benchmark/raft/outcomes.ts";
import { differenceInWords } from "../../src/tools/benchmark/report/words.ts";
import type { RunLength } from "../../src/tools/benchmark/row.ts";
import { differencesInWork, ONE_OPERATION, workOf } from "../../src/tools/benchmark/work.ts";

const messages = (each: number) => ({ work: [workOf("messages a commit", each)] });

/** The work of a Raft with 16 clients and 100,000 commits in a second. */
function raft({ messages = 400_000, drops = 0, medianUs = 150, processorMs = 1_000 } = {}) {
  const line = {
    clients: 16,
    commits: 100_000,
    commitsASecond: 100_000,
    processorMs,
    messages,
    drops,
  };
  return ofCommits(
    { ...line, latencyUs: new Array<number>(10).fill(medianUs) },
    "1/s",
    "processor",
  );
}

describe("the work of two programs", () => {
  it.each([
    {
      says: "the cost of one operation each",
      one: { work: ONE_OPERATION },
      other: { work: ONE_OPERATION },
    },
    { says: "done with a quarter of a core", one: raft(), other: raft({ processorMs: 250 }) },
    { says: "within 5 %", one: messages(4), other: messages(4.19) },
    {
      says: "the same but for a few drops and pauses",
      one: raft(),
      other: raft({ drops: 9, medianUs: 100 }),
    },
  ])("is the same if it is $says", ({ one, other }) => {
    expect(differencesInWork(one, other)).toEqual([]);
  });

  it.each([
    [raft({ messages: 370_000 }), raft(), "3.7 messages a commit against 4"],
    [messages(0.016), messages(0.008), "0.016 messages a commit against 0.008"],
    [raft({ drops: 2_000 }), raft(), "0.02 drops a commit against 0"],
    [
      raft({ medianUs: 10 }),
      raft(),
      "1 clients in flight against 15 (by median latency; the other clients were stalled)",
    ],
    [messages(4), { work: [] }, "messages a commit unknown"],
    [{ work: [] }, { work: [] }, "amount of work unknown"],
  ])("is different: %#", (one, other, says) => {
    expect(differencesInWork(one, other).map(differenceInWords)).toEqual([says]);
  });
});

describe("the size requested from a program", () => {
  it.each([
    { name: "memory", size: 20_000, argument: "memory=20000" },
    { name: "ping-pong", size: 80, argument: "ping-pong>=80" },
  ] as const)("is written and read as $argument", ({ argument, name, size }) => {
    expect(argumentOf(name, CHANNELS[name].size, "brief")).toBe(argument);
    expect(readArgument(argument, CHANNELS)).toEqual({ name, size });
  });

  it("is refused if the workload is unknown", () => {
    expect(() => readArgument("spwan=5", CHANNELS)).toThrow("spwan=5");
  });

  it("must be the size that it ran, unless it may grow", () => {
    const fixed = PARALLEL["cpu-2"].size;
    expect(sizeFault(fixed, "brief", 1_000_000)).toBeNull();
    expect(sizeFault(fixed, "brief", 4_000_000)).toBe("ran size 4000000 instead of 1000000");
    expect(sizeFault({ kind: "calibrated", quick: 1_000_000 }, "brief", 4_000_000)).toBeNull();
  });
});

const efforts = ["quick", "brief", "full"] as const satisfies readonly RunLength[];

describe.each([
  { suite: "channels", workloads: CHANNELS },
  { suite: "parallel", workloads: PARALLEL },
])("a program of $suite", ({ workloads }) => {
  const fixed = Object.entries(workloads).flatMap(([name, { size }]) =>
    size.kind === "fixed"
      ? efforts.map((runLength) => ({ name, runLength, size: size[runLength] }))
      : [],
  );

  it.each(fixed)("fails for $name, $runLength, if it ran another size", (asked) => {
    const workload = (workloads as Record<string, Workload>)[asked.name] as Workload;
    const line = (size: number): Line<string> => {
      const answer = workload.expected(size);
      return { workload: asked.name, size, answer, value: 1, batches: [1] };
    };
    expect(judge(line(asked.size), workload, asked.runLength)).toMatchObject({
      kind: "measured",
      work: [{ samples: [asked.size] }],
    });
    const less = judge(line(asked.size - 1), workload, asked.runLength);
    expect(less).toMatchObject({ kind: "failed" });
  });
});

describe.each(SUITES.map((suite) => suite.named ?? suite))(
  "the comparisons of $name",
  ({ plan }) => {
    it.each(efforts)("are between programs of the same row, %s", (runLength) => {
      for (const { programs, pairs } of plan(runLength, "all")) {
        const names = programs.map(({ name }) => name);
        for (const { one, other } of pairs) {
          expect(one).not.toBe(other);
          expect(names).toEqual(expect.arrayContaining([one, other]));
        }
      }
    });
  },
);

it("a Raft's CPU and wall time, which cover different spans, give no share of the core", () => {
  const line = { clients: 1, commits: 10, commitsASecond: 1_000, processorMs: 74, messages: 40 };
  expect(ofCommits({ ...line, latencyUs: [] }, "1/s", "processor")).not.toHaveProperty(
    "coreShares",
  );
});
