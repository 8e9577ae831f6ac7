/**
 * The benchmark claims of the paper, each with a chart and the answer as its title.
 *
 * Invariant: only questions that the run has decided become claims.
 */

import type { Answer } from "../../src/cli/compare/rounds/result-set.ts";
import { rangesChart } from "../charts/ranges.ts";
import { type Block, charts, escaped, heading, paragraph } from "../document/document.ts";
import type { Facts, RowId } from "./facts.ts";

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

/** The decided questions as claims, in the given order. */
export function claims(questions: readonly Question[], facts: Facts): readonly Block[] {
  return questions.flatMap((question) => claim(question, facts));
}

function claim(question: Question, facts: Facts): readonly Block[] {
  const { row, one, other, topic, oneTitle, otherTitle, because } = question;
  const answer = facts.answer(row, one, other);
  const of = facts.row(row);
  if (answer === undefined || of === undefined || !isDecided(answer)) return [];
  const titles = { [one]: oneTitle, [other]: otherTitle };
  const figures = [answer.one, answer.other].map(
    (name) => `${titles[name]} ${facts.amount(row, name)}`,
  );
  const explained = because !== undefined && facts.beats(row, one, other) ? ` ${because}` : "";
  const uncompared = of.answers
    .filter(({ verdict }) => verdict === "different work")
    .map(({ one: name, words }) => {
      const title = of.subjects.find((subject) => subject.name === name)?.title ?? name;
      return ` ${escaped(capitalized(`${title.replace(/,.*/, "")} did different work and is ${words}.`))}`;
    });
  return [
    heading(3, `${topic}: ${finding(answer, titles)}`),
    paragraph(
      `Medians: ${figures.join(", ")}. ${escaped(intervalOf(answer))} (Measured.)${explained}${uncompared.join("")}`,
    ),
    ...charts(
      `${capitalized(of.operation)}. A line goes from the best to the worst round, with a dot at the median.`,
      [rangesChart(row.replace("/", "-"), of)],
    ),
  ];
}

/** Names the faster one first: "Go 1.4 times as fast as generators". */
function finding(
  { one, other, verdict, words }: Answer,
  titles: Readonly<Record<string, string>>,
): string {
  const [first, second] = [titles[one] ?? one, titles[other] ?? other];
  if (verdict === "same") return `no difference between ${first} and ${second}`;
  const [, times, relation] = /^([\d.,]+) x (as \w+ as|the \w+ of)/.exec(words) ?? [];
  return relation === "as slow as"
    ? `${second} ${times} times as fast as ${first}`
    : `${first} ${times} times ${relation} ${second}`;
}

function isDecided({ verdict }: Answer): boolean {
  return verdict === "better" || verdict === "worse" || verdict === "same";
}

function intervalOf({ words }: Answer): string {
  const [, low = "", high = ""] = /\(([\d.,]+) to ([\d.,]+)\)$/.exec(words) ?? [];
  return `95 % interval of the ratio: ${low} to ${high}.`;
}

function capitalized(text: string): string {
  return `${text.charAt(0).toUpperCase()}${text.slice(1)}`;
}
