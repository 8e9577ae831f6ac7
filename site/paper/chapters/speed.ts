/** The section of the conclusion on speed: by language, by idiom, by load, and against etcd's raft. */

import { besideInWords } from "../../../src/measure/text/blocks.ts";
import { curveChart } from "../../charts/curve.ts";
import { type Line, ratiosChart } from "../../charts/ratios.ts";
import { type Block, charts, escaped, heading, paragraph } from "../../document/document.ts";
import {
  curveOf,
  decided,
  idiomsInWords,
  languagesInWords,
  relation,
  SMALL_RAFT,
  twinsInBrief,
} from "../answer.ts";
import type { Facts, RowId } from "../facts.ts";

const READING =
  "Right of the line at 1, the first is faster. A bar is the 95 % interval of the paired ratio.";

/** A line of a chart: its label, its row, and the two subjects. */
type Question = readonly [label: string, row: RowId, one: string, other: string];

const TWINS = ["csp-event-loop", "threads-event-loop"] as const;

const SMALL: readonly Question[] = [
  ["Go against Python", SMALL_RAFT, "go", "python"],
  ["goroutines: Go against TypeScript", SMALL_RAFT, "go", "csp"],
  ["TypeScript: goroutines against threads", SMALL_RAFT, "csp", "threads"],
  ["threads: TypeScript against Python", SMALL_RAFT, "threads", "python"],
];

const CONDITIONS: readonly Question[] = [
  ["commits in memory", "raft/commit-throughput", ...TWINS],
  ["commits with logs on disk", "raft/commit-throughput-disk", ...TWINS],
  [
    "commits on worker threads",
    "raft/commit-throughput-workers",
    "csp-worker-threads",
    "threads-worker-threads",
  ],
  ["commits, messages take 1 ms", "raft/throughput-256-clients-delayed", ...TWINS],
  ["one client, messages take 1 ms", "raft/throughput-1-clients-delayed", ...TWINS],
  ["median latency of one client", "raft/commit-latency", ...TWINS],
  ["failover, with the same timeouts", "raft/failover", ...TWINS],
];

const LOADS = [
  ["1 client", "raft/throughput-1-clients"],
  ["16 clients", "raft/commit-throughput-few"],
  ["256 clients", "raft/commit-throughput"],
  ["4,096 clients", "raft/throughput-4096-clients"],
] as const;

const ETCD: readonly Question[] = LOADS.flatMap(([load, row]): Question[] => [
  [`goroutines, ${load}`, row, TWINS[0], "etcd-raft"],
  [`threads, ${load}`, row, TWINS[1], "etcd-raft"],
]);

export function speed(facts: Facts): readonly Block[] {
  const { suites } = facts;
  const chartOf = (
    name: string,
    title: string,
    questions: readonly Question[],
  ): ReturnType<typeof ratiosChart> =>
    ratiosChart(
      name,
      title,
      questions.flatMap((question) => lineOf(facts, question)),
    );
  const etcd = chartOf("raft-etcd", "The full Rafts against etcd's raft", ETCD);
  const blocks = [
    ...measured(languagesInWords(suites), idiomsInWords(suites), runtimesInWords(facts)),
    ...charts(`Commits of 16 clients, by processor time. ${READING}`, [
      chartOf("small-raft", "The small Raft", SMALL),
    ]),
    ...measured(twinsInBrief(suites), latenciesInWords(facts)),
    ...charts(
      "Commits of goroutines relative to threads, by processor time. Above 1, goroutines are faster.",
      [
        curveChart(
          "raft-clients",
          "The full Raft by clients",
          "clients",
          curveOf(suites, "clients"),
        ),
        curveChart("raft-nodes", "The full Raft by nodes", "nodes", curveOf(suites, "nodes")),
      ],
    ),
    ...charts(`${READING} Commits in memory are by processor time, all else by wall time.`, [
      chartOf("raft-conditions", "Goroutines against threads in the full Raft", CONDITIONS),
    ]),
    ...charts(
      "Commits on one core, by processor time. etcd's raft sends other messages for the same job. Both runtimes have " +
        "the default settings of their garbage collectors; a higher GOGC makes etcd's raft faster.",
      [etcd],
    ),
  ];
  return blocks.length === 0 ? [] : [heading(3, "Speed"), ...blocks];
}

function measured(...sentences: readonly string[]): readonly Block[] {
  const text = sentences.filter(Boolean).join(" ");
  return text === "" ? [] : [paragraph(`${escaped(text)} (Measured.)`)];
}

function lineOf(facts: Facts, [label, row, one, other]: Question): Line[] {
  const ratio = facts.answer(row, one, other)?.ratio;
  const colour = one === "go" ? "language" : one.startsWith("csp") ? "go" : "threads";
  return ratio === undefined ? [] : [{ label, colour, ratio }];
}

function runtimesInWords({ suites }: Facts): string {
  const [go, python] = [
    decided(suites, SMALL_RAFT, "go", "csp"),
    decided(suites, SMALL_RAFT, "python", "threads"),
  ];
  if (go === undefined || python === undefined) return "";
  return `Within one idiom, Go is ${relation(go)} TypeScript, and Python is ${relation(python)} TypeScript.`;
}

function latenciesInWords(facts: Facts): string {
  const row = "raft/commit-latency";
  const [own, other] = TWINS.map((name) => {
    const subject = facts.row(row)?.subjects.find((each) => each.name === name);
    return subject?.summary && `${facts.amount(row, name)} (${besideInWords(subject)})`;
  });
  if (!own || !other || facts.answer(row, ...TWINS) === undefined) return "";
  return `A single client typically waits ${own} with goroutines, and ${other} with threads.`;
}
