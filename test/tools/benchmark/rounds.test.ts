/** The rounds of a row: their order and number. */

import { describe, expect, it } from "vitest";
import { measureRow, type RowRequest } from "../../../src/tools/benchmark/rounds.ts";
import type { Measured, Outcome, ProgramPlan, RowPlan } from "../../../src/tools/benchmark/row.ts";
import { ONE_OPERATION, workOf } from "../../../src/tools/benchmark/work.ts";
import { type MeasureOne, oneByOne } from "./suites.ts";

const programs = ["ours", "other", "third"].map(
  (name): ProgramPlan => ({ name, title: name, side: "ours" }),
);

/** A row of three that compares the first two. */
const row: RowPlan = {
  name: "a",
  title: "a",
  operation: "",
  unit: "ns",
  better: "lower",
  programs,
  pairs: [{ one: "ours", other: "other", isClose: true }],
};
const alone: RowPlan = { ...row, programs: programs.slice(0, 1), pairs: [] };

const measured = (sample: number): Measured => ({
  kind: "measured",
  samples: [sample],
  work: ONE_OPERATION,
});

async function run(plan: RowPlan, measure: MeasureOne, changes: Partial<RowRequest> = {}) {
  const request: RowRequest = {
    rounds: { least: 3, all: 3, most: 20 },
    lanes: 1,
    timeMs: Number.POSITIVE_INFINITY,
    signal: new AbortController().signal,
    onRound: () => {},
    clock: () => 0,
    ...changes,
  };
  return [...(await measureRow(plan, request, oneByOne(measure))).values()];
}

/** The number of samples of each program that has an outcome. */
async function samplesOf(...args: Parameters<typeof run>) {
  return (await run(...args)).map((outcome) =>
    outcome.kind === "measured" ? outcome.samples.length : 0,
  );
}

/** The others take `factor` times as long as ours, whose time varies from round to round. */
function noisy(factor: number): MeasureOne {
  let round = 0;
  return async (_, { name }) =>
    measured(name === "ours" ? ([1, 1.4, 0.7][round++ % 3] as number) : factor);
}

describe("the rounds of a row", () => {
  it("start with another program each", async () => {
    const turns: string[] = [];
    await run(row, async (_, { name }) => {
      turns.push(name);
      return measured(1);
    });
    expect(turns.slice(0, 9).join(" ")).toBe("ours other third other third ours third ours other");
  });

  it("collect a sample each, and the additional figures", async () => {
    let next = 0;
    const [found] = await run(alone, async () => ({
      kind: "measured",
      samples: [++next],
      work: [workOf("messages", 10 * next)],
      beside: [{ what: "latency", unit: "us", samples: [100 * next] }],
    }));
    expect(found).toEqual({
      kind: "measured",
      samples: [1, 2, 3],
      work: [{ what: "messages", unit: "", samples: [10, 20, 30] }],
      beside: [{ what: "latency", unit: "us", samples: [100, 200, 300] }],
    });
  });

  it.each<Outcome>([
    { kind: "cannot", reason: "it has no select" },
    { kind: "not installed", what: "Go", debian: "golang" },
    { kind: "failed", reason: "wrong answer" },
  ])("end for a program whose outcome is $kind, even after a figure", async (outcome) => {
    let calls = 0;
    expect(await run(alone, async () => (++calls === 2 ? outcome : measured(1)))).toEqual([
      outcome,
    ]);
    expect(calls).toBe(2);
  });

  it("report a measurement that throws as failed", async () => {
    expect(await run(alone, () => Promise.reject(new Error("no such file")))).toEqual([
      { kind: "failed", reason: "no such file" },
    ]);
  });

  it.each([20, 3, 1])(
    "are as many for a close pair, whatever its difference: %i",
    async (factor) => {
      expect(await samplesOf(row, noisy(factor))).toEqual([20, 20, 3]);
    },
  );

  it("run on all lanes at once, and keep the samples of a round together in whichever order they end", async () => {
    const request = { rounds: { least: 3, all: 4, most: 8 }, timeMs: 1, lanes: 2, clock: () => 0 };
    const lanesOf = async (plan: RowPlan) => {
      const [lanes, { signal }] = [new Set<number>(), new AbortController()];
      let round = 0;
      const found = await measureRow(
        plan,
        { ...request, signal, onRound() {} },
        async (_, due, _signal, lane) => {
          const own = ++round;
          lanes.add(lane);
          for (let i = 0; i < (lane === 0 ? 20 : 1); i++) await Promise.resolve();
          return due.map(() => measured(own));
        },
      );
      expect([...found.values()].map((outcome) => (outcome as Measured).samples.join(""))).toEqual([
        "12345678",
        "12345678",
        "1234",
      ]);
      return lanes.size;
    };
    expect(await lanesOf(row)).toBe(2);
    expect(await lanesOf({ ...row, needsWholeMachine: true })).toBe(1);
    expect(
      await lanesOf({ ...row, programs: programs.map((one) => ({ ...one, hasManyCores: true })) }),
    ).toBe(1);
  });

  it.each([
    [-5, 3],
    [205, 8],
  ])("are, with %i ms of time, %i for both", async (timeMs, rounds) => {
    let nowMs = 0;
    const measure = noisy(1);
    const slow: MeasureOne = (...args) => {
      nowMs += 10;
      return measure(...args);
    };
    expect(await samplesOf(row, slow, { timeMs, clock: () => nowMs })).toEqual([rounds, rounds, 3]);
  });

  it.each([
    [1, []],
    [3, [2, 2, 2]],
    [5, [4, 4, 3]],
  ])("leave, if round %i is interrupted, no failure and samples %j", async (last, samples) => {
    const controller = new AbortController();
    const measure = noisy(1);
    const killed: MeasureOne = async (at, who, signal) => {
      signal.throwIfAborted();
      return measure(at, who, signal);
    };
    const onRound = (round: number) => round === last && controller.abort();
    expect(await samplesOf(row, killed, { signal: controller.signal, onRound })).toEqual(samples);
  });
});
