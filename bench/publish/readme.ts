/** The generated parts of the README. */

import type { ResultSet } from "../../src/tools/benchmark/results.ts";
import { LIBRARIES } from "../report/libraries.ts";
import type { Line } from "../report/published-rows.ts";
import { setupOf } from "../report/reference-run.ts";
import { answerOf, EXPLANATION, NODES, raftsCaption, raftsChart } from "./answer.ts";
import { pairTable, type Sections, withCommands } from "./tables.ts";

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
  return [`**${answerOf(results)}** ${EXPLANATION}`, chart, raftsCaption(results)].join("\n\n");
}

function figures(results: ResultSet): string {
  const lines = LIBRARIES.map(
    ({ rival, label, id, pair }): Line => [`${label}, against ${rival}`, id, ...pair],
  );
  const table = pairTable(results, lines, {
    one: "goroutine-kit",
    other: "The other library",
    hasRatio: false,
  });
  const setup = setupOf(
    results,
    lines.map(([, id]) => id),
  );
  const note = `Bold marks a lead of 20% or more. The figures are from ${setup}. The ratios vary with the version of Node, so repeat the table on your machine:`;
  return withCommands(`${table}\n\n${note}`, ["libraries"]);
}

export const README_SECTIONS: Sections = { nodes: nodesSideBySide, answer, figures };
