/**
 * `npm run bench`: `goroutine-kit compare` with what only a clone has: charts, the small Rafts and earlier commits.
 * Exit status: 0, done; 1, a program failed; 2, invalid arguments; 130, interrupted, with the results so far saved.
 */

import { randomUUID } from "node:crypto";
import { rmSync } from "node:fs";
import { join } from "node:path";
import { runIfMain, type Values } from "../src/cli/command-line.ts";
import {
  runSession,
  runWithBriefErrors,
  SESSION_HELP,
  type Session,
} from "../src/cli/compare/session.ts";
import { SETTING_HELP } from "../src/cli/compare/settings.ts";
import type { Output } from "../src/measure/display.ts";
import { wrapLine } from "../src/tools/wrap.ts";
import { BENCH_DIST } from "./build.ts";
import { missingLanguages } from "./harness/languages.ts";
import { SMALL_LANGUAGES } from "./workbench/lineups.ts";
import { OPTIONS, SMALL, sessionOf } from "./workbench/options.ts";

const HELP = `usage: npm run bench -- [options]

Compares the goroutine Raft with the thread-style Raft within 45 seconds:
throughput, latency and failover. Saves the run and its charts in "report".

  npm run bench -- --nodes 3,5,9 --loss 0,5% --csv sweep.csv
  npm run bench -- --against HEAD

Programs:
  --small          measure the small Raft in every installed language instead
  --lang LIST      with --small, only these languages: go, ts, py
  --against REF    compare the working tree with a git commit, interleaved
  --against FILE   compare with a saved run (.json), repeating its parameters
  --list           show what can be measured

${SESSION_HELP}
`;

/** Runs the command and returns its exit status. */
export async function bench(args: readonly string[], output: Output): Promise<number> {
  const swallowed = optionTakenByNpm();
  if (swallowed !== undefined) {
    output.err(
      `bench: npm took --${swallowed} for itself; put -- first, as in: npm run bench -- --${swallowed}\n`,
    );
    return 2;
  }
  return runWithBriefErrors(
    { name: "bench", help: HELP, options: OPTIONS },
    args,
    output,
    (values) => (values.list ? list(output) : run(values, output)),
  );
}

/** Without a `--`, npm turns options into environment variables. `json` and `only` are also settings of its own. */
function optionTakenByNpm(): string | undefined {
  return Object.keys(OPTIONS).find(
    (name) => name !== "json" && name !== "only" && process.env[`npm_config_${name}`] !== undefined,
  );
}

async function run(values: Values<typeof OPTIONS>, output: Output): Promise<number> {
  const scratch = join(BENCH_DIST, `trees-${randomUUID().slice(0, 8)}`);
  const cleanUp = (): void => rmSync(scratch, { recursive: true, force: true, maxRetries: 5 });
  // A second Ctrl-C or a closed pipe exits without unwinding.
  process.once("exit", cleanUp);
  try {
    const session: Session = {
      ...(await sessionOf(values, scratch)),
      // The chart library takes a while to load.
      draw: async (findings, file) =>
        (await import("../site/run-page.ts")).writeRunPage(findings, file),
    };
    return await runSession(session, { ...values, out: values.out ?? "report" }, output);
  } finally {
    process.off("exit", cleanUp);
    cleanUp();
  }
}

async function list({ out, width }: Output): Promise<number> {
  const [missing, { SUITES }] = await Promise.all([missingLanguages(), import("./suites.ts")]);
  const languages = Object.entries(SMALL_LANGUAGES).map(
    ([name, { label }]) =>
      `  --lang ${name}        ${label}${missing.has(name) ? " (not installed)" : ""}`,
  );
  const suites = SUITES.flatMap(({ name, title }) =>
    wrapLine(`  ${name.padEnd(17)}${title}`, width, " ".repeat(19)),
  );
  out(`The full Raft, with goroutines and with threads. Select metrics with --only:
  raft/commit-throughput  commits per second
  raft/commit-latency     median latency of one client; in a sweep, of all
  raft/failover           time from stopping the leader to the next commit

${SETTING_HELP}

The small Raft (--small), with channels and with a lock:
  small-raft/commit-throughput and small-raft/commit-latency
  --nodes LIST     2 to ${SMALL.maxNodes}
  --clients LIST   1 to ${SMALL.maxClients}, fewer in larger clusters (default ${SMALL.clients})
${languages.join("\n")}

Either can be measured --against a commit or a saved run.

Fixed suites, for npm start -- --only NAME:
${suites.join("\n")}
`);
  return 0;
}

await runIfMain(import.meta.url, bench);
