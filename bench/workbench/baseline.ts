/** Before-and-after comparisons: each program of a lineup against its own earlier version. */

import type { ResultSet } from "../../src/measure/results.ts";
import { NOISE } from "../../src/measure/statistics.ts";
import type { Pair, SubjectPlan } from "../../src/measure/suite.ts";
import { shortTitle } from "../../src/measure/text/words.ts";
import { baselineName, type Lineup } from "../../src/measure/workbench/lineup.ts";

/** Returns a lineup that matches each program with its baseline, which the caller has to supply. */
export function beforeAndAfter(
  lineup: Lineup,
  sides: Lineup["sides"],
  baseline: NonNullable<Pair["baseline"]>,
): Lineup {
  const matches = lineup.subjects.map((subject) => ({
    label: shortTitle(subject),
    // An edit may well change the number of messages.
    pair: {
      one: subject.name,
      other: baselineName(subject.name),
      isSameJob: true,
      isClose: true,
      baseline,
    } as const,
  }));
  return { ...lineup, matches, sides, caveat: "", verdicts: ["faster", "slower"] };
}

export function asBaseline<Subject extends SubjectPlan>(
  subject: Subject,
  version: string,
): Subject {
  return {
    ...subject,
    name: baselineName(subject.name),
    title: `${shortTitle(subject)} (${version})`,
  };
}

/** Returns a lineup in which the programs of both versions take turns within each round. */
export function interleaved(work: Lineup, base: Lineup, version: string): Lineup {
  return {
    ...beforeAndAfter(work, ["your code", version], "interleaved"),
    subjects: work.subjects.flatMap((subject) => [subject, asBaseline(subject, version)]),
    otherPairs: [],
    buildMs: work.buildMs + base.buildMs,
    async prepare(rows, signal) {
      await work.prepare(rows, signal);
      await base.prepare(rows, signal);
    },
    startOf(subject, flags, question) {
      const original = base.subjects.find(({ name }) => baselineName(name) === subject.name);
      return original === undefined
        ? work.startOf(subject, flags, question)
        : base.startOf(original, flags, question);
    },
  };
}

/** Records in the results what they were compared with, and by which rule. */
export function withBaseline(results: ResultSet, baseline: string): ResultSet {
  const rule = `Against a baseline, the interval is at 99%, and a winner needs all of it to be beyond a factor of ${NOISE}.`;
  return { ...results, baseline, rule: `${results.rule} ${rule}` };
}
