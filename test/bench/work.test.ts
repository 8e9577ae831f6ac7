/** Subjects are compared only if they did the same work. */

import { describe, expect, it } from "vitest";
import { argumentOf, readAsked, sizeFault } from "../../bench/harness/asked.ts";
import { type JudgedWorkload, judge, type Line } from "../../bench/harness/programs.ts";
import { WORKLOADS as CHANNELS } from "../../bench/suites/channels/workloads/all.ts";
import { WORKLOADS as PARALLEL } from "../../bench/suites/parallel/workload.ts";
import { SUITES } from "../../bench/suites.ts";
import type { Effort } from "../../src/measure/suite.ts";
import { differenceInWords } from "../../src/measure/text/words.ts";
import { differenceInWork, ONE_OPERATION, workOf } from "../../src/measure/work.ts";

const messages = (each: number) => ({ work: [workOf("messages a commit", each)] });

describe("the work of two subjects", () => {
  it.each([
    { says: "the cost of one operation each", one: ONE_OPERATION, other: ONE_OPERATION },
    { says: "within 10 %", one: messages(4).work, other: messages(4.39).work },
    { says: "close to zero", one: messages(0.02).work, other: messages(0.03).work },
  ])("is the same if it is $says", ({ one, other }) => {
    expect(differenceInWork({ work: one }, { work: other })).toBeNull();
  });

  it.each([
    { says: "more than 10 % apart", one: messages(4), other: messages(4.5) },
    { says: "of another kind", one: messages(4), other: { work: ONE_OPERATION } },
    { says: "unknown for one", one: messages(4), other: { work: [] } },
    { says: "unknown for both", one: { work: [] }, other: { work: [] } },
  ])("is different if it is $says", ({ one, other }) => {
    expect(differenceInWork(one, other)).not.toBeNull();
  });

  it("is described if it prevents a comparison", () => {
    const difference = differenceInWork(messages(2.07), messages(7.7));
    const threads = { name: "b", title: "threads, event loop", side: "ours" } as const;
    expect(difference && differenceInWords(difference, threads)).toBe(
      "not compared with threads: 2.07 messages a commit, threads 7.7",
    );
  });
});

describe("the size requested from a program", () => {
  it.each([
    { name: "spawn", size: 20_000, mayGrow: false, argument: "spawn=20000" },
    { name: "ping-pong", size: 80, mayGrow: true, argument: "ping-pong>=80" },
  ])("is written and read as $argument", ({ argument, ...asked }) => {
    expect(argumentOf(asked)).toBe(argument);
    expect(readAsked(argument, ["spawn", "ping-pong"])).toEqual(asked);
  });

  it("is refused if the workload is unknown", () => {
    expect(() => readAsked("spwan=5", ["spawn"])).toThrow("spwan=5");
  });

  it("must be the size that it ran, unless it may grow", () => {
    const fixed = { name: "cpu-2", size: 1_000_000, mayGrow: false };
    expect(sizeFault(fixed, 1_000_000)).toBeNull();
    expect(sizeFault(fixed, 4_000_000)).toBe("ran size 4000000 instead of 1000000");
    expect(sizeFault({ ...fixed, mayGrow: true }, 4_000_000)).toBeNull();
  });
});

const efforts = ["quick", "brief", "full"] as const satisfies readonly Effort[];

describe.each([
  { suite: "channels", workloads: CHANNELS },
  { suite: "parallel", workloads: PARALLEL },
])("a program of $suite", ({ workloads }) => {
  const fixed = Object.entries(workloads).flatMap(([name, { size }]) =>
    size.kind === "fixed" ? efforts.map((effort) => ({ name, effort, size: size[effort] })) : [],
  );

  it.each(fixed)("fails for $name, $effort, if it ran another size", (asked) => {
    const programs = { workloads: workloads as Record<string, JudgedWorkload>, latencies: [] };
    const line = (size: number): Line<string> => {
      const answer = programs.workloads[asked.name]?.expected(size) ?? Number.NaN;
      return { workload: asked.name, size, answer, value: 1, batches: [1] };
    };
    expect(judge(line(asked.size), programs, asked.effort)).toMatchObject({
      kind: "measured",
      work: [{ samples: [asked.size] }],
    });
    const less = judge(line(asked.size - 1), programs, asked.effort);
    expect(less).toMatchObject({ kind: "failed" });
  });
});

describe.each(SUITES)("the comparisons of $name", ({ plan }) => {
  it.each(efforts)("are between subjects of the same row, %s", (effort) => {
    for (const { subjects, pairs } of plan(effort, "all")) {
      const names = subjects.map(({ name }) => name);
      for (const { one, other } of pairs) {
        expect(one).not.toBe(other);
        expect(names).toEqual(expect.arrayContaining([one, other]));
      }
    }
  });
});
