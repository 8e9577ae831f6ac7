/** The reference run: the latest complete `npm run reference`, with all its samples. */

import { join } from "node:path";
import { caveatOf } from "../../src/tools/benchmark/raft/metrics.ts";
import type { ResultSet } from "../../src/tools/benchmark/results.ts";
import { withSavedNames } from "../../src/tools/benchmark/saved-names.ts";
import { ROOT, readText } from "../../src/tools/root.ts";
import { parseResults } from "./results-file.ts";

export const REFERENCE_RUN = "site/reference-run.json";

export function readReferenceRun(root: string = ROOT): ResultSet {
  return parseResults(readText(join(root, REFERENCE_RUN)), () => ({ caveatOf }));
}

/** For example "an Intel Xeon", without trademarks and the clock rate. */
export function processorInWords(cpu: string): string {
  return `an ${cpu.replaceAll(/\((R|TM)\)| (Processor|CPU)\b| @.*/g, "")}`;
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
