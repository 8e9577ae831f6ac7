/** The texts of `--help`, `SUITE --help` and `--list`. */

import { programsOf } from "../../src/cli/compare/selection.ts";
import { SESSION_HELP } from "../../src/cli/compare/session.ts";
import { helpLine, parameterHelp } from "../../src/cli/compare/settings.ts";
import type { Benchmark } from "../../src/measure/report/presentation.ts";
import { capitalized } from "../../src/measure/report/words.ts";
import { wrapText } from "../../src/tools/wrap.ts";
import { missingLanguages } from "../harness/languages.ts";
import { BENCHMARKS } from "../suites.ts";

const RAFT_PARAMETERS = parameterHelp(BENCHMARKS[0]?.parameters ?? []);

export const HELP = `usage: npm run bench -- [SUITE|FILE] [parameters] [options]

Without arguments, compares the goroutine Raft with the thread-style Raft within
45 seconds. Saves each run and its charts in "report".

${helpLine("SUITE", `${BENCHMARKS.map(({ name }) => name).join(", ")}; see --list and SUITE --help`)}
  FILE             your own small Raft (.ts, .go, .py) beside the example, or
                   a saved run (.json) to export without measuring

${RAFT_PARAMETERS}

Options:
  --only NAME,...  measure only these rows, such as throughput or memory
  --against REF    compare with a git commit, or with a saved run (.json)
  --profile        add an untimed round, and show the hottest functions
${SESSION_HELP}
`;

/** Lists the names that `--only` and `--peers` accept. */
export function namesHelp(benchmark: Benchmark): string {
  return `${helpLine("--only NAME,...", benchmark.rows.join(", "))}\n${helpLine("--peers NAME,...", programsOf(benchmark).join(", "))}`;
}

export function helpOf(benchmark: Benchmark): string {
  const { name, title, parameters = [] } = benchmark;
  const variants =
    name === "small-raft"
      ? helpLine("--lang LIST", "only these languages: go, ts, py")
      : helpLine("--all", "include every variant of each program");
  return `usage: npm run bench -- ${name} [parameters] [options]

${wrapText(`${capitalized(title)}.`, 80)}

${parameters.length > 0 ? parameterHelp(parameters) : "This suite has no parameters."}

Rows and programs:
${namesHelp(benchmark)}
${variants}

For exports, baselines and rounds, see npm run bench -- --help.
`;
}

export async function listOfSuites(): Promise<string> {
  const missing = [...(await missingLanguages()).values()].map(
    (text) => `\n${wrapText(text, 80)}\n`,
  );
  return `Suites. SUITE --help lists the parameters, rows and programs of each.
${BENCHMARKS.map(({ name, title }) => helpLine(name, title)).join("\n")}

The default is raft.
${RAFT_PARAMETERS}
${missing.join("")}`;
}
