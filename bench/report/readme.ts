/** The generated parts of the README and of the guide to the benchmarks. */

import { renderTable } from "../../src/tools/benchmark/report/table.ts";
import { tablesOf } from "../../src/tools/benchmark/report/tables.ts";
import type { ResultSet } from "../../src/tools/benchmark/results.ts";
import { ANSWER, EXPLANATION, NODES, raftsCaption, raftsChart } from "./answer.ts";
import { type Line, pairTable, type Sections } from "./tables.ts";
import { plainRunIn } from "./two-rafts.ts";

const TERMINAL_COLUMNS = 80;

/** Prints the table of a plain `npm run bench` as that command does. */
function benchOutput(results: ResultSet): string {
  const tables = tablesOf(plainRunIn(results)).map((table) => renderTable(table, TERMINAL_COLUMNS));
  return ["```text", ...tables, "```"].join("\n");
}

/** Markdown has no columns, so both listings go into one block. */
function nodesSideBySide(): string {
  const [left = [], right = []] = Object.values(NODES).map((source) => source.split("\n"));
  const width = 3 + Math.max(...left.map(({ length }) => length));
  const lines = right.map((line, i) => (left[i] ?? "").padEnd(width) + line);
  return ["```ts fragment", ...lines, "```"].join("\n");
}

function answer(results: ResultSet): string {
  const { title, name } = raftsChart(results);
  const chart = `![${title}](docs/charts/${name}.svg)`;
  return [`**${ANSWER}** ${EXPLANATION}`, chart, raftsCaption(results)].join("\n\n");
}

const LIBRARIES: readonly Line[] = [
  ["Round trip, against ts-chan", "channels/ping-pong", "ours-async", "ts-chan-unsafe"],
  ["`select`, against ts-chan", "channels/select-2", "ours-async", "ts-chan-unsafe"],
  ["Call under a concurrency limit, against p-limit", "everyday/limit", "ours", "p-limit"],
  ["Map of 4 items, against p-map", "everyday/map-small", "ours", "p-map"],
  [
    "1 MB transferred to a worker and back, against piscina",
    "everyday/echo-transfer",
    "ours-worker",
    "piscina-worker",
  ],
  [
    "Gzipped bundle with `select`, against ts-chan",
    "weight/bundle-select",
    "goroutine-kit",
    "ts-chan",
  ],
];

const README_SECTIONS: Sections = {
  nodes: nodesSideBySide,
  answer,
  figures: (results) =>
    pairTable(results, ["Benchmark", "goroutine-kit", "The other library"], LIBRARIES, "library"),
};

/** The generated parts of the pages that introduce the benchmark, by their paths. */
export const INTRODUCTIONS: Readonly<Record<string, Sections>> = {
  "README.md": README_SECTIONS,
  "docs/benchmarks.md": { rafts: benchOutput },
};
