// The decisions of `operations --against COMMIT`, on seeded synthetic samples and a fake clock.

import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { interleaved } from "../../bench/cli/baseline.ts";
import { asGuard } from "../../bench/cli/guard.ts";
import { savedReport, sessionOf } from "../../bench/cli/options.ts";
import { replay } from "../../bench/cli/saved-run.ts";
import { operationsSuite } from "../../bench/suites/operations/suite.ts";
import { measureSuites } from "../../src/tools/benchmark/measure-suites.ts";
import { machine, type RowResult } from "../../src/tools/benchmark/results.ts";
import type { MeasureRound, Outcome, RowPlan } from "../../src/tools/benchmark/row.ts";
import { oneSample } from "../../src/tools/benchmark/work.ts";
import { runSession, type Session } from "../../src/tools/cli/compare/session.ts";
import { runCaptured } from "../run-captured.ts";
import { folderWith } from "../temporary-folder.ts";

/** Returns a seeded source of standard normal numbers. */
function normal(seed: number): () => number {
  const uniform = (): number => (seed = (seed * 48_271) % 2_147_483_647) / 2_147_483_647;
  return () => Math.sqrt(-2 * Math.log(uniform())) * Math.cos(2 * Math.PI * uniform());
}

/** The true cost of a row in the working tree, and the standard deviation of each process. */
interface Truth {
  readonly cost: number;
  readonly noise: number;
  readonly failsIn?: "work" | "base";
}

const ROUND_MS = 1_000;

/** Returns a guard of these rows, whose rounds advance its clock. */
function guardOf(truths: Readonly<Record<string, Truth>>, roundMs = ROUND_MS) {
  const [next, usual] = [normal(20_270_109), operationsSuite.plan("brief", "usual")[0] as RowPlan];
  let nowMs = 0;
  const measure: MeasureRound = async ({ name }, programs) => {
    const { cost, noise, failsIn } = truths[name] as Truth;
    nowMs += roundMs;
    // The machine's speed changes much more than the programs differ.
    const speed = Math.exp(0.3 * next());
    return programs.map(({ tree }): Outcome => {
      const side = tree?.commit === null ? "work" : "base";
      if (side === failsIn) return { kind: "failed", reason: "retry is not a function" };
      return oneSample(speed * (side === "work" ? cost : 1) * Math.exp(noise * next()));
    });
  };
  const suite = { ...operationsSuite, prepare: async () => {}, measure: () => measure };
  const rows = Object.keys(truths).map((name) => ({ ...usual, name, title: name }));
  return {
    session: asGuard(interleaved({ suite, rows }, "abc", "HEAD"), true),
    clock: () => nowMs,
  };
}

async function rowsOf({ session, clock }: ReturnType<typeof guardOf>) {
  const { suites } = await measureSuites(
    {
      ...session.time,
      runLength: "brief",
      rounds: null,
      lanes: 1,
      signal: new AbortController().signal,
      machine: { ...machine(), cores: 2 },
    },
    [session],
    {},
    clock,
  );
  return suites[0]?.rows ?? [];
}

const copies = (count: number, truth: Truth, name = "row"): Record<string, Truth> =>
  Object.fromEntries(Array.from({ length: count }, (_, i) => [`${name}-${i}`, truth]));

const withVerdict = (rows: readonly RowResult[], verdict: string): string[] =>
  rows.flatMap(({ name, comparisons }) => (comparisons[0]?.verdict === verdict ? name : []));

const roundsOf = ({ comparisons }: RowResult): number => comparisons[0]?.ratio?.rounds ?? 0;

describe("the decisions", () => {
  it.each([0.01, 0.03, 0.05])(
    "name exactly the rows that have lost 15 percent, if processes differ by %s",
    async (noise) => {
      const planted = copies(30, { cost: 1.15, noise }, "planted");
      const rows = await rowsOf(guardOf({ ...copies(140, { cost: 1, noise }), ...planted }));
      expect(withVerdict(rows, "worse")).toEqual(Object.keys(planted));
    },
  );

  it("clear unchanged rows, unless they are too noisy", async () => {
    const quiet = copies(50, { cost: 1, noise: 0.02 });
    const rows = await rowsOf(guardOf({ ...quiet, wild: { cost: 1, noise: 0.5 } }));
    expect(withVerdict(rows, "held")).toEqual(Object.keys(quiet));
    expect(withVerdict(rows, "noisy")).toEqual(["wild"]);
  });

  it("name at most 3% of the rows that have lost exactly 5%, after all passes", {
    tags: "slow",
  }, async () => {
    const rows = await rowsOf(guardOf(copies(1_000, { cost: 1.05, noise: 0.04 }), 0));
    expect(withVerdict(rows, "noisy").length).toBeGreaterThan(900);
    expect(withVerdict(rows, "worse").length).toBeLessThanOrEqual(30);
  });
});

