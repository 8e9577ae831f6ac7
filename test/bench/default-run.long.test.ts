/** The plan of `npm start`, followed on a virtual clock, with synthetic samples. */

import { describe, expect, it } from "vitest";
import { BUDGET_MS, LIMIT_MS, START } from "../../bench/presets.ts";
import { SUITES, suitesOf } from "../../bench/suites.ts";
import type { Suite } from "../../src/tools/benchmark/suite.ts";
import { ONE_OPERATION } from "../../src/tools/benchmark/work.ts";
import { runSuites } from "../tools/benchmark/suites.ts";

/** @param slowness the factor by which every round takes longer than planned. */
async function runAt(slowness: number) {
  let [nowMs, turn] = [0, 0];
  const shownMs: number[] = [];
  const suites = suitesOf(START).map(
    (suite, i): Suite => ({
      ...suite,
      // The first build compiles the package, and etcd's raft without a cache.
      prepare: async () => void (nowMs += i === 0 ? 15_000 : 1_000),
      measure: () => async (row, programs) => {
        const { ms = Number.NaN, rounds = 1 } = row.cost ?? {};
        nowMs += (slowness * ms) / rounds;
        return programs.map(() => ({
          kind: "measured",
          samples: [1 + (((turn++) ** 2 * 37) % 101)],
          work: ONE_OPERATION,
        }));
      },
    }),
  );
  const { signal } = new AbortController();
  const request = {
    runLength: "brief",
    variants: "main",
    lanes: 1,
    rounds: null,
    signal,
    budgetMs: BUDGET_MS,
  } as const;
  const results = await runSuites(request, suites, { row: () => shownMs.push(nowMs) }, () => nowMs);
  const rows = results.suites.flatMap((suite) =>
    suite.rows.map((row) => ({ ...row, id: `${suite.name}/${row.name}` })),
  );
  return { rows, shownMs };
}

describe("the default run", () => {
  it.each([0.7, 1, 1.5])(
    "answers within 45 s and ends in time, at %d times the planned cost",
    async (slowness) => {
      const { rows, shownMs } = await runAt(slowness);
      expect(shownMs[0]).toBeLessThan(45_000);
      expect(shownMs.at(-1)).toBeLessThan(LIMIT_MS);
      const rounds = rows.flatMap(({ programs }) =>
        programs.map(({ outcome }) => (outcome.kind === "measured" ? outcome.samples.length : 0)),
      );
      expect(Math.min(...rounds)).toBeGreaterThanOrEqual(3);
    },
  );

  it("has every planned row, and many rounds in the first", async () => {
    const { rows } = await runAt(1);
    expect(rows.map(({ id }) => id)).toEqual(
      Object.entries(START).flatMap(([name, brief]) =>
        Object.keys(brief).map((row) => `${name}/${row}`),
      ),
    );
    expect(rows[0]?.comparisons[0]?.ratio?.rounds).toBeGreaterThanOrEqual(10);
  });

  it.each([
    ["commit-throughput", "event-loop"],
    ["commit-throughput-disk", "event-loop"],
    ["commit-throughput-workers", "worker-threads"],
    ["commit-latency", "event-loop"],
  ])("compares the two Rafts in %s", async (name, deployment) => {
    const row = (await runAt(1)).rows.find(({ id }) => id === `raft/${name}`);
    expect(row?.comparisons[0]).toMatchObject({
      one: `csp-${deployment}`,
      other: `threads-${deployment}`,
    });
  });

  it.each([
    ["raft/commit-throughput-disk", true],
    ["raft/commit-throughput", undefined],
    ["small-raft/commit-throughput", undefined],
  ])("in %s, gives a ratio in spite of different work: %s", async (name, isSameJob) => {
    const comparisons = (await runAt(1)).rows.find(({ id }) => id === name)?.comparisons;
    expect(new Set(comparisons?.map((comparison) => comparison.isSameJob))).toEqual(
      new Set([isSameJob]),
    );
  });

  it("has a curve from 1 to 4,096 clients, and says which rows wait", async () => {
    const { rows } = await runAt(1);
    const curve = rows.filter(({ scale }) => scale?.axis === "clients");
    expect(curve.map(({ scale, clock }) => [scale?.at, clock])).toEqual(
      [256, 1, 16, 4_096].map((at) => [at, "processor"]),
    );
    expect(rows.find(({ id }) => id === "raft/commit-throughput-disk")?.clock).toBe("wall");
  });

  it("has ts-chan in each row of channels", async () => {
    for (const { programs } of (await runAt(1)).rows.filter(({ id }) => id.startsWith("channels/")))
      expect(programs.map(({ name }) => name)).toContain("ts-chan-unsafe");
  });
});

it("the reference run compares a library that tries first with our program that does", () => {
  const pairs = SUITES.flatMap(({ plan }) => plan("brief", "usual")).flatMap((row) => row.pairs);
  expect(pairs.filter(({ one }) => one === "thi-ng-csp-try")).toMatchObject([
    { other: "ours-async-try" },
  ]);
});
