/** The rows of the operations suite that come from the suite `everyday`. */

import type { Program } from "../../harness/program.ts";
import { sizeFor } from "../../harness/size.ts";
import type { ProgramSet } from "../everyday/program-set.ts";
import { WORKLOADS, type WorkloadName } from "../everyday/workload.ts";
import { type Row, summing } from "./row.ts";

/** Returns the rows of one of our programs. Its module is loaded at the first use, since an earlier commit may lack its imports. */
export function everydayRows(
  group: string,
  program: string,
  load: () => Promise<{ readonly programSet: ProgramSet }>,
): [string, Row][] {
  let programSet: ProgramSet | undefined;
  const names = (Object.keys(WORKLOADS) as WorkloadName[]).filter(
    (name) => WORKLOADS[name].programs[0] === program,
  );
  return names.map((name) => {
    const program: Program = async (size) =>
      ((programSet ??= (await load()).programSet)[name] as Program)(size);
    const { size } = WORKLOADS[name];
    const row = summing(program, sizeFor(size, "brief"), sizeFor(size, "quick"));
    return [`${group}/${name}`, { ...row, addsUpCores: true }];
  });
}
