/** The rows of the operations suite that come from the suite `everyday`. */

import type { Program } from "../../harness/program.ts";
import { sizeFor } from "../../harness/size.ts";
import type { Peer } from "../everyday/programs.ts";
import { subjectsOf, WORKLOADS, type WorkloadName } from "../everyday/workload.ts";
import { type Row, summing } from "./row.ts";

/** Returns the rows of one of our subjects. Its peer is loaded at the first use, since an earlier commit may lack its imports. */
export function everydayRows(
  group: string,
  subject: string,
  load: () => Promise<{ readonly peer: Peer }>,
): [string, Row][] {
  let peer: Peer | undefined;
  const names = (Object.keys(WORKLOADS) as WorkloadName[]).filter(
    (name) => subjectsOf(name)[0] === subject,
  );
  return names.map((name) => {
    const program: Program = async (size) =>
      ((peer ??= (await load()).peer)[name] as Program)(size);
    return [`${group}/${name}`, summing(program, sizeFor(WORKLOADS[name].size, "brief"))];
  });
}
