/** The generated parts of the README. */

import { LIBRARIES } from "../report/libraries.ts";
import { type Line } from "../report/published-rows.ts";
import type { Published } from "../report/published-runs.ts";
import { ADVICE, ANSWER, NODES, RAFTS_CAPTION, raftsChart } from "./answer.ts";
import { pairTable, type Sections, withCommands } from "./tables.ts";

/** Markdown has no columns, so both listings go into one block. */
function nodesSideBySide(): string {
  const [left = [], right = []] = Object.values(NODES).map((source) => source.split("\n"));
  const width = 3 + Math.max(...left.map(({ length }) => length));
  const lines = right.map((line, i) => (left[i] ?? "").padEnd(width) + line);
  return ["```ts fragment", ...lines, "```"].join("\n");
}

function answer(results: Published): string {
  const { title, name } = raftsChart(results);
  const chart = `![${title}](docs/charts/${name}.svg)`;
  return [`**${ANSWER}** ${ADVICE}`, chart, RAFTS_CAPTION].join("\n\n");
}

function figures(results: Published): string {
  const lines = LIBRARIES.map(
    ({ rival, label, id, pair }): Line => [`${label}, against ${rival}`, id, ...pair],
  );
  const table = pairTable(results, lines, { one: "goroutine-kit", other: "The other" });
  const note =
    "Of the JavaScript libraries that we measured, csp-ts is the fastest at ping-pong, and medium at select. " +
    "A speed ratio above 1x means that we are faster, and bold marks a lead of 20% in every run. " +
    "Figures are geometric means, and brackets give the range of [repeated runs](docs/results.md#how-to-read-the-tables). The command below repeats the table on your machine.";
  return withCommands(`${table}\n\n${note}`, ["libraries"]);
}

export const README_SECTIONS: Sections = { nodes: nodesSideBySide, answer, figures };
