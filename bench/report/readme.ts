/** The generated parts of the README and of the guide to the benchmarks. */

import { renderTable } from "../../src/tools/benchmark/report/table.ts";
import { tablesOf } from "../../src/tools/benchmark/report/tables.ts";
import type { ResultSet } from "../../src/tools/benchmark/results.ts";
import { ANSWER, EXPLANATION, NODES, raftsCaption, raftsChart } from "./answer.ts";
import { LIBRARIES } from "./libraries.ts";
import { type Line, pairTable, type Sections, withCommands } from "./tables.ts";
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

function figures(results: ResultSet): string {
  const lines = LIBRARIES.map(
    ([rival, , title, ...rest]): Line => [`${title}, against ${rival}`, ...rest],
  );
  const head = ["Benchmark", "goroutine-kit", "The other library"];
  return withCommands(pairTable(results, head, lines), ["libraries"]);
}

/** The generated parts of the pages that introduce the benchmark, by their paths. */
export const INTRODUCTIONS: Readonly<Record<string, Sections>> = {
  "README.md": { nodes: nodesSideBySide, answer, figures },
  "docs/benchmarks.md": { rafts: benchOutput },
};
