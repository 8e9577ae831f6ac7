/**
 * The part of a row's record that says where the row appears. Each suite has one record for each row, in its `rows.ts`
 * or `workload.ts`. The presets, the groups and the published tables are all derived from these records.
 */

import type { Cost } from "../../src/tools/benchmark/row.ts";

export interface RowRecord {
  /** Its share of `npm start`, if it is part of that run. */
  readonly start?: Cost;
  /** Set if `npm run reference` measures it. */
  readonly published?: Publication;
}

/** The records of a suite, by the names of their rows. */
export type Records = Readonly<Record<string, RowRecord & { readonly title?: string }>>;

export interface Publication {
  /** On two cores, two rounds run at once, so four take no longer than three, unless a round needs both cores. */
  readonly rounds: number;
  /** Its lines in the tables of results. A table's name also selects its rows, so it must not be the name of a row. */
  readonly tables?: Readonly<Record<string, TableLine>>;
  readonly readme?: ReadmeRow;
}

export type PairNames = readonly [one: string, other: string];

export interface TableLine {
  /** Its position. Lines without one follow in the order of their records. */
  readonly at?: number;
  /** Default: the row's title. */
  readonly label?: string;
  /** A program that the table leaves out. */
  readonly without?: string;
  /** In a table with sections: the heading and the programs of its section. */
  readonly section?: { readonly heading: string; readonly pair: PairNames };
}

/** A row of the README's comparison with other libraries, which the suite `libraries` measures. */
export interface ReadmeRow extends Pick<TableLine, "at"> {
  readonly label: string;
  /** The label in a narrow terminal. */
  readonly short: string;
  /** The task as it is named in a sentence. */
  readonly task: string;
  /** Our program. */
  readonly ours: string;
  /** The programs that get a line each, with their titles. */
  readonly rivals: Readonly<Record<string, string>>;
}

/** The cost of a row that needs no time of its own, because the processes of an earlier row measure it too. */
export const SHARED: Cost = { ms: 0, rounds: 0 };

/** Returns the lines of a table in their order, each with the name of its row. */
export function linesOf(
  records: Records,
  table: string,
): readonly (TableLine & { readonly row: string })[] {
  return inOrder(
    Object.entries(records).flatMap(([row, { published }]) => {
      const line = published?.tables?.[table];
      return line ? { ...line, row } : [];
    }),
  );
}

export function inOrder<Line extends Pick<TableLine, "at">>(lines: readonly Line[]): Line[] {
  const last = Number.MAX_SAFE_INTEGER;
  return lines.toSorted((a, b) => (a.at ?? last) - (b.at ?? last));
}

/** Returns the records of a list of rows. */
export function byName(rows: readonly (RowRecord & { readonly name: string })[]): Records {
  return Object.fromEntries(rows.map((row) => [row.name, row]));
}
