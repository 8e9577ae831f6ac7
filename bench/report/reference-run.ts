/** The published results, which `npm run reference` writes. */

import { join } from "node:path";
import { rowsOfSuite } from "../../src/tools/benchmark/report/comparisons.ts";
import { listed } from "../../src/tools/benchmark/report/words.ts";
import type { Origin, ResultSet, RowResult, Run } from "../../src/tools/benchmark/results.ts";
import { plainName } from "../../src/tools/benchmark/row.ts";
import { withCurrentNames, withSavedNames } from "../../src/tools/benchmark/saved-names.ts";
import { ROOT, readText } from "../../src/tools/root.ts";
import { rowsCalled } from "./published-rows.ts";

export const REFERENCE_RUN = "site/reference-run.json";

export function readReferenceRun(root: string = ROOT): ResultSet {
  return withCurrentNames(JSON.parse(readText(join(root, REFERENCE_RUN))));
}

/** Returns the last run that measured `suite/row`. The command of an update ends with its suites, groups and rows. */
export function originOf(results: ResultSet, id: string): Origin {
  const names = [id, plainName({ name: id }), id.replace(/\/.*/, "")];
  const update = results.updates?.findLast(({ command = "" }) =>
    command
      .replace(/.* /, "")
      .split(",")
      .flatMap(rowsCalled)
      .some((name) => names.includes(name)),
  );
  return update ?? results;
}

/** Says where these rows were measured: "goroutine-kit 0.14.0 on Node 26.10.0, with 2 cores of an Intel Xeon". */
export function setupOf(results: ResultSet, ids: readonly string[]): string {
  const { machine, versions } = results;
  const ours = new Set(
    ids.map((id) => originOf(results, id).version ?? `${versions["goroutine-kit"]}`),
  );
  const cpu = machine.cpu.replaceAll("(R)", "");
  return `goroutine-kit ${listed([...ours].sort())} on Node ${versions["Node"]}, with ${machine.cores} cores of an ${cpu}`;
}

/** Returns JSON with a line for each suite, row, program and comparison. Their samples stay on that line. */
export function recordsOnLines(results: ResultSet): string {
  const lists = ["suites", "rows", "subjects", "answers"];
  const write = (record: object, indent: string): string => {
    const fields = Object.entries(record)
      .filter(([, value]) => value !== undefined)
      .map(([key, value]) => {
        if (!lists.includes(key)) return `${JSON.stringify(key)}:${JSON.stringify(value)}`;
        const lines = (value as object[]).map((each) => `\n${indent}${write(each, `${indent}  `)}`);
        return `"${key}":[${lines.join()}]`;
      });
    return `{${fields.join()}}`;
  };
  return `${write(withSavedNames(results), "  ")}\n`;
}

/** Returns the rows of a suite from this run, or else from the published one, with a label that says so. */
export function ownOrPublished(
  run: Pick<Run, "suites">,
  suite: string,
): { readonly rows: readonly RowResult[]; readonly label: string } {
  const rows = rowsOfSuite(run.suites, suite);
  return rows.length > 0
    ? { rows, label: "" }
    : {
        rows: rowsOfSuite(readReferenceRun().suites, suite),
        label: "Published, not measured here: ",
      };
}
