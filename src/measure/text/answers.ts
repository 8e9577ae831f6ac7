/** The answers to the questions of a measured row. */

import { type Ratio, ratioOf, type Verdict, verdictOf } from "../answer.ts";
import type { Answer, AnsweredRow, SummedSubject } from "../results.ts";
import { median } from "../statistics.ts";
import type { Pair, Row, Subject } from "../suite.ts";
import { differenceInWork } from "../work.ts";
import { answerInWords, differenceInWords, messagesInWords } from "./words.ts";

export function answeredRow(row: Row, pairs: readonly Pair[]): AnsweredRow {
  const answers = pairs.flatMap((pair) => answerOf(row, pair) ?? []);
  return { ...row, subjects: row.subjects.map(summed), answers };
}

const OPPOSITE: Readonly<Record<Verdict, Verdict>> = {
  better: "worse",
  worse: "better",
  same: "same",
  noisy: "noisy",
};

/** Returns the row's answer about two subjects as seen from the first, in whichever order it was asked. */
export function answerBetween(row: AnsweredRow, one: string, other: string): Answer | undefined {
  const asked = (first: string, second: string): Answer | undefined =>
    row.answers.find((answer) => answer.one === first && answer.other === second);
  const reverse = asked(other, one);
  if (reverse === undefined) return asked(one, other);
  const pair = { ...reverse, one, other };
  if (reverse.verdict === "different work") return answerOf(row, pair);
  // The limits of "same" are not symmetric, so a new verdict could contradict the one that was given.
  return answerOf(row, pair, () => OPPOSITE[reverse.verdict as Verdict]);
}

function summed(subject: Subject): SummedSubject {
  if (subject.outcome.kind !== "measured") return subject;
  const { samples } = subject.outcome;
  const summary = {
    median: median(samples),
    min: Math.min(...samples),
    max: Math.max(...samples),
  };
  return { ...subject, summary };
}

/** Returns the answer for a pair; undefined if one of the two has no figures, or too few for a ratio. */
function answerOf(
  row: Row,
  pair: Pair,
  judge: (ratio: Ratio) => Verdict = verdictOf,
): Answer | undefined {
  const [one, other] = [pair.one, pair.other].map((name) =>
    row.subjects.find((subject) => subject.name === name),
  );
  if (one?.outcome.kind !== "measured" || other?.outcome.kind !== "measured") return undefined;
  const difference = pair.isSameJob ? null : differenceInWork(one.outcome, other.outcome);
  if (difference !== null) {
    return { ...pair, verdict: "different work", words: differenceInWords(difference, other) };
  }
  const ratio = ratioOf(one.outcome.samples, other.outcome.samples, row.better);
  if (ratio === undefined) return undefined;
  const verdict = judge(ratio);
  const messages = pair.isSameJob ? messagesInWords(one.outcome, other.outcome) : "";
  return { ...pair, verdict, ratio, words: answerInWords(row, other, verdict, ratio) + messages };
}
