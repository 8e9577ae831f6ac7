/** The appendix: goroutine-kit against Go and other libraries, outside a Raft, and a table of all answers. */

import type { AnsweredRow as Row } from "../../../src/measure/results.ts";
import { answerBetween } from "../../../src/measure/text/answers.ts";
import { capitalized, isSpeed, shortTitle } from "../../../src/measure/text/words.ts";
import { distributionOf, distributionsChart } from "../../charts/distributions.ts";
import type { Chart } from "../../charts/draw.ts";
import { type Line, ratiosChart } from "../../charts/ratios.ts";
import {
  type Block,
  charts,
  escaped,
  folded,
  heading,
  paragraph,
  table,
} from "../../document/document.ts";
import type { Facts } from "../facts.ts";

const LIBRARY_SUITES: readonly string[] = ["channels", "parallel", "threading", "weight"];

export function appendix(facts: Facts): readonly Block[] {
  const drawn = facts.suites
    .filter(({ name }) => LIBRARY_SUITES.includes(name))
    .flatMap(({ name, rows }) => rows.map((row) => chartOf(`${name}-${row.name}`, row)));
  const libraries = charts(
    "Right of the line at 1, goroutine-kit is faster or smaller. A bar is the 95 % interval of the paired ratio.",
    drawn,
  );
  const blocks = [
    ...(libraries.length === 0 ? [] : [INTRODUCTION, ...libraries]),
    ...timers(facts),
    ...everything(facts),
  ];
  return blocks.length === 0 ? [] : [heading(2, "Appendix: the libraries"), ...blocks];
}

const INTRODUCTION = paragraph(
  "The programs in TypeScript are built on goroutine-kit. These charts compare its single operations with Go, Python " +
    "and other libraries. Its goroutines are async functions (“await”) or generators, which need no promises. (Measured.)",
);

/** All answers of a row, as seen from goroutine-kit. */
function chartOf(name: string, row: Row): Chart | undefined {
  const subjectOf = (of: string): Row["subjects"][number] | undefined =>
    row.subjects.find((each) => each.name === of);
  const lines = row.answers.flatMap(({ one, other }): Line[] => {
    const [ours, theirs] = (subjectOf(one)?.side === "ours" ? [one, other] : [other, one]).map(
      subjectOf,
    );
    const ratio = ours && theirs && answerBetween(row, ours.name, theirs.name)?.ratio;
    if (!ours || !theirs || !ratio) return [];
    const rival = theirs.side === "library" ? theirs.title : shortTitle(theirs);
    const label = `${ours.title.replace(/^goroutine-kit, /, "")} / ${rival}`;
    return [{ label, colour: ours.idiom ?? "go", ratio }];
  });
  return ratiosChart(
    name,
    `${capitalized(row.title)}${isSpeed(row.unit) ? "" : " (times smaller)"}`,
    lines,
  );
}

/** The latency of timers while goroutines are busy. */
function timers(facts: Facts): readonly Block[] {
  const row = facts.row("channels/timer-latency");
  const chart = row && distributionsChart("channels-timer-latency", row);
  if (row === undefined || chart === undefined) return [];
  const starved = row.subjects
    .filter((subject) => subject.side === "library" && isStarved(distributionOf(subject)))
    .map(({ title }) => title);
  return [
    heading(
      3,
      starved.length === 0
        ? "Timers fire while goroutines are busy"
        : `Timers fire while goroutines are busy; with ${starved.length} other libraries they do not`,
    ),
    paragraph(
      "Two goroutines send each other values without pause while a timer of one millisecond is set again and again: how " +
        `late does it fire?${starved.length === 0 ? "" : ` With ${escaped(starved.join(", "))}, never: promise jobs run before timers, and these libraries never yield to the event loop.`} (Measured.)`,
    ),
    ...charts(
      "Thin line: 90 % of all timers. Thick line: the middle half. Dot: the median. Tick: the 99th percentile.",
      [chart],
    ),
  ];
}

/** True if there was a single wait that lasted for the whole measurement. */
function isStarved(distribution: ReturnType<typeof distributionOf>): boolean {
  const [least, most] = [distribution[0]?.value ?? 0, distribution.at(-1)?.value ?? 0];
  return most > 100 && least > most * 0.9;
}

function everything(facts: Facts): readonly Block[] {
  const answers = facts.suites.flatMap(({ name: suite, rows }) =>
    rows.flatMap(({ title, subjects, answers: own }) =>
      own.map(({ one, words }) => {
        const program = subjects.find(({ name }) => name === one)?.title ?? one;
        return [`${suite}: ${title}`, program, words].map(escaped);
      }),
    ),
  );
  if (answers.length === 0) return [];
  const head = ["Benchmark", "Program", "Answer"];
  return [
    folded(
      "All answers of the run",
      table("Each ratio has its 95 % interval in brackets.", "words", head, answers),
    ),
  ];
}
