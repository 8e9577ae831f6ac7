/**
 * The benchmark claims of the paper, each with a chart and the answer as its title.
 *
 * Invariant: a question with a ratio gets its chart whether it was won, lost or left undecided.
 */

import type { Ratio } from "../../src/measure/answer.ts";
import type { Answer } from "../../src/measure/results.ts";
import { capitalized } from "../../src/measure/text/blocks.ts";
import { figure } from "../../src/measure/text/words.ts";
import { rangesChart } from "../charts/ranges.ts";
import { type Block, charts, heading, paragraph } from "../document/document.ts";
import type { Facts, RowId } from "./facts.ts";

/** A question about a time or a rate. */
export interface Question {
  readonly row: RowId;
  readonly one: string;
  readonly other: string;
  /** The beginning of the title, for example "Commits of a cluster". */
  readonly topic: string;
  readonly oneTitle: string;
  readonly otherTitle: string;
  /** An explanation, shown if the first is better. */
  readonly because?: string;
}

/** The answered questions as claims, in the given order. */
export function claims(questions: readonly Question[], facts: Facts): readonly Block[] {
  return questions.flatMap((question) => claim(question, facts));
}

function claim(question: Question, facts: Facts): readonly Block[] {
  const { row, one, other, topic, oneTitle, otherTitle, because } = question;
  const answer = facts.answer(row, one, other);
  const of = facts.row(row);
  if (answer?.ratio === undefined || of === undefined) return [];
  const medians = `${oneTitle} ${facts.amount(row, one)}, ${otherTitle} ${facts.amount(row, other)}`;
  const { low, high } = answer.ratio;
  const interval = (answer.verdict === "worse" ? [1 / high, 1 / low] : [low, high])
    .map(figure)
    .join(" to ");
  const explained = because !== undefined && answer.verdict === "better" ? ` ${because}` : "";
  return [
    heading(3, `${topic}: ${finding(question, answer.verdict, answer.ratio)}`),
    paragraph(
      `Medians: ${medians}. 95 % interval of the ratio: ${interval}. (Measured.)${explained}`,
    ),
    ...charts(
      `${capitalized(of.operation)}. A line goes from the best to the worst round, with a dot at the median.`,
      [rangesChart(row.replace("/", "-"), of)],
    ),
  ];
}

/** Names the faster one first: "Go 1.4 times as fast as generators". */
function finding(
  { oneTitle, otherTitle }: Question,
  verdict: Answer["verdict"],
  { mean }: Ratio,
): string {
  if (verdict === "better") return `${oneTitle} ${figure(mean)} times as fast as ${otherTitle}`;
  if (verdict === "worse") return `${otherTitle} ${figure(1 / mean)} times as fast as ${oneTitle}`;
  return `${verdict === "same" ? "no difference" : "undecided"} between ${oneTitle} and ${otherTitle}`;
}
