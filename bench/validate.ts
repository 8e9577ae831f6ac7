/**
 * `npm run bench:validate`: tests the benchmark's method on programs whose true ratio is known. Each round has three
 * copies of the goroutine Raft. Two are identical; the third commits 5 % more commands than it gets credit for.
 */

import { measureSuites } from "../src/tools/benchmark/measure-suites.ts";
import { measureClusters, withFlags } from "../src/tools/benchmark/raft/round.ts";
import { rowOf, throughput } from "../src/tools/benchmark/raft/rows.ts";
import { ratioOf } from "../src/tools/benchmark/statistics.ts";
import type { Suite } from "../src/tools/benchmark/suite.ts";
import { readArguments, wholeNumber } from "../src/tools/cli/command-line.ts";
import { terminalOf } from "../src/tools/cli/terminal.ts";
import { BENCH_DIST, buildPrograms } from "./build.ts";
import { SuitesDisplay } from "./cli/suites-display.ts";
import { nodeStart } from "./harness/languages.ts";

const PLANTED = 0.05;
/** About as many as the main row of `npm start` gets on two cores. */
const ROUNDS_A_RUN = 10;
const DRAWN_RUNS = 10_000;

const HELP = `usage: npm run bench:validate -- [--rounds N] [--smoke]

Measures identical Rafts, and one with ${100 * PLANTED} % more work, by the method of npm
start. Prints how often the interval of the identical ones contains 1, and what
the extra work reads as.

  --rounds  the number of rounds, 60 by default; ${ROUNDS_A_RUN} make a run
  --smoke   run one short round to check the answers
`;

const { rounds, runLength } = await readArguments(
  { name: "bench:validate", help: HELP, options: { rounds: "string", smoke: "boolean" } },
  ({ rounds = "60", smoke }) => ({
    rounds: smoke ? 1 : wholeNumber("--rounds", rounds, ROUNDS_A_RUN),
    runLength: smoke ? ("quick" as const) : ("brief" as const),
  }),
);

const row = rowOf(
  throughput({ name: "commit-throughput", title: "commits, 256 clients" }),
  [
    { name: "original", title: "the original", side: "ours" },
    { name: "copy", title: "an identical copy", side: "ours" },
    { name: "planted", title: `a copy with ${100 * PLANTED} % more work`, side: "ours" },
  ],
  ["copy", "planted"].map((one) => ({ one, other: "original", isSameJob: true })),
);

const child = nodeStart({}, "raft/child.js");

const suite: Suite = {
  name: "validate",
  title: "the method, on programs whose ratio is known",
  prepare: (_rows, signal) => buildPrograms(signal),
  plan: () => [row],
  measure: (_runLength, wanted) =>
    measureClusters(wanted, {
      runLength,
      scratch: BENCH_DIST,
      startOf: ({ name }, flags) => ({
        ...withFlags(child, flags),
        planted: name === "planted" ? PLANTED : 0,
      }),
    }),
};

/** Returns sentences about the intervals of runs that are made of these rounds of identical programs. */
function coverageOf(original: readonly number[], copy: readonly number[]): readonly string[] {
  const runOf = (roundAt: (i: number) => number): { low: number; high: number } => {
    const chosen = Array.from({ length: ROUNDS_A_RUN }, (_, i) => roundAt(i));
    const of = (samples: readonly number[]): number[] =>
      chosen.map((round) => samples[round] as number);
    return ratioOf(of(copy), of(original), "higher") ?? { low: 0, high: 0 };
  };
  const covering = (runs: readonly { low: number; high: number }[]): number =>
    runs.filter(({ low, high }) => low <= 1 && high >= 1).length;
  const apart = Array.from({ length: Math.floor(original.length / ROUNDS_A_RUN) }, (_, run) =>
    runOf((i) => run * ROUNDS_A_RUN + i),
  );
  if (apart.length === 0) return [];
  const drawn = Array.from({ length: DRAWN_RUNS }, () =>
    runOf(() => Math.floor(Math.random() * original.length)),
  );
  const margin = drawn.reduce((sum, { low, high }) => sum + Math.sqrt(high / low), 0) / DRAWN_RUNS;
  return [
    `For identical programs, the interval of ${ROUNDS_A_RUN} rounds reaches ${(100 * (margin - 1)).toFixed(1)} % to each side. It contains 1 in ` +
      `${covering(apart)} of ${apart.length} separate runs, and in ${((100 * covering(drawn)) / DRAWN_RUNS).toFixed(1)} % of runs drawn at random from all rounds.`,
  ];
}

const terminal = terminalOf(process);
const display = new SuitesDisplay(terminal, { runLength, json: false });
const results = await measureSuites(
  {
    runLength,
    rounds,
    signal: terminal.interrupted,
    headlinesOf({ suites: [found] }) {
      const [original = [], copy = [], planted = []] = (found?.rows[0]?.programs ?? []).map(
        ({ outcome }) => (outcome.kind === "measured" ? outcome.samples : []),
      );
      const both = original.map((sample, i) => Math.sqrt(sample * (copy[i] ?? Number.NaN)));
      const ratio = ratioOf(both, planted, "higher");
      if (ratio === undefined) return [];
      const [mean, low, high] = [ratio.mean, ratio.low, ratio.high].map((of) =>
        (100 * (of - 1)).toFixed(1),
      );
      return [
        ...coverageOf(original, copy),
        `Against both, the planted ${100 * PLANTED} % reads as ${mean} % (${low} to ${high}).`,
      ];
    },
  },
  [{ suite, rows: [row] }],
  display,
);
process.exitCode = display.conclude(results);
