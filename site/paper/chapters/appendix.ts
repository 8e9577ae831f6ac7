/**
 * The appendix of a run's own report: goroutine-kit against Go and other libraries, outside a Raft, and a table of all
 * ratios. The published paper has none, since docs/benchmarks.md has its figures.
 */

import { capitalized } from "../../../src/measure/report/words.ts";
import { barsChart } from "../../charts/bars.ts";
import { distributionOf, distributionsChart } from "../../charts/distributions.ts";
import {
  type Block,
  charts,
  escaped,
  folded,
  heading,
  paragraph,
  table,
} from "../../document/document.ts";
import { LIBRARY_SUITES } from "../../report-folder.ts";
import type { Facts } from "../facts.ts";

export function appendix(facts: Facts): readonly Block[] {
  const drawn = facts.suites
    .filter(({ name }) => LIBRARY_SUITES.includes(name))
    .flatMap(({ name, rows }) =>
      rows
        .filter(({ answers }) => answers.length > 0)
        .map((row) => barsChart(`${name}-${row.name}`, capitalized(row.title), row)),
    );
  const libraries = charts("A time is that of one operation.", drawn);
  const blocks = [
    ...(libraries.length === 0 ? [] : [INTRODUCTION, ...libraries]),
    ...timers(facts),
    ...everything(facts),
  ];
  return blocks.length === 0 ? [] : [heading(2, "Appendix: the libraries"), ...blocks];
}

const INTRODUCTION = paragraph(
  "The programs in TypeScript are built on goroutine-kit. These charts compare its single operations with the other " +
    "languages and libraries that were measured. Its goroutines are async functions (“await”) or generators, which need no promises.",
);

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
        `late does it fire?${starved.length === 0 ? "" : ` With ${escaped(starved.join(", "))}, never: promise jobs run before timers, and these libraries never yield to the event loop.`}`,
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
  const head = ["Benchmark", "Program", "Ratio"];
  return [
    folded(
      "All ratios of the run",
      table("Each ratio has its 95 % interval in brackets.", "words", head, answers),
    ),
  ];
}
