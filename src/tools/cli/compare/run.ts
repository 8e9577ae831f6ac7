/**
 * The sequence of every benchmark command: check the folder, measure, save, report.
 *
 * Invariants:
 * - The folder is checked before anything is printed or measured.
 * - The results are saved before they are reported, so an error in the report or a closed pipe does not lose them.
 */

import {
  type Listener,
  measureSuites,
  type SuitePlan,
  type SuitesRequest,
} from "../../benchmark/measure-suites.ts";
import type { ResultSet } from "../../benchmark/results.ts";
import { openHistory, saveRun } from "../run-history.ts";

export interface Run {
  readonly plan: readonly SuitePlan[];
  readonly request: SuitesRequest;
  /** The report folder. */
  readonly out?: string | undefined;
  /** Prints the introduction, and returns the listener that shows the progress. */
  readonly begin: () => Listener;
  /** Completes the results before they are saved. */
  readonly amend?: (results: ResultSet) => ResultSet;
  /** Saves the results in place of `out`, and returns the path. */
  readonly save?: (results: ResultSet) => string;
  /** Returns the exit status. */
  readonly report: (results: ResultSet, runFile: string | undefined) => Promise<number>;
}

export async function execute({
  plan,
  request,
  out,
  begin,
  amend,
  save,
  report,
}: Run): Promise<number> {
  const folder = out === undefined ? undefined : openHistory(out);
  const measured = await measureSuites(request, plan, begin());
  const results = amend?.(measured) ?? measured;
  return report(results, save?.(results) ?? (folder && saveRun(folder, results)));
}
