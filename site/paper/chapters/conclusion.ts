/**
 * The conclusion: code length, code complexity and speed of the two idioms, with a chart for each claim. The summary
 * is that of the terminal, and all answers are in one folded table.
 */

import type { AnsweredRow as Row } from "../../../src/measure/results.ts";
import type { Totals } from "../../../src/metrics/measure.ts";
import { complexityChart } from "../../charts/complexity.ts";
import { distributionOf, distributionsChart } from "../../charts/distributions.ts";
import { scalingChart } from "../../charts/scaling.ts";
import {
  type Block,
  charts,
  escaped,
  folded,
  heading,
  list,
  paragraph,
  table,
} from "../../document/document.ts";
import { claims, type Question } from "../claims.ts";
import { comparedCode, type Facts } from "../facts.ts";

/** `notices` are warnings about the run, shown before its figures. */
export function conclusion(
  facts: Facts,
  headlines: readonly string[],
  notices: readonly Block[],
): readonly Block[] {
  return [
    heading(2, "Conclusion"),
    ...notices,
    ...codeLength(facts),
    ...codeComplexity(facts),
    ...summary(headlines),
    ...claims(QUESTIONS, facts),
    ...timers(facts),
    ...everything(facts),
  ];
}

function summary(headlines: readonly string[]): readonly Block[] {
  if (headlines.length === 0) return [];
  return [
    heading(3, "Speed and memory: wins, ties and losses"),
    paragraph(
      "A win or a loss has its factor in brackets, any other answer the 95 % interval of its ratio. (Measured.)",
    ),
    list(...headlines.map((line) => escaped(line).replace(/^.*?\.(?= )/, "**$&**"))),
  ];
}

function twins(row: string, topic: string, substrate = "event-loop"): Question {
  const [one, other] = [`csp-${substrate}`, `threads-${substrate}`];
  return { row: `raft/${row}`, one, other, topic, oneTitle: "goroutines", otherTitle: "threads" };
}

const QUESTIONS: readonly Question[] = [
  twins("commit-throughput", "Commits in memory"),
  twins("commit-throughput-few", "Commits with few clients"),
  twins("commit-throughput-disk", "Commits on disk"),
  twins("commit-throughput-workers", "Commits on worker threads", "worker-threads"),
  twins("commit-latency", "A single client"),
  twins("failover", "Failover"),
  {
    row: "channels/ping-pong",
    one: "ours-generator",
    other: "go-1",
    topic: "Ping-pong over two channels",
    oneTitle: "goroutine-kit’s generators",
    otherTitle: "Go on one core",
    because:
      "The scheduler resumes a generator directly, without a promise. An async function resumes through the engine’s promise jobs, which costs more.",
  },
  {
    row: "channels/stream-128",
    one: "ours-generator",
    other: "go-1",
    topic: "A stream through a buffer",
    oneTitle: "goroutine-kit’s generators",
    otherTitle: "Go on one core",
  },
  {
    row: "channels/select-2",
    one: "ours-generator",
    other: "go-1",
    topic: "A select over two channels",
    oneTitle: "goroutine-kit’s generators",
    otherTitle: "Go on one core",
    because:
      "Go has to lock both channels first, since another core may be using them; on an event loop nothing else can run in the meantime.",
  },
  {
    row: "threading/queue",
    one: "ours-thread",
    other: "ours-async",
    topic: "A value through a queue or a channel",
    oneTitle: "the thread’s `Queue`",
    otherTitle: "the goroutine’s channel",
  },
  {
    row: "threading/start",
    one: "ours-thread",
    other: "python",
    topic: "Starting and joining a thread",
    oneTitle: "goroutine-kit’s",
    otherTitle: "Python’s",
    because:
      "Python starts a thread of the operating system; goroutine-kit schedules its threads on the event loop.",
  },
];

function codeLength(facts: Facts): readonly Block[] {
  const { files, whole } = facts.codePairs();
  if (whole === undefined) return [];
  return [
    heading(3, "Code length"),
    ...[
      ...comparedCode(facts, "lines", "lines of code"),
      ...comparedCode(facts, "tokens", "tokens"),
    ].map((sentence) => paragraph(`${sentence} (Counted.)`)),
    ...charts("Tokens in each file of a node; rules, storage and network are shared.", [
      complexityChart("complexity-tokens", "Tokens", files, (of) => of.tokens),
    ]),
  ];
}

function codeComplexity(facts: Facts): readonly Block[] {
  const { files, whole } = facts.codePairs();
  const examples = facts.allExamples();
  if (whole === undefined) return [];
  return [
    heading(3, "Code complexity"),
    ...comparedCode(facts, "cognitive", "points of cognitive complexity").map((sentence) =>
      paragraph(`${sentence} (Counted.)`),
    ),
    paragraph(
      "Cognitive complexity counts a whole `switch` once, which favours one large `select`. Cyclomatic complexity " +
        `counts every case and every function. ${comparedCode(facts, "cyclomatic", "points of it").join(" ")} (Counted.)`,
    ),
    ...charts(
      "Cognitive complexity of each file, by SonarSource’s rules: each branch counts, and nested branches count more.",
      [
        complexityChart(
          "complexity-cognitive",
          "Cognitive complexity",
          files,
          (of) => of.cognitive,
        ),
      ],
    ),
    paragraph(
      "The metrics do not show where the complexity is. With goroutines it is in one place: the `select` in " +
        "`csp/state.ts` has a case for everything that can happen to a node. With threads each file is short, and the " +
        "difficult part is how they work together: which condition each thread waits for, who notifies it, and that every " +
        "thread checks again after it wakes. (Read in the code.)",
    ),
    folded(
      "All code metrics",
      codeTable("A node’s concurrency in both idioms.", [
        { label: "goroutines", totals: whole.go },
        { label: "threads", totals: whole.threads },
      ]),
      ...(examples === undefined
        ? []
        : [codeTable("All examples together, by program.", examples.rows)]),
    ),
  ];
}

function codeTable(
  caption: string,
  rows: readonly { readonly label: string; readonly totals: Totals }[],
): Block {
  return table(
    caption,
    "figures",
    ["", "lines", "tokens", "functions", "cyclomatic", "cognitive", "nesting"],
    rows.map(({ label, totals }) => {
      const { lines, tokens, functions, cyclomatic, cognitive, nesting } = totals;
      const figures = [lines.source, tokens, functions, cyclomatic, cognitive, nesting];
      return [label, ...figures.map((figure) => figure.toLocaleString("en"))];
    }),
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

/** All answers of the run, and charts over the number of nodes, clients or workers. */
function everything(facts: Facts): readonly Block[] {
  const rows = facts.rows();
  const answers = rows.flatMap(({ title, subjects, answers: own }) =>
    own.map(({ one, words }) => {
      const subject = subjects.find(({ name }) => name === one);
      return [escaped(title), escaped(subject?.title ?? one), escaped(words)];
    }),
  );
  const series = new Map<string, Row[]>();
  for (const row of rows)
    if (row.scale !== undefined)
      series.set(row.scale.series, [...(series.get(row.scale.series) ?? []), row]);
  const drawn = [...series.values()].map((of) => scalingChart(`scale-${of[0]?.name}`, of));
  if (answers.length === 0 && drawn.every((chart) => chart === undefined)) return [];
  return [
    folded(
      "All answers of the run",
      table(
        "Each ratio has its 95 % interval in brackets.",
        "words",
        ["Benchmark", "Program", "Answer"],
        answers,
      ),
      ...charts("Lines are medians, bands range from the best to the worst round.", drawn),
    ),
  ];
}
