// The report follows from what the machine really had: its cores, and their time.

import { expect, it } from "vitest";
import { machineNotices } from "../../../src/tools/benchmark/report/notices.ts";
import { machine, packageVersion, type RowResult } from "../../../src/tools/benchmark/results.ts";
import type { Suite } from "../../../src/tools/benchmark/suite.ts";
import { resultsOf } from "./results.ts";
import { runSuites, suitesOf } from "./suites.ts";

const found = { "cores/computation": { go: [2], "go-2": [1] } };

it.each([
  [0.97, []],
  [0.5, [expect.stringMatching(/busy.*only 50% of the time/)]],
])(
  "warns of a busy machine if programs had %d of their core, however steady they were",
  async (share, notices) => {
    expect((await resultsOf(found, { measured: { coreShares: [share] } })).notices).toEqual(
      notices,
    );
  },
);

it.each([
  ["wall", [expect.stringMatching(/busy.*in “slow”, a program had its core for only 25%/)]],
  ["processor", []],
] as const)("warns of one disturbed row among quiet ones by its clock: %s", (clock, notices) => {
  const rowOf = (title: string, share: number) =>
    ({
      title,
      clock,
      comparisons: [],
      programs: [{ outcome: { kind: "measured", samples: [1], coreShares: [share] } }],
    }) as unknown as RowResult;
  const rows = [rowOf("fast", 1), rowOf("slow", 0.25), rowOf("fast", 1)];
  expect(machineNotices({ ...machine(), canPin: true }, rows)).toEqual(notices);
});

it.each([
  ["noisy", 1.5, [expect.stringMatching(/^The speed drifted.* a factor of 1.5 /)]],
  ["noisy", 1.1, []],
  ["worse", 1.5, []],
])("mentions a drift only beside an undecided row: %s, factor %d", (verdict, last, notices) => {
  const programs = [{ outcome: { kind: "measured", samples: [1, last], coreShares: [1] } }];
  const row = { programs, comparisons: [{ verdict }] } as unknown as RowResult;
  expect(machineNotices({ ...machine(), canPin: true }, [row])).toEqual(notices);
});

it.each([
  [2, "brief", "measured"],
  [1, "brief", "cannot"],
  [1, "quick", "measured"],
] as const)("with %d cores, a %s run has a program for two: %s", async (cores, runLength, kind) => {
  const [plain] = suitesOf(found) as [Suite];
  const rows = plain.plan(runLength, "all").map((row) => ({
    ...row,
    programs: row.programs.map((each) =>
      each.name === "go-2" ? { ...each, hasManyCores: true as const } : each,
    ),
  }));
  const { signal } = new AbortController();
  const request = {
    runLength,
    signal,
    rounds: 3,
  } as const;
  const { suites } = await runSuites({ ...request, machine: { ...machine(), cores } }, [
    { ...plain, plan: () => rows },
  ]);
  expect(suites[0]?.rows[0]?.programs.map(({ outcome }) => outcome.kind)).toEqual([
    "measured",
    kind,
  ]);
});

it("a package that is missing does not cost a run its results", () => {
  expect(packageVersion("no-such-package")).toBe("not installed");
});
