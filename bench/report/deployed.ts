/**
 * The table of the Raft as it is deployed, which docs/raft.md and docs/results.md both show.
 *
 * Invariant: its figures stand with the machine that they come from. If the reference run predates the row, that is the
 * machine of a separate run.
 */

import { join } from "node:path";
import { rowIn } from "../../src/tools/benchmark/report/answers.ts";
import type { ResultSet } from "../../src/tools/benchmark/results.ts";
import { ROOT, readText } from "../../src/tools/root.ts";
import { pairTable, type Sections } from "./tables.ts";

export const DEPLOYED_ROW = "raft/commit-throughput-deployed";
/** The results of `npm run bench -- raft/commit-throughput-deployed`. A reference run with that row removes the file. */
export const DEPLOYED_RUN = "site/deployed-run.json";

export function hasDeployedRow({ suites }: ResultSet): boolean {
  return rowIn(suites, DEPLOYED_ROW) !== undefined;
}

/** Returns the run from which the row is published. */
export function deployedRun(reference: ResultSet): ResultSet {
  return hasDeployedRow(reference) ? reference : JSON.parse(readText(join(ROOT, DEPLOYED_RUN)));
}

function deployedSection(reference: ResultSet): string {
  const run = deployedRun(reference);
  const { command, commit, machine, versions } = run;
  const table = pairTable(
    run,
    ["Three processes, TCP and disk", "Goroutines", "Threads", "Ratio"],
    [["commits, 256 clients, JSON commands", DEPLOYED_ROW, "csp-tcp", "threads-tcp"]],
  );
  const at = commit === null ? "" : ` at commit ${commit.slice(0, 7)}`;
  const origin = `Measured with \`${command}\`${at}, on ${machine.cores} cores of ${machine.cpu} with Node ${versions["Node"]}.`;
  const apart = `This is not part of the reference run, which was measured on ${reference.machine.cores} cores of ${reference.machine.cpu}.`;
  return `${table}\n\n${origin}${run === reference ? "" : `\n${apart}`}`;
}

export const DEPLOYED_SECTIONS: Sections = { deployed: deployedSection };
