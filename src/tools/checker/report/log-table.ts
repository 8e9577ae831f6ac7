/** Prints the nodes' logs side by side, with the term of each entry, like Figures 7 and 8 of the Raft paper. */

import { alignColumns } from "../../cells.ts";
import type { Entry } from "../properties/events.ts";

export interface NodeSummary {
  readonly id: number;
  readonly role: string;
  readonly term: number;
  readonly applied: number;
  /** Starts at index 1. */
  readonly log: readonly Entry[];
}

const MAX_COLUMNS = 8;

interface Column {
  readonly first: number;
  last: number;
  readonly cells: readonly string[];
}

/** Adjacent indexes that look the same share a column. The `marked` index gets its own, in brackets. */
export function logTable(nodes: readonly NodeSummary[], marked: number | null): string[] {
  const all = columnsOf(nodes, marked);
  const at = all.findIndex(({ first }) => first === marked);
  const end = at < 0 ? all.length : Math.max(MAX_COLUMNS, at + 3);
  const shown = all.slice(0, end).slice(-MAX_COLUMNS);
  const omitted = (isAny: boolean) => (isAny ? [["...", ...nodes.map(() => "")]] : []);
  const columns = [
    ["node", ...nodes.map(({ id }) => `${id}`)],
    ["role", ...nodes.map(({ role }) => role)],
    ["term", ...nodes.map(({ term }) => `${term}`)],
    ["applied", ...nodes.map(({ applied }) => `${applied}`)],
    ...(all.length === 0 ? [] : [["| index", ...nodes.map(() => "|")]]),
    ...omitted(shown[0] !== all[0]),
    ...shown.map(({ first, last, cells }) => {
      const indexes = first === last ? `${first}` : `${first}-${last}`;
      return [first === marked ? `[${indexes}]` : indexes, ...cells];
    }),
    ...omitted(end < all.length),
  ];
  const rows = Array.from({ length: nodes.length + 1 }, (_, row) =>
    columns.map((cells) => cells[row] ?? ""),
  );
  return alignColumns(rows, "  ", () => true);
}

function columnsOf(nodes: readonly NodeSummary[], marked: number | null): Column[] {
  const columns: Column[] = [];
  for (let index = 1; nodes.some(({ log }) => log.length >= index); index++) {
    const cells = nodes.map(({ log }) => {
      const entry = log[index - 1];
      const cell = entry === undefined ? "-" : `t${entry.term}`;
      return index === marked ? `[${cell}]` : cell;
    });
    const previous = columns.at(-1);
    if (previous?.cells.join() === cells.join()) previous.last = index;
    else columns.push({ first: index, last: index, cells });
  }
  return columns;
}
