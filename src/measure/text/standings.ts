/**
 * A sentence about all answers between one program and its rivals.
 *
 * Invariants: every answer is named once, a loss in the same form as a win; only times and rates count as speed.
 */

import type { Answer, AnsweredRow, AnsweredSuite } from "../results.ts";
import type { Subject } from "../suite.ts";
import { answerBetween } from "./answers.ts";
import { figure, isSpeed, shortTitle } from "./words.ts";

export interface Contest {
  /** For example "Generators against Go". */
  readonly title: string;
  readonly suite: string;
  /** The names of our program, of which a row may have any. */
  readonly ours: readonly string[];
  /** The names of the other program, or "best library" for the best of each row. */
  readonly theirs: readonly string[] | "best library";
}

const GROUPS = [
  "Faster",
  "Slower",
  "Less memory",
  "More memory",
  "Better",
  "Worse",
  "No difference",
  "Undecided",
  "Not compared",
] as const;

/** Returns a sentence for each contest that has answers. */
export function standingsOf(
  contests: readonly Contest[],
  suites: readonly AnsweredSuite[],
): readonly string[] {
  return contests.flatMap((contest) => {
    const rows = suites.find(({ name }) => name === contest.suite)?.rows ?? [];
    const entries = rows.flatMap((row) => entriesOf(row, contest));
    const groups = GROUPS.flatMap((group) => {
      const texts = entries.filter((entry) => entry.group === group).map(({ text }) => text);
      return texts.length === 0 ? [] : [`${group}: ${texts.join("; ")}.`];
    });
    return groups.length === 0 ? [] : [`${contest.title}. ${groups.join(" ")}`];
  });
}

interface Entry {
  readonly group: (typeof GROUPS)[number];
  readonly text: string;
}

function entriesOf(row: AnsweredRow, { ours, theirs }: Contest): readonly Entry[] {
  const rivals =
    theirs === "best library"
      ? bestLibrary(row, ours)
      : row.subjects.filter(({ name }) => theirs.includes(name));
  return rivals.flatMap((rival) => {
    const named = theirs === "best library" ? [shortTitle(rival)] : [];
    const place = rivals.length > 1 && rival.substrate !== undefined ? [rival.substrate] : [];
    return ours
      .flatMap((name) => answerBetween(row, name, rival.name) ?? [])
      .map((answer) => ({
        group: groupOf(row, answer),
        text: `${row.title} (${[...named, ...place, sizeOf(row, answer)].join(", ")})`,
      }));
  });
}

/** The best of the libraries that were compared with one of ours. */
function bestLibrary(row: AnsweredRow, ours: readonly string[]): readonly Subject[] {
  const { subjects, better } = row;
  const sign = better === "lower" ? 1 : -1;
  return subjects
    .filter(
      ({ side, name }) => side === "library" && ours.some((own) => answerBetween(row, own, name)),
    )
    .sort((a, b) => sign * ((a.summary?.median ?? 0) - (b.summary?.median ?? 0)))
    .slice(0, 1);
}

function groupOf({ unit }: AnsweredRow, { verdict }: Answer): Entry["group"] {
  if (verdict === "same") return "No difference";
  if (verdict === "noisy") return "Undecided";
  if (verdict === "different work") return "Not compared";
  if (isSpeed(unit)) return verdict === "better" ? "Faster" : "Slower";
  if (unit === "B") return verdict === "better" ? "Less memory" : "More memory";
  return verdict === "better" ? "Better" : "Worse";
}

/** The factor of a difference, or the interval if none was found. */
function sizeOf({ unit }: AnsweredRow, { verdict, ratio }: Answer): string {
  if (ratio === undefined) return "different work";
  const { mean, low, high } = ratio;
  if (verdict === "better" || verdict === "worse") return `${figure(Math.max(mean, 1 / mean))} x`;
  return (unit === "B" ? [1 / high, 1 / low] : [low, high]).map(figure).join(" to ");
}
