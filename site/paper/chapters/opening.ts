/** The first screen of the paper: the question, its answer, and the table behind that. */

import { type Block, escaped, table } from "../../document/document.ts";
import type { Material } from "../../material.ts";
import { coresInWords, idiomsInWords, languagesInWords, twinsInBrief } from "../answer.ts";
import { IDIOMS_CAPTION, idiomsTable, smallRafts } from "../small-raft.ts";

const QUESTION =
  "How do Go and Python differ when they run a cluster? We wrote one Raft in Go, Python and TypeScript, each time with " +
  "channels and with a lock. That separates the effect of the language from that of the idiom.";

/** Programs count as about equally long within this factor. */
const EQUALLY_LONG = 1.3;

export function opening(material: Material): readonly Block[] {
  const { results } = material;
  const answers = [
    languagesInWords(results),
    idiomsInWords(results) || twinsInBrief(results),
    coresInWords(results),
    lengthInWords(material),
  ];
  return [
    { kind: "answer", question: QUESTION, sentences: answers.filter(Boolean).map(escaped) },
    ...figuresTable(IDIOMS_CAPTION, idiomsTable(results)),
  ];
}

/** No block if there are no lines. */
export function figuresTable(
  caption: string,
  [head, ...lines]: readonly (readonly string[])[],
): readonly Block[] {
  return head === undefined
    ? []
    : [
        table(
          caption,
          "figures",
          head,
          lines.map((cells) => cells.map(escaped)),
        ),
      ];
}

export function lengthInWords(material: Material): string {
  const lines = smallRafts(material).map(({ totals }) => totals.lines.source);
  if (lines.length === 0) return "";
  const [least, most] = [Math.min(...lines), Math.max(...lines)];
  const verdict = most <= EQUALLY_LONG * least ? "are about equally long" : "differ in length";
  return `The programs ${verdict}: ${least} to ${most} lines of code.`;
}
