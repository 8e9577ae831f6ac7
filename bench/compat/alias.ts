/**
 * The scripts `npm run bench:NAME`, which are aliases of `npm run bench -- SUITE --full --all --rounds 5`. They keep their
 * own flags, result files and exit statuses.
 */

import "../harness/untraced.ts";
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { Output } from "../../src/tools/benchmark/display.ts";
import type { ResultSet } from "../../src/tools/benchmark/results.ts";
import { toJson } from "../../src/tools/benchmark/saved-names.ts";
import type { Suite } from "../../src/tools/benchmark/suite.ts";
import { invalidValue, runAndExitIfMain, type Values } from "../../src/tools/cli/command-line.ts";
import { selectRows } from "../../src/tools/cli/compare/selection.ts";
import { runBenchmarkCommand, runSession } from "../../src/tools/cli/compare/session.ts";
import { npmCommand } from "../../src/tools/cli/run-options.ts";
import { ROOT } from "../../src/tools/root.ts";
import { hashOf, withCommit } from "../cli/baseline.ts";
import { namesHelp } from "../cli/help.ts";
import { REFERENCE } from "../presets.ts";
import { missesTarget, NO_SERVER } from "../suites/nats/suite.ts";
import { suiteNamed, suitesOf } from "../suites.ts";

const OPTIONS = {
  rounds: "string",
  only: "string",
  peers: "string",
  json: "string",
  commit: "string",
  brief: "boolean",
  quick: "boolean",
  smoke: "boolean",
} as const;

const RENAMED: Readonly<Record<string, string>> = { raft: "raft-peers", against: "operations" };

export function alias([name = "", ...args]: readonly string[], output: Output): Promise<number> {
  const suite = suiteNamed(RENAMED[name] ?? name) as Suite;
  const help = `usage: npm run bench:${name} -- [options]

An alias of npm run bench -- ${suite.name} --full --all --rounds 5

${namesHelp(suite)}
  --rounds N       the number of rounds
  --commit REF     compare with a commit${name === "against" ? " (default HEAD)" : ""}
  --brief          measure fewer rows in less time
  --smoke, --quick run everything once on a small input to check the answers
  --json FILE      the file for the results; by default in bench/results
`;
  // With --brief, these scripts measure the suite's rows of the reference run (REFERENCE in presets.ts).
  const benchmark = { ...(suitesOf(REFERENCE).find((each) => each.name === name) ?? suite), name };
  return runBenchmarkCommand(
    { name: `bench:${name}`, help, options: OPTIONS },
    args,
    output,
    (values) => run(benchmark, values, npmCommand(`run bench:${name}`, args), output),
  );
}

async function run(
  benchmark: Suite,
  values: Values<typeof OPTIONS>,
  command: string,
  output: Output,
): Promise<number> {
  const { name } = benchmark;
  if (name === "nats" && NO_SERVER !== undefined) {
    output.out(`not run: the comparison with the plain client, because ${NO_SERVER}\n`);
    return 0;
  }
  const runLength = values.smoke || values.quick ? "quick" : values.brief ? "brief" : "full";
  const {
    commit: ref = name === "against" ? "HEAD" : undefined,
    rounds = "5",
    json: file = join(ROOT, "bench", "results", `${name}-${runLength}.json`),
  } = values;
  const commit = ref && hashOf(ref);
  if (ref !== undefined && !commit) throw invalidValue("--commit", "a git commit", ref);
  const session = {
    suite: benchmark,
    rows: selectRows(benchmark, { ...values, runLength, variants: "all" }),
  };
  let isTooSlow = false;
  const save = (results: ResultSet): string => {
    isTooSlow = name === "nats" && results.suites.some(({ rows }) => missesTarget(rows));
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, toJson(results));
    return file;
  };
  const status = await runSession(
    {
      ...(ref && commit ? withCommit(session, ref, commit) : session),
      command,
      save,
      hasTargets: true,
    },
    { quick: runLength === "quick", full: runLength === "full", rounds },
    output,
  );
  return isTooSlow ? 1 : status;
}

await runAndExitIfMain(import.meta.url, alias);
