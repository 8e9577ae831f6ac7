/** The programs of a workbench run, and which of them are shown side by side. */

import type { Clusters } from "../raft/ask.ts";
import type { Pair, Setting, SubjectPlan, Suite } from "../suite.ts";
import type { Axis } from "./parameters.ts";

export interface Lineup
  extends Pick<Suite, "name" | "title" | "prepare" | "versions" | "notices">,
    Pick<Clusters, "startOf" | "paceOf"> {
  readonly subjects: readonly SubjectPlan[];
  /** The pairs that share a line of the table. A label tells them apart, and is empty if there is only one. */
  readonly matches: readonly { readonly label: string; readonly pair: Pair }[];
  /** Further pairs, which are compared below the table. */
  readonly otherPairs: readonly Pair[];
  /** The column headings for the first and second program of each match. */
  readonly sides: readonly [string, string];
  /** The verdicts if the first is faster, and if it is slower. */
  readonly verdicts: readonly [string, string];
  /** The parameters that apply to these programs. */
  readonly axes: readonly Axis[];
  readonly hasFailover: boolean;
  /** The expected duration of `prepare`. */
  readonly buildMs: number;
  /** What a reader must know to interpret the two sides, or an empty string. */
  readonly caveat: string;
  /** Returns the `setting` of the suite in the results. */
  settingOf(first: Setting): string;
}

/** Returns the name under which the earlier version of a program is measured. */
export function baselineName(name: string): string {
  return `${name}-baseline`;
}

export function isBeforeAndAfter({ matches }: Lineup): boolean {
  return matches.some(({ pair }) => pair.baseline !== undefined);
}