describe("the time", () => {
  it("goes to the undecided rows", async () => {
    const rows = await rowsOf(
      guardOf({
        lost: { cost: 1.5, noise: 0.001 },
        wild: { cost: 1.05, noise: 0.5 },
        held: { cost: 1, noise: 0.001 },
      }),
    );
    expect(rows.map((row) => [row.name, roundsOf(row)])).toEqual([
      ["lost", 4],
      ["wild", 64],
      ["held", 4],
    ]);
  });

  it("is about nine minutes for the default rows, and is shared if none can be decided", async () => {
    const { rows: usual } = await sessionOf("operations", {});
    const guard = guardOf(copies(usual.length, { cost: 1.05, noise: 0.5 }));
    expect(guard.session.time?.limitMs).toBeLessThan(600_000);
    const rows = await rowsOf(guard);
    // A row that lies on the limit may get a verdict by chance.
    const undecided = withVerdict(rows, "noisy");
    const rounds = rows.filter(({ name }) => undecided.includes(name)).map(roundsOf);
    expect(rounds.length).toBeGreaterThanOrEqual(usual.length - 2);
    expect(guard.clock() / 60_000).toBeCloseTo(9, 0);
    expect(Math.max(...rounds) - Math.min(...rounds)).toBeLessThanOrEqual(2);
  });

  it("never cuts the first pass short", async () => {
    const rows = await rowsOf(guardOf(copies(3, { cost: 1.05, noise: 0.5 }), 100_000));
    expect(rows.map(roundsOf)).toEqual([4, 4, 4]);
  });
});

describe("the report", () => {
  const held: Truth = { cost: 1, noise: 0.001 };
  const wild: Truth = { cost: 1.05, noise: 0.5 };
  const terminal = { isTerminal: false, width: 100, interrupted: new AbortController().signal };
  const run = (session: Session, values = {}) =>
    runCaptured((output) => runSession(session, values, { ...output, ...terminal }));

  it("ends with one list, also when it is opened again, and fails for a loss", async () => {
    const { session } = guardOf({
      new: { ...held, failsIn: "base" },
      wild,
      held,
      faster: { ...held, cost: 0.5 },
      slower: { ...held, cost: 1.15 },
    });
    const folder = folderWith({});
    const { status, out, err } = await run(session, { out: folder });
    const list =
      /^slower +lost more than 5% +1\.15x \(.*\) +4\nwild +undecided .* 64\nnew +not compared\n\n/m;
    expect([status, err]).toEqual([1, ""]);
    expect(out).toMatch(list);
    expect(out.replaceAll("\n", " ")).toContain(
      "Of 5 rows: 1 lost more than 5%, 1 undecided, 1 not compared and 2 without a loss.",
    );
    const saved = savedReport(join(folder, "results.json"), {});
    const again = await runCaptured((output) => replay(saved, {}, { ...output, ...terminal }, {}));
    expect(again.out).toMatch(list);
  });

  it("passes with an undecided row, and with one that the baseline lacks", async () => {
    const { status, out } = await run(guardOf({ wild, new: { ...held, failsIn: "base" } }).session);
    expect(status).toBe(0);
    expect(out).toContain("cannot run this row: retry is not a function");
  });

  it("fails for a row that is broken in the working tree", async () => {
    const { status, out, err } = await run(
      guardOf({ broken: { ...held, failsIn: "work" } }).session,
    );
    expect([status, err]).toEqual([1, expect.stringContaining("FAILED broken")]);
    expect(out).toMatch(/^broken +failed$/m);
  });

  it("fails if a version cannot be built", async () => {
    const { session } = guardOf({ held });
    const prepare = () => Promise.reject(new Error("commit abc does not compile"));
    const { status, err } = await run({ ...session, suite: { ...session.suite, prepare } });
    expect([status, err]).toEqual([1, expect.stringContaining("does not compile")]);
  });
});
