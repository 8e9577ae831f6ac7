/** Confidence intervals and verdicts, checked on simulated samples whose true ratio is known. */

import { describe, expect, it } from "vitest";
import { measureRow } from "../../../src/tools/benchmark/rounds.ts";
import type { ProgramPlan, RowPlan } from "../../../src/tools/benchmark/row.ts";
import {
  inverseOf,
  median,
  quantile,
  type Ratio,
  ratioOf,
} from "../../../src/tools/benchmark/statistics.ts";
import { type Verdict, verdictOf } from "../../../src/tools/benchmark/verdicts.ts";
import { ONE_OPERATION } from "../../../src/tools/benchmark/work.ts";
import { oneByOne } from "./suites.ts";

const one: ProgramPlan = { name: "one", title: "one", side: "ours" };
const other: ProgramPlan = { name: "other", title: "other", side: "library" };

const row: RowPlan = {
  name: "ping-pong",
  title: "ping-pong",
  operation: "a number is sent and returned",
  unit: "ns",
  better: "lower",
  programs: [one, other],
  pairs: [{ one: "one", other: "other", isClose: true }],
};

/** A seeded random number generator for the range 0 to 1 (xorshift). */
function randomOf(seed: number): () => number {
  let state = seed;
  return () => {
    state ^= state << 13;
    state ^= state >>> 17;
    state ^= state << 5;
    return ((state >>> 0) + 0.5) / 2 ** 32;
  };
}

type Noise = (random: () => number) => number;

/** Mean 0 and standard deviation 1 (Box-Muller transform). */
const normal: Noise = (random) =>
  Math.sqrt(-2 * Math.log(random())) * Math.cos(2 * Math.PI * random());

/** Another process delays the program in one round of ten. */
const disturbed: Noise = (random) => normal(random) + (random() < 0.1 ? 5 * random() : 0);

interface Conditions {
  /** The true ratio: the first program is this many times as fast. */
  readonly ratio: number;
  /** The standard deviation of a sample's logarithm. */
  readonly spread: number;
  readonly noise: Noise;
}

/** The result of one simulated run, of 3 to 16 rounds. */
async function ratioUnder(
  { ratio, spread, noise }: Conditions,
  random: () => number,
): Promise<Ratio> {
  const found = await measureRow(
    row,
    {
      rounds: { least: 3, all: 4, most: 3 + Math.floor(14 * random()) },
      lanes: 1,
      clock: () => 0,
      timeMs: Number.POSITIVE_INFINITY,
      signal: new AbortController().signal,
      onRound: () => {},
    },
    oneByOne(async (_, { name }) => {
      const trueCost = name === "one" ? 100 : 100 * ratio;
      const sample = trueCost * Math.exp(spread * noise(random));
      return { kind: "measured", samples: [sample], work: ONE_OPERATION };
    }),
  );
  const [first = [], second = []] = [...found.values()].map((outcome) =>
    outcome.kind === "measured" ? outcome.samples : [],
  );
  return ratioOf(first, second, "lower") as Ratio;
}

const RUNS = 1_000;
/** 5 % of the runs, and three standard deviations more. */
const MAX_ERRORS = RUNS * 0.05 + 3 * Math.sqrt(RUNS * 0.05 * 0.95);

async function ratiosUnder(conditions: Conditions): Promise<readonly Ratio[]> {
  const random = randomOf(0x5eed);
  const ratios: Ratio[] = [];
  for (let run = 0; run < RUNS; run++) ratios.push(await ratioUnder(conditions, random));
  return ratios;
}

const count = (ratios: readonly Ratio[], verdict: Verdict) =>
  ratios.filter((found) => verdictOf(found) === verdict).length;

describe("the comparisons of runs", () => {
  it.each([
    { ratio: 1, spread: 0.03, noise: normal },
    { ratio: 1, spread: 0.1, noise: normal },
    { ratio: 1, spread: 0.4, noise: normal },
    { ratio: 1, spread: 0.1, noise: disturbed },
    { ratio: 1.05, spread: 0.1, noise: normal },
    { ratio: 1.5, spread: 0.2, noise: normal },
    { ratio: 1.5, spread: 0.2, noise: disturbed },
    { ratio: 0.2, spread: 0.4, noise: normal },
  ])(
    "contain the true ratio in 95 % of runs: $ratio, spread $spread",
    { tags: "slow" },
    async (conditions) => {
      const ratios = await ratiosUnder(conditions);
      const { ratio } = conditions;
      const wrong = ratios.filter(({ low, high }) => low > ratio || high < ratio);
      expect(wrong.length).toBeLessThan(MAX_ERRORS);
    },
  );

  it.each([
    { ratio: 1, spread: 0.03, noise: normal },
    { ratio: 1, spread: 0.1, noise: normal },
    { ratio: 1, spread: 0.4, noise: disturbed },
  ])(
    "call identical programs different in at most 5 % of runs: spread $spread",
    { tags: "slow" },
    async (conditions) => {
      const ratios = await ratiosUnder(conditions);
      expect(count(ratios, "better") + count(ratios, "worse")).toBeLessThan(MAX_ERRORS);
    },
  );

  it("are found if there is little noise", async () => {
    const same = await ratiosUnder({ ratio: 1, spread: 0.02, noise: normal });
    expect(count(same, "close")).toBeGreaterThan(0.9 * RUNS);
    const twice = await ratiosUnder({ ratio: 2, spread: 0.05, noise: normal });
    expect(count(twice, "better")).toBe(RUNS);
  }, 30_000);
});

