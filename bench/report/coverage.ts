/** Says which releases, versions of Node and machines the published ranges cover. All of it is computed from the runs. */

import { capitalized, listed } from "../../src/tools/benchmark/report/words.ts";
import { type PublishedRun, startsOf } from "./published-runs.ts";
import { processorInWords } from "./reference-run.ts";

type Runs = readonly PublishedRun[];

/** Returns the distinct values, with numbers and versions in rising order. */
function distinct(values: readonly (string | number)[]): readonly string[] {
  return [...new Set(values.map(String))].sort(new Intl.Collator("en", { numeric: true }).compare);
}

/** For example "3 to 7", or "3". */
function spanOf(values: readonly (string | number)[]): string {
  const all = distinct(values);
  return all.toSpliced(1, Math.max(0, all.length - 2)).join(" to ");
}

const counted = (span: string, noun: string) => `${span} ${noun}${span === "1" ? "" : "s"}`;
const rowsIn = (runs: Runs) => distinct(runs.flatMap(({ figures }) => Object.keys(figures)));
const nodesOf = (runs: Runs) => distinct(runs.map(({ node }) => Number.parseInt(node, 10)));
const runsOf = (runs: Runs, id: string): Runs => runs.filter(({ figures }) => id in figures);

/** For example "3 to 7 runs of goroutine-kit 0.14.0 to 0.15.0 on Node 26 (some rows also on 20 and 24)". */
export function runsInWords(history: Runs, ids: readonly string[] = rowsIn(history)): string {
  const byRow = ids.map((id) => runsOf(history, id)).filter(({ length }) => length > 0);
  const nodes = nodesOf(byRow.flat());
  const rare = nodes.filter((node) => !byRow.every((runs) => nodesOf(runs).includes(node)));
  const common = nodes.filter((node) => !rare.includes(node));
  const more = rare.length > 0 ? ` (some rows also on ${listed(rare)})` : "";
  const where =
    common.length > 0 ? listed(common) + more : `${listed(nodes)}, depending on the row`;
  const counts = spanOf(byRow.map((runs) => startsOf(runs).length));
  const releases = spanOf(byRow.flat().map(({ release }) => release));
  return `${counted(counts, "run")} of goroutine-kit ${releases} on Node ${where}`;
}

/** For example "an AMD EPYC and an Intel Xeon". */
export function processorsOf(runs: Runs): string {
  return listed(distinct(runs.map(({ cpu }) => processorInWords(cpu))));
}

/** For example "Linux machines with two cores". */
export function machinesOf(runs: Runs): string {
  const platforms = listed(distinct(runs.map(({ platform }) => platform)).map(capitalized));
  return `${platforms} machines with ${spanOf(runs.map(({ cores }) => cores)).replace(/^2$/, "two")} cores`;
}

/** Returns Markdown, with an item for each group of rows that share their versions of Node and their processors. */
export function coverageOf(history: Runs): string {
  const keyOf = (id: string) => nodesOf(runsOf(history, id)) + processorsOf(runsOf(history, id));
  const all = rowsIn(history);
  const groups = distinct(all.map(keyOf)).map((key) => all.filter((id) => keyOf(id) === key));
  const latest = distinct(history.map(({ release }) => release)).at(-1);
  const recent = history.filter(({ release }) => release === latest);
  const itemOf = (ids: readonly string[]): string => {
    const suites = listed(distinct(ids.map((id) => `\`${id.split("/")[0]}\``)));
    const runs = ids.flatMap((id) => runsOf(history, id));
    const counts = spanOf(ids.map((id) => startsOf(runsOf(recent, id)).length));
    const isRecent = runs.every((run) => recent.includes(run));
    const share = isRecent ? "" : ` Each row has ${counted(counts, "run")} of ${latest}.`;
    return `- **${counted(`${ids.length}`, "row")}** of ${suites}: ${runsInWords(history, ids)}, with ${processorsOf(runs)}.${share}`;
  };
  const items = groups.sort((a, b) => b.length - a.length).map(itemOf);
  return `The runs come from ${machinesOf(history)}:\n\n${items.join("\n")}`;
}
