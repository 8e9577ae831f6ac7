/** The first screen of the paper: the question, its answer, and the table behind that. */

import { type Block, escaped, table } from "../../document/document.ts";
import type { Material } from "../../material.ts";
import { idiomsInWords, twinsInBrief } from "../answer.ts";
import type { Facts } from "../facts.ts";
import { languagesOrPublished } from "../missing-language.ts";
import { PROSE } from "../phrasing.ts";
import { idiomsCaption, idiomsTable, lengthInWords } from "../small-raft.ts";
import { ratesInWords } from "./results-full-raft.ts";

const QUESTION =
  "How do Go and Python differ when they run a cluster? We wrote a small Raft in Go, Python and TypeScript, each time with " +
  "channels and with a lock. That separates the effect of the language from that of the idiom. We then wrote a full-size Raft in TypeScript, again in both idioms.";

export function opening(material: Material, facts: Facts): readonly Block[] {
  const { results } = material;
  const answers = [
    ...languagesOrPublished(results, PROSE),
    idiomsInWords(results, PROSE),
    twinsInBrief(results, "At full size", PROSE),
    ratesInWords(facts),
    lengthInWords(material),
  ];
  return [
    { kind: "answer", question: QUESTION, sentences: answers.filter(Boolean).map(escaped) },
    ...figuresTable(idiomsCaption(results), idiomsTable(results)),
  ];
}

/** No block if there are no lines. */
export function figuresTable(
  caption: string,
  [head, ...lines]: readonly (readonly string[])[],
): readonly Block[] {
  const cells = lines.map((line) => line.map(escaped));
  return head === undefined ? [] : [table(caption, "figures", head, cells)];
}
