/**
 * The figures of a run as a section of the README: the paper's answer, and a table of goroutine-kit against others.
 *
 * Invariant: the table names every answer of its contests once, a loss in the same form as a win.
 */

import {
  coresInWords,
  idiomsInWords,
  languagesInWords,
  twinsInBrief,
} from "../../site/paper/answer.ts";
import type { AnsweredRow, AnsweredSuite, ResultSet } from "../../src/measure/results.ts";
import type { Subject } from "../../src/measure/suite.ts";
import { answerBetween } from "../../src/measure/text/answers.ts";
import { capitalized, figure, NO_WINNER, shortTitle } from "../../src/measure/text/words.ts";

const BEST = "the best library";

/** A line of the table: its title, its suite, our program, and the other one or BEST. */
type Contest = readonly [title: string, suite: string, ours: string, theirs: string];

const CONTESTS: readonly Contest[] = [
  ["Goroutine Raft against etcd's raft", "raft", "csp-event-loop", "etcd-raft"],
  ["Thread Raft against etcd's raft", "raft", "threads-event-loop", "etcd-raft"],
  ["Generators against Go", "channels", "ours-generator", "go-1"],
  ["`await` against Go", "channels", "ours-async", "go-1"],
  ["`await` against the best other library", "channels", "ours-async", BEST],
  ["Workers against `MessagePort`", "parallel", "ours-async", "message-port"],
  ["Workers against Go on two cores", "parallel", "ours-async", "go-free"],
  ["Weight against ts-chan", "weight", "goroutine-kit", "ts-chan"],
  ["Weight against piscina", "weight", "goroutine-kit", "piscina"],
];

const COLUMNS = { better: "better", ...NO_WINNER, worse: "worse" } as const;

/** Rows that repeat another, or that are too detailed for a first page. */
const LEFT_OUT = /^(commit-latency|require|throughput-\d+-nodes)$/;

const START = "<!-- Written by npm run reference -->";
const END = "<!-- End of the figures -->";

/** Returns the README with these results between its two markers. */
export function withHeadlines(readme: string, { suites, machine, versions }: ResultSet): string {
  const [before = "", rest = ""] = readme.replaceAll("\r\n", "\n").split(START);
  if (!rest.includes(END)) throw new Error(`the README lacks ${START} or ${END}`);
  const runtimes = ["Node", "Go", "Python", "free-threaded Python"].flatMap((name) =>
    versions[name] === undefined ? [] : `${name} ${versions[name]}`,
  );
  const sentences = [languagesInWords, idiomsInWords, twinsInBrief, coresInWords].map((inWords) =>
    inWords(suites),
  );
  const parts = [
    `From one run on ${machine.cores} cores, with ${runtimes.join(", ")}.`,
    sentences.flatMap((sentence) => (sentence === "" ? [] : `- ${sentence}`)).join("\n"),
    tableOf(suites),
  ];
  return `${before}${START}\n\n${parts.join("\n\n")}\n\n${rest.slice(rest.indexOf(END))}`;
}

interface Entry {
  readonly verdict: string;
  readonly text: string;
}

function tableOf(suites: readonly AnsweredSuite[]): string {
  const lines = CONTESTS.map((contest) => {
    const rows = suites.find(({ name }) => name === contest[1])?.rows ?? [];
    return { title: contest[0], entries: rows.flatMap((row) => entriesOf(row, contest)) };
  }).filter(({ entries }) => entries.length > 0);
  const columns = Object.entries(COLUMNS).filter(([verdict]) =>
    lines.some(({ entries }) => entries.some((entry) => entry.verdict === verdict)),
  );
  const cellsOf = (entries: readonly Entry[]): string[] =>
    columns.map(([verdict]) =>
      entries.flatMap((entry) => (entry.verdict === verdict ? entry.text : [])).join("; "),
    );
  return [
    ["", ...columns.map(([, name]) => capitalized(name))],
    ["---", ...columns.map(() => "---")],
    ...lines.map(({ title, entries }) => [title, ...cellsOf(entries)]),
  ]
    .map((cells) => `| ${cells.join(" | ")} |`)
    .join("\n");
}

function entriesOf(row: AnsweredRow, [, , ours, theirs]: Contest): readonly Entry[] {
  const rival =
    theirs === BEST ? bestLibrary(row, ours) : row.subjects.find(({ name }) => name === theirs);
  const answer = rival && answerBetween(row, ours, rival.name);
  if (!rival || answer?.ratio === undefined || LEFT_OUT.test(row.name)) return [];
  const { verdict, ratio } = answer;
  const factor = verdict in NO_WINNER ? [] : [`${figure(Math.max(ratio.mean, 1 / ratio.mean))} x`];
  const details = [...(theirs === BEST ? [shortTitle(rival)] : []), ...factor];
  const topic = row.title.replace(/^commits, /, "");
  return [{ verdict, text: details.length === 0 ? topic : `${topic} (${details.join(", ")})` }];
}

/** The best of the libraries that were compared with our program. */
function bestLibrary(row: AnsweredRow, ours: string): Subject | undefined {
  const sign = row.better === "lower" ? 1 : -1;
  return row.subjects
    .filter(({ side, name }) => side === "library" && answerBetween(row, ours, name))
    .sort((a, b) => sign * ((a.summary?.median ?? 0) - (b.summary?.median ?? 0)))[0];
}
