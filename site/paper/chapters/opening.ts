/** The first screen of the paper: the question, its answer, and the table behind that. */

import { type Block, escaped, table } from "../../document/document.ts";
import type { Material } from "../../material.ts";
import { coresInWords, idiomsInWords, languagesInWords, twinsInBrief } from "../answer.ts";
import { smallRafts, TWO_BY_TWO, twoByTwo } from "../two-by-two.ts";

const QUESTION =
  "How do Go and Python differ when they run a cluster? One Raft is written in both, and in TypeScript in both of " +
  "their styles, which tells the idiom from the language.";

/** Programs count as about equally long within this factor. */
const EQUALLY_LONG = 1.3;

export function opening(material: Material): readonly Block[] {
  const { suites } = material.results;
  const answers = [
    languagesInWords(suites),
    idiomsInWords(suites) || twinsInBrief(suites),
    coresInWords(suites),
    lengthInWords(material),
  ];
  const [head = [], ...lines] = twoByTwo(material);
  return [
    { kind: "answer", question: QUESTION, sentences: answers.filter(Boolean).map(escaped) },
    table(
      TWO_BY_TWO,
      "figures",
      head,
      lines.map((cells) => cells.map(escaped)),
    ),
  ];
}

export function lengthInWords(material: Material): string {
  const lines = smallRafts(material).map((totals) => totals.lines.source);
  if (lines.length === 0) return "";
  const [least, most] = [Math.min(...lines), Math.max(...lines)];
  const verdict = most <= EQUALLY_LONG * least ? "are about equally long" : "differ in length";
  return `The four programs ${verdict}: ${least} to ${most} lines of code.`;
}