describe("ratioOf", () => {
  it("returns the geometric mean of the ratios of each round", () => {
    const ratio = ratioOf([10, 100, 10, 100], [20, 200, 40, 400], "lower");
    expect(ratio?.mean).toBeCloseTo(Math.sqrt(2 * 4));
    expect(ratio?.rounds).toBe(4);
  });

  it("returns how many times better the first is, whether lower or higher is better", () => {
    expect(ratioOf([10, 10], [20, 20], "lower")?.mean).toBeCloseTo(2);
    expect(ratioOf([10, 10], [20, 20], "higher")?.mean).toBeCloseTo(0.5);
  });

  it("uses only rounds that both programs have", () => {
    expect(ratioOf([10, 10, 10], [20, 20], "lower")?.rounds).toBe(2);
  });

  it("returns the confidence interval of Student's t-distribution", () => {
    // Logarithms 0 and 2 ln 2: mean ln 2, standard error ln 2; 12.706 is t for one degree of freedom.
    const { low = 0 } = ratioOf([1, 1], [1, 4], "lower") ?? {};
    expect(Math.log(low)).toBeCloseTo(Math.LN2 * (1 - 12.706));
  });

  it.each([
    [8, 2.365],
    [12, 2.201],
    [32, 2.04],
  ])("uses for %i rounds the critical value %d", (rounds, critical) => {
    const samples = Array.from({ length: rounds }, (_, i) => Math.E ** (i % 2 === 0 ? 1 : -1));
    const { high = 0 } =
      ratioOf(
        samples,
        samples.map(() => 1),
        "higher",
      ) ?? {};
    expect(Math.log(high) * Math.sqrt(rounds - 1)).toBeCloseTo(critical, 2);
  });

  it("returns undefined for less than two rounds, and for samples that are not positive", () => {
    expect(ratioOf([1], [2], "lower")).toBeUndefined();
    expect(ratioOf([0, 1], [1, 1], "lower")).toBeUndefined();
    expect(ratioOf([1, 1], [1, -1], "lower")).toBeUndefined();
  });
});

describe("verdictOf", () => {
  // biome-ignore format: one interval on each line
  it.each<[low: number, high: number, peer: Verdict, library: Verdict, baseline: Verdict]>([
    [1.3, 1.8, "better", "better", "better"],
    [0.5, 0.8, "worse", "worse", "worse"],
    [0.95, 1.08, "close", "close", "same"],
    [1.01, 1.02, "close", "close", "same"],
    [1.01, 1.06, "close", "close", "noisy"],
    [0.93, 0.96, "close", "close", "worse"],
    [1.08, 1.1, "close", "close", "better"],
    [1.09, 1.11, "better", "close", "better"],
    [0.9, 1.02, "close", "close", "noisy"],
    [0.89, 1.2, "close", "close", "noisy"],
    [1.01, 1.34, "better", "noisy", "noisy"],
    [1.18, 1.22, "better", "better", "better"],
    [0.8, 1.2, "noisy", "noisy", "noisy"],
    [0.95, 1.6, "noisy", "noisy", "noisy"],
  ])("judges an interval from %d to %d as %s, %s or %s", (low, high, ...verdicts) => {
    const ratio = { mean: Math.sqrt(low * high), low, high, rounds: 3 };
    const judged = (each: Ratio) =>
      (["peer", "library", "baseline"] as const).map((rival) => verdictOf(each, rival));

    expect(judged(ratio)).toEqual(verdicts);
    const opposite = {
      better: "worse",
      worse: "better",
      same: "same",
      held: "held",
      close: "close",
      noisy: "noisy",
    };
    expect(judged(inverseOf(ratio))).toEqual(verdicts.map((verdict) => opposite[verdict]));
  });
});

it("a quantile interpolates between the sorted values, and refuses what has none", () => {
  expect([median([9, 100, 20]), median([40, 10, 20, 30])]).toEqual([20, 25]);
  expect(quantile([10, 20, 30, 40, 50], 0.99)).toBeCloseTo(49.6);
  expect(() => quantile([1], 1.5)).toThrow("between 0 and 1, but got 1.5");
  expect(() => median([])).toThrow("the sample is empty");
});
