/**
 * The published tables, derived from the records of the rows. `bench` and `reference` accept a table's name in place of
 * its rows, as in `raft/deployments`.
 */

import { plainName } from "../../src/tools/benchmark/row.ts";
import {
  byName,
  linesOf,
  type Publication,
  type Records,
  type TableLine,
} from "../harness/record.ts";
import { WORKLOADS as channels } from "../suites/channels/workload.ts";
import { RECORDS as cores } from "../suites/cores/rows.ts";
import { RECORDS as elections } from "../suites/elections/rows.ts";
import { WORKLOADS as everyday } from "../suites/everyday/workload.ts";
import { WORKLOADS as parallel } from "../suites/parallel/workload.ts";
import { LOAD_RECORDS as load, RECORDS as raft } from "../suites/raft/rows.ts";
import { RECORDS as smallRaft } from "../suites/small-raft/rows.ts";
import { RECORDS as scale } from "../suites/small-raft/scale/rows.ts";
import { WORKLOADS as threading } from "../suites/threading/workload.ts";
import { WEIGHT_ROWS } from "../suites/weight/rows.ts";

/** The records of the suites that have published rows. */
export const RECORDS: Readonly<Record<string, Records>> = {
  raft,
  "small-raft": smallRaft,
  cores,
  channels,
  parallel,
  threading,
  everyday,
  weight: byName(WEIGHT_ROWS),
  elections,
  scale,
  load,
};

/** Returns the publication of `suite/row`; undefined if the row is not published. */
export function publicationOf(id: string): Publication | undefined {
  const [suite = "", ...row] = plainName({ name: id }).split("/");
  return RECORDS[suite]?.[row.join("/")]?.published;
}

/** True if the figures of a row depend only on the code, as the size of a bundle does. */
export function isExact(id: string): boolean {
  return WEIGHT_ROWS.some(({ name, unit }) => id === `weight/${name}` && unit === "bytes");
}

/** A line of a table or a chart: its label, its `suite/row`, and its two programs. */
export type Line = readonly [label: string, row: string, one: string, other: string];

/** Returns the lines of a table in their order, each with its `suite/row`. */
export function tableLines(
  suite: string,
  table: string,
): readonly (TableLine & { readonly id: string })[] {
  return linesOf(RECORDS[suite] ?? {}, table).map((line) => ({
    ...line,
    id: `${suite}/${line.row}`,
  }));
}

/** The rows that compare the two full Rafts, each with the heading of its deployment. */
export const MAIN_LINES: readonly (readonly [heading: string, ...Line])[] = tableLines(
  "raft",
  "deployments",
).flatMap(({ section, label = "", id }) =>
  section ? [[section.heading, label, id, ...section.pair] as const] : [],
);

function groupsOf(records: Records): Readonly<Record<string, readonly string[]>> {
  const tables = Object.values(records).flatMap(({ published }) =>
    Object.keys(published?.tables ?? {}),
  );
  return Object.fromEntries(
    tables.map((table) => [table, linesOf(records, table).map(({ row }) => row)]),
  );
}

/** The rows of each table, by suite. */
export const GROUPS: Readonly<Record<string, ReturnType<typeof groupsOf>>> = Object.fromEntries(
  Object.entries(RECORDS).map(([suite, records]) => [suite, groupsOf(records)]),
);

export function rowsOfGroup(suite: string, group: string): readonly string[] | undefined {
  return Object.entries(GROUPS[suite] ?? {}).find(([name]) => name === group)?.[1];
}

/** Returns the rows of `suite/group` as `suite/row`. Any other name stands for itself. */
export function rowsCalled(name: string): readonly string[] {
  const [suite = "", ...rest] = name.split("/");
  return rowsOfGroup(suite, rest.join("/"))?.map((row) => `${suite}/${row}`) ?? [name];
}

/** Returns the commands that measure these rows or whole suites again, one for each suite. */
export function commandsFor(ids: readonly string[]): readonly string[] {
  const paths = [...new Set(ids.map((name) => plainName({ name })))].map((id) => id.split("/"));
  return [...Map.groupBy(paths, ([suite = ""]) => suite)].map(([suite, found]) => {
    const rows = found.map((path) => path.slice(1).join("/"));
    const [group = rows.join()] =
      Object.entries(GROUPS[suite] ?? {}).find(
        ([, own]) => own.toSorted().join() === rows.toSorted().join(),
      ) ?? [];
    return `npm run bench -- ${suite}/${group}`.replace(/\/$/, "");
  });
}
