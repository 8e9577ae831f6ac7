// The suite "elections": its trials, and the tables and charts of known downtimes.

import { describe, expect, it } from "vitest";
import { sweepChart } from "../../bench/report/charts/sweep.ts";
import {
  electionCharts,
  electionTables,
  medianTables,
} from "../../bench/report/figures/elections.ts";
import type { Conditions, Downtime } from "../../bench/suites/elections/conditions.ts";
import { outcomeOf } from "../../bench/suites/elections/outcome.ts";
import { electionsSuite } from "../../bench/suites/elections/suite.ts";
import { runTrial } from "../../bench/suites/elections/trial.ts";
import { newNode } from "../../src/raft/csp/index.ts";
import { judge } from "../../src/tools/benchmark/judge.ts";
import type { RowPlan } from "../../src/tools/benchmark/row.ts";
import { readSettings } from "../../src/tools/cli/compare/settings.ts";
import type { NewNode } from "../raft/both-rafts.ts";

const usual: Conditions = { minMs: 150, maxMs: 300, delayMs: 0.2, syncMs: 4.5, preVote: false };
const planOf = (lists: Record<string, string>) =>
  electionsSuite.plan("brief", "usual", readSettings(electionsSuite.parameters ?? [], lists));

describe("a trial", () => {
  it("crashes a leader whose followers have logs of four lengths", async () => {
    const lengths = new Map<number, number>();
    const observed: NewNode = (options) =>
      newNode({
        ...options,
        observer: {
          turned({ role, term, durability }) {
            if (role === "follower" && term === 1) lengths.set(options.id, durability.stableIndex);
            if (role === "leader" && term === 1) lengths.delete(options.id);
          },
        },
      });
    expect(await runTrial(observed, usual, 1)).toBeGreaterThan(75);
    expect([...lengths.values()].sort((a, b) => a - b)).toEqual([1, 2, 3, 4]);
  });

  it("elects nobody without randomness, unless pre-vote breaks the tie", async () => {
    expect(await runTrial(newNode, { ...usual, maxMs: 150 }, 1)).toBe("no leader");
    expect(await runTrial(newNode, { ...usual, maxMs: 150, preVote: true }, 1)).toBeLessThan(165);
  });

  it("reports a network that is too slow for the timeouts", async () => {
    expect(await runTrial(newNode, { ...usual, minMs: 12, maxMs: 24, delayMs: 50 }, 1)).toBe(
      "unstable",
    );
  });

  it("reports nodes that cannot turn pre-vote off", async () => {
    expect(await runTrial((options) => newNode({ ...options, limits: {} }), usual, 1)).toBe(
      "unsupported",
    );
  });
});

describe("the report", () => {
  const rowsWith = (downtimes: readonly Downtime[], lists = {}) =>
    planOf(lists).map((row) =>
      judge(
        {
          ...row,
          programs: row.programs.map((program) => ({
            ...program,
            outcome: outcomeOf(downtimes, 171),
          })),
        },
        [],
      ),
    );

  it("ranks trials that elect nobody last, and counts unstable ones apart", () => {
    const rows = rowsWith([300, "no leader", 100, "unstable", 20, "no leader"], {
      timeout: "150-300ms",
    });
    expect(electionTables(rows)[0]?.rows[0]).toEqual([
      "without pre-vote",
      "150-300",
      "171",
      "300",
      "> 10,000",
      "2 of 5",
      "1",
    ]);
    const curve = electionCharts(rows)[0]?.series[0]?.points.map(({ x, y }) => `${x}: ${y}`);
    expect(curve).toEqual(["20: 0", "20: 0.2", "100: 0.4", "300: 0.6", "10000: 0.6"]);
  });

  it.each([
    [[20, 100, 300, 400], "100", "50% at 100 ms"],
    [[20, "no leader", "no leader", "no leader"], "> 10,000", "25% at 10 s"],
  ] as const)("summarises %j by its median, or else by the time limit", (trials, cell, text) => {
    const rows = rowsWith([...trials], { timeout: "150-300ms" });
    expect(medianTables(rows)[0]?.rows).toEqual([["150-300", "171", cell, cell]]);
    expect(electionCharts(rows).map(sweepChart)[0]?.description).toContain(`150-300 ms ${text}.`);
  });

  it("says why a range has no figure", () => {
    expect(electionTables(rowsWith(["unstable"]))[0]?.note).toContain("no leader lasted");
  });

  it("has the paper's two panels, with and without pre-vote", () => {
    const upper = "150-150 ms,150-151 ms,150-155 ms,150-175 ms,150-200 ms,150-300 ms";
    const lower = "12-24 ms,25-50 ms,50-100 ms,100-200 ms,150-300 ms";
    const labels = electionCharts(rowsWith([1])).map(({ series }) =>
      series.map(({ label }) => label).join(),
    );
    expect(labels).toEqual([upper, upper, lower, lower]);
  });
});

it.each(["300-150ms", "150", "0-10ms", "1-2s", "150-9000ms"])("--timeout refuses %s", (timeout) => {
  expect(() => planOf({ timeout })).toThrow("an ascending range within 5ms to 5000ms");
});

it("every parameter reaches the measured trials", { timeout: 300_000 }, async () => {
  const { signal } = new AbortController();
  const rows = planOf({ timeout: "100-170ms", delay: "3ms", sync: "2ms", trials: "2" });
  const row = rows[0] as RowPlan;
  await electionsSuite.prepare(rows, signal);
  const outcomes = await electionsSuite.measure("brief", rows)(row, row.programs, signal, 0);
  for (const [i, preVote] of [false, true].entries()) {
    const trial = (seed: number) =>
      runTrial(newNode, { minMs: 100, maxMs: 170, delayMs: 3, syncMs: 2, preVote }, seed);
    expect(outcomes[i]).toEqual(outcomeOf([await trial(1), await trial(2)], undefined));
  }
});
