/** The section of the conclusion on speed: by language, by idiom, by load, and against etcd's raft. */

import type { Run } from "../../../src/measure/results.ts";
import { besideInWords } from "../../../src/measure/text/blocks.ts";
import { curveChart } from "../../charts/curve.ts";
import type { Chart } from "../../charts/draw.ts";
import { type Line, ratiosChart } from "../../charts/ratios.ts";
import { type Block, charts, escaped, heading, list, paragraph } from "../../document/document.ts";
import {
  curveOf,
  decided,
  idiomsInWords,
  languagesInWords,
  ratioIn,
  relation,
  rounded,
  SMALL_RAFT,
  TUNING,
  twinsInBrief,
} from "../answer.ts";
import type { Facts, RowId } from "../facts.ts";
import { idiomsChart, idiomsTable } from "../small-raft.ts";
import { figuresTable } from "./opening.ts";

const READING = "A dot is the ratio of the speeds, and its bar the 95 % interval.";

/** A line of a chart: its label, its row, and the two subjects. */
type Question = readonly [label: string, row: RowId, one: string, other: string];

const TWINS = ["csp-event-loop", "threads-event-loop"] as const;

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
  ["256 clients, 128 bytes", "raft/commit-throughput-128-bytes"],
  ["256 clients, tuned collectors", "raft/commit-throughput-tuned-gc"],
] as const;

const ETCD: readonly Question[] = LOADS.flatMap(([load, row]): Question[] => [
  [`${load}: goroutines`, row, TWINS[0], "etcd-raft"],
  [`${load}: threads`, row, TWINS[1], "etcd-raft"],
]);

export function speed(run: Run, facts: Facts): readonly Block[] {
  return [
    ...section("Speed of the small Raft", ofSmallRaft(run)),
    ...section("Speed of the full Raft", ofFullRaft(run, facts)),
  ];
}

function section(title: string, blocks: readonly Block[]): readonly Block[] {
  return blocks.length === 0 ? [] : [heading(3, title), ...blocks];
}

function ofSmallRaft(run: Run): readonly Block[] {
  return [
    ...measured(languagesInWords(run), idiomsInWords(run), runtimesInWords(run)),
    ...charts("Medians with 16 clients, by processor time.", [idiomsChart(run)]),
    ...stepsFromPythonToGo(run),
    ...figuresTable(
      "The median time that a single client waits for its commit.",
      idiomsTable(run, "small-raft/commit-latency"),
    ),
  ];
}

/** Each step changes one thing, and together they are Go's lead. */
const STEPS = [
  [
    "Language",
    "from Python to Go, still on threads of the operating system and with a lock",
    "go-os-threads",
    "python",
  ],
  [
    "Kind of thread",
    "from threads of the operating system to goroutines",
    "go-mutex",
    "go-os-threads",
  ],
  ["Idiom", "from the lock to channels", "go", "go-mutex"],
] as const;

function stepsFromPythonToGo({ suites }: Run): readonly Block[] {
  const steps = STEPS.flatMap(([what, how, one, other]) => {
    const ratio = ratioIn(suites, SMALL_RAFT, one, other);
    return ratio === undefined
      ? []
      : `**${what}: ${rounded(ratio.mean)} times the speed**, ${how}.`;
  });
  if (steps.length < STEPS.length) return [];
  const asyncio = decided(suites, SMALL_RAFT, "python-asyncio", "python-queue");
  const inPython =
    asyncio === undefined
      ? ""
      : ` Python can take the second step too: on asyncio, it is ${relation(asyncio)} on threads.`;
  return [
    paragraph(
      "Python's threads belong to the operating system, which has to switch between them for every message. Go " +
        "switches its goroutines by itself. So three steps lead from the program in Python to the one in Go:",
    ),
    list(...steps),
    paragraph(
      "For the first step, each goroutine is locked to a thread of its own. That has costs beyond those of the thread, " +
        `so the second factor is an upper bound, and the first a lower one.${inPython} (Measured.)`,
    ),
  ];
}

function ofFullRaft(run: Run, facts: Facts): readonly Block[] {
  const { suites } = run;
  const chartOf = (
    name: string,
    title: string,
    faster: string,
    questions: readonly Question[],
  ): Chart | undefined =>
    ratiosChart(
      name,
      title,
      faster,
      questions.flatMap((question) => lineOf(facts, question)),
    );
  const twins = twinsInBrief(run);
  return [
    ...measured(twins, twins && TUNING, latenciesInWords(facts)),
    ...charts("Commits of goroutines relative to threads, by processor time.", [
      curveChart("raft-clients", "The full Raft by clients", "clients", curveOf(suites, "clients")),
      curveChart("raft-nodes", "The full Raft by nodes", "nodes", curveOf(suites, "nodes")),
    ]),
    ...charts(`${READING} Commits in memory are by processor time, all else by wall time.`, [
      chartOf(
        "raft-conditions",
        "Goroutines against threads in the full Raft",
        "goroutines are faster",
        CONDITIONS,
      ),
    ]),
    ...charts(
      `${READING} All three Rafts send as many messages, and are measured by processor time. Commands have 16 ` +
        "bytes and the garbage collectors their default settings, unless a line says otherwise.",
      [
        chartOf(
          "raft-etcd",
          "The full Rafts against etcd's raft, which is in Go",
          "ours is faster",
          ETCD,
        ),
      ],
    ),
  ];
}

function measured(...sentences: readonly string[]): readonly Block[] {
  const text = sentences.filter(Boolean).join(" ");
  return text === "" ? [] : [paragraph(`${escaped(text)} (Measured.)`)];
}

function lineOf(facts: Facts, [label, row, one, other]: Question): Line[] {
  const ratio = facts.answer(row, one, other)?.ratio;
  const colour = one.startsWith("csp") ? "go" : "threads";
  return ratio === undefined ? [] : [{ label, colour, ratio }];
}

function runtimesInWords({ suites }: Run): string {
  const [go, python] = [
    decided(suites, SMALL_RAFT, "go", "csp"),
    decided(suites, SMALL_RAFT, "threads", "python"),
  ];
  if (go === undefined || python === undefined) return "";
  return `With channels, Go is ${relation(go)} TypeScript. With a lock, TypeScript is ${relation(python)} Python.`;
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
