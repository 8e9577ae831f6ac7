/** The rows that `--only` selects in a run of several suites, such as that of `npm start`. */

import type { SuitePlan } from "../../src/tools/benchmark/measure-suites.ts";
import type { Suite } from "../../src/tools/benchmark/suite.ts";
import { unknownChoice } from "../../src/tools/cli/command-line.ts";
import { type Selection, selectRows } from "../../src/tools/cli/compare/selection.ts";

/** Each name must start with its suite. Suites without a selected row are left out. */
export function selectPlan(suites: readonly Suite[], selection: Selection): readonly SuitePlan[] {
  const known = suites.map(({ name }) => name);
  const names = selection.only?.split(",") ?? known;
  const suiteOf = (name: string): string => name.replace(/\/.*/, "");
  const unknown = names.find((name) => !known.includes(suiteOf(name)));
  if (unknown !== undefined) throw unknownChoice("--only", suiteOf(unknown), known);
  return suites.flatMap((suite) => {
    const only = names.filter((name) => suiteOf(name) === suite.name).join();
    return only === "" ? [] : { suite, rows: selectRows(suite, { ...selection, only }) };
  });
}
