/** The plan of `npm start`, followed on a virtual clock, with programs too noisy for any question to be decided. */

import { describe, expect, it } from "vitest";
import { BUDGET_MS, LIMIT_MS, SUITES } from "../../bench/suites.ts";
import { runComparison } from "../../src/measure/comparison.ts";
import type { Suite } from "../../src/measure/suite.ts";
import { ONE_OPERATION } from "../../src/measure/work.ts";

/** @param slowness the factor by which every round takes longer than planned. */
async function runAt(slowness: number) {
  let [nowMs, turn] = [0, 0];
  const shownMs: number[] = [];
  const suites = SUITES.map(
    (suite, i): Suite => ({
      ...suite,
      // The first build compiles the package, and etcd's raft without a cache.
      prepare: async () => void (nowMs += i === 0 ? 15_000 : 1_000),
      measure: () => async (row, subjects) => {
        nowMs +=
          (slowness * (suite.brief[row.name]?.roundMs ?? Number.NaN) * subjects.length) /
          row.subjects.length;
        return subjects.map(() => ({
          kind: "measured",
          samples: [1 + (((turn++) ** 2 * 37) % 101)],
          work: ONE_OPERATION,
        }));
      },
    }),
  );
  const { signal } = new AbortController();
  const request = {
    effort: "brief",
    styles: "usual",
    rounds: null,
    only: null,
    peers: null,
    signal,
    budgetMs: BUDGET_MS,
  } as const;
  const results = await runComparison(
    request,
    suites,
    { row: () => shownMs.push(nowMs) },
    () => nowMs,
  );
  const rows = results.suites.flatMap((suite) =>
    suite.rows.map((row) => ({ ...row, id: `${suite.name}/${row.name}` })),
  );
  return { rows, shownMs };
}

describe("the default run", () => {
  it.each([0.7, 1, 1.25])(
    "answers within a minute and ends in time, at %d times the planned cost",
    async (slowness) => {
      const { rows, shownMs } = await runAt(slowness);
      expect(shownMs[0]).toBeLessThan(60_000);
      expect(shownMs.at(-1)).toBeLessThan(LIMIT_MS);
      const rounds = rows.flatMap(({ subjects }) =>
        subjects.map(({ outcome }) => (outcome.kind === "measured" ? outcome.samples.length : 0)),
      );
      expect(Math.min(...rounds)).toBe(3);
    },
  );

  it("has every planned row, and gives spare time to the first", async () => {
    const { rows } = await runAt(1);
    expect(rows.map(({ id }) => id)).toEqual(
      SUITES.flatMap(({ name, brief }) => Object.keys(brief).map((row) => `${name}/${row}`)),
    );
    expect(rows[0]?.answers[0]?.ratio?.rounds).toBeGreaterThanOrEqual(6);
  });

  it.each([
    ["commit-throughput", "event-loop"],
    ["commit-throughput-disk", "event-loop"],
    ["commit-throughput-workers", "worker-threads"],
    ["failover", "event-loop"],
  ])("compares the twins in %s", async (name, substrate) => {
    const row = (await runAt(1)).rows.find(({ id }) => id === `raft/${name}`);
    expect(row?.answers[0]).toMatchObject({
      one: `csp-${substrate}`,
      other: `threads-${substrate}`,
    });
  });

  it.each(["raft/commit-throughput-disk", "small-raft/commit-throughput"])(
    "gives a ratio in %s, where timing decides the number of messages",
    async (name) => {
      const answers = (await runAt(1)).rows.find(({ id }) => id === name)?.answers;
      expect(new Set(answers?.map(({ isSameJob }) => isSameJob))).toEqual(new Set([true]));
    },
  );

  it("has ts-chan in each row of channels, and compares a library that tries first with ours that does", async () => {
    const rows = (await runAt(1)).rows.filter(({ id }) => id.startsWith("channels/"));
    for (const { subjects } of rows)
      expect(subjects.map(({ name }) => name)).toContain("ts-chan-unsafe");
    const trying = rows
      .flatMap(({ answers }) => answers)
      .filter(({ one }) => one === "thi-ng-csp-try");
    expect(trying).toMatchObject([{ other: "ours-async-try" }]);
  });
});
