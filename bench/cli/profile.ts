/** `--profile`: one more round of each row under V8's profiler. Invariant: its times never enter the results. */

import { mkdirSync, readFileSync } from "node:fs";
import type { Profiler } from "node:inspector";
import { join, resolve } from "node:path";
import { isSpeed } from "../../src/tools/benchmark/report/words.ts";
import type { Profile, ProgramPlan, RowPlan, RunLength } from "../../src/tools/benchmark/row.ts";
import { sum } from "../../src/tools/benchmark/statistics.ts";
import { UsageError } from "../../src/tools/cli/command-line.ts";
import type { Session } from "../../src/tools/cli/compare/session.ts";
import { uniqueSlugs } from "../report/figures/file-names.ts";

/** The number of functions of a program that a table shows. Their shares in the other programs are kept too. */
const HOTTEST = 8;

/** @throws {UsageError} if no program of the session can be profiled. */
export function withProfiles(session: Session, runLength: RunLength, out: string): Session {
  const { suite, rows } = session;
  const programsOf = (row: RowPlan): readonly ProgramPlan[] =>
    isSpeed(row.unit) && suite.canProfile?.(row, rows)
      ? row.programs.filter(
          ({ side, deployment = "event loop" }) =>
            side !== "language" && deployment === "event loop",
        )
      : [];
  if (runLength === "quick")
    throw new UsageError(
      "--profile cannot be combined with --quick, which runs too briefly to be sampled",
    );
  if (suite.canProfile === undefined)
    throw new UsageError(`--profile is not available for the suite ${suite.name}`);
  if (rows.flatMap(programsOf).length === 0)
    throw new UsageError(
      "--profile samples one thread of a busy TypeScript program, so it cannot explain Go, Python, workers, TCP, failover or memory",
    );
  const folder = resolve(out, "profiles", new Date().toISOString().replace(/[:.]/g, "-"));
  const nameOf = uniqueSlugs();
  const profile: NonNullable<typeof suite.profile> = async (row, signal) => {
    const found = new Map<string, Profile>();
    for (const program of programsOf(row)) {
      const file = join(folder, `${nameOf(`${row.name} ${program.name}`)}.cpuprofile`);
      try {
        mkdirSync(folder, { recursive: true });
        // Each runs alone, or most of its profile would be the wait for its next slice.
        const measure = suite.measure(runLength, [row]);
        const [outcome] = await measure(row, [{ ...program, profileTo: file }], signal, 0);
        if (outcome?.kind === "failed") throw new Error(outcome.reason);
        const functions = selfTimes(JSON.parse(readFileSync(file, "utf8")));
        found.set(program.name, { file, functions });
      } catch (error) {
        // A failed profile is only reported, so that the results of the timed rounds are kept.
        if (!signal.aborted)
          found.set(program.name, { file, functions: [], failure: (error as Error).message });
      }
    }
    const hottest = [...found.values()].flatMap(({ functions }) => functions.slice(0, HOTTEST));
    const hot = new Set(hottest.map(({ name }) => name));
    for (const [program, own] of found)
      found.set(program, { ...own, functions: own.functions.filter(({ name }) => hot.has(name)) });
    return found;
  };
  return { ...session, time: undefined, suite: { ...suite, profile } };
}

/** Returns each function's share of the samples in which the thread was not idle, the largest first. */
export function selfTimes({ nodes }: Pick<Profiler.Profile, "nodes">): Profile["functions"] {
  const hits = new Map<string, number>();
  for (const { callFrame, hitCount = 0 } of nodes) {
    const { functionName, url } = callFrame;
    if (functionName === "(idle)" || hitCount === 0) continue;
    // The label keeps the file's folder, to tell csp/node.js from threads/node.js. A bundled small Raft gets no file
    // in its label, so that the same function in two such programs shares a line of the table.
    const path = url.endsWith(".bundle.mjs") ? [] : url.split("/").slice(-2);
    const file = path.join("/").replace(/\.[cm]?js$/, "");
    const name = `${functionName || "(anonymous)"}${file && ` (${file})`}`;
    hits.set(name, (hits.get(name) ?? 0) + hitCount);
  }
  const total = sum([...hits.values()]);
  return [...hits]
    .map(([name, count]) => ({ name, share: count / total }))
    .sort((a, b) => b.share - a.share);
}
