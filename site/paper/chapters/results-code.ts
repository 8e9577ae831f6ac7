/** The results that are counted in the code: its length and its complexity. */

import { complexityChart } from "../../charts/complexity.ts";
import { type Block, charts, table } from "../../document/document.ts";
import type { Material } from "../../material.ts";
import type { Facts } from "../facts.ts";
import { explained, section } from "../sections.ts";
import { smallRafts } from "../small-raft.ts";

export function codeResults(material: Material, facts: Facts): readonly Block[] {
  const { files, whole } = facts.codePairs();
  if (whole === undefined) return [];
  const rows = [
    ...smallRafts(material),
    { label: "Full Raft, goroutines", totals: whole.go },
    { label: "Full Raft, threads", totals: whole.threads },
  ];
  const owner = files.find(({ label }) => label.startsWith("owner"))?.go.cognitive ?? 0;
  return section(
    "Code length and complexity",
    ...explained(
      [
        "Unlike lines, tokens do not depend on formatting.",
        "Cognitive complexity counts branches, penalises nesting, and counts a whole select once. Cyclomatic complexity counts every case and function.",
        "Only a study with readers could show what is easier to understand.",
      ],
      [
        table(
          `Python with a queue is omitted, because it inherits most of its code. For the full Rafts, only the ${facts.ownPercent()}% of a node's lines that depend on the idiom are counted.`,
          "figures",
          ["", "Lines", "Tokens", "Cognitive", "Cyclomatic"],
          rows.map(({ label, totals: { lines, tokens, cognitive, cyclomatic } }) => [
            label,
            ...[lines.source, tokens, cognitive, cyclomatic].map((count) =>
              count.toLocaleString("en"),
            ),
          ]),
        ),
      ],
    ),
    ...explained(
      [
        `The idiom decides where the complexity is. With goroutines, ${owner} of ${whole.go.cognitive} points are in the owner of the state, whose select has a case for everything that can happen to a node.`,
        "With threads it is spread over the files, and no metric counts the difficult part: which condition each thread waits for, and who notifies it.",
      ],
      charts("The idiom-specific files of the two full Rafts.", [
        complexityChart(
          "complexity-cognitive",
          "Cognitive complexity",
          files,
          (of) => of.cognitive,
        ),
      ]),
    ),
  );
}
