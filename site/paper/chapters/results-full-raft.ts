/** The speed of the full Raft: goroutines against threads. */

import type { Run } from "../../../src/measure/results.ts";
import { curveChart } from "../../charts/curve.ts";
import { type Block, charts } from "../../document/document.ts";
import { asFastAs, caseOf, curveOf, decided, listed, speedsInWords } from "../answer.ts";
import type { Facts } from "../facts.ts";
import { contest, explained, type Question, section } from "../sections.ts";

const TWINS = ["csp-event-loop", "threads-event-loop"] as const;

const CONDITIONS: readonly Question[] = [
  ["with logs on disk", "raft/commit-throughput-disk", ...TWINS],
  [
    "with each node on its own worker",
    "raft/commit-throughput-workers",
    "csp-worker-threads",
    "threads-worker-threads",
  ],
  ["with slow messages", "raft/throughput-256-clients-delayed", ...TWINS],
  ["with slow messages and one client", "raft/throughput-1-clients-delayed", ...TWINS],
  ["in a failover", "raft/failover", ...TWINS],
];

export function fullRaftResults(run: Run, facts: Facts): readonly Block[] {
  return section("Speed of the full Raft", ...twins(run, facts));
}

/** The absolute throughput of both full Rafts under their usual load; empty if the run did not compare them. */
export function ratesInWords(facts: Facts): string {
  const id = "raft/commit-throughput";
  if (facts.answer(id, ...TWINS)?.ratio === undefined) return "";
  const [goroutines, threads] = TWINS.map((name) => facts.amount(id, name));
  return `The full Rafts batch many commands into each message. With 256 clients, commit throughput is ${goroutines} for goroutines and ${threads} for threads.`;
}

const LOADS = [
  ["one client", "raft/throughput-1-clients"],
  ["16 clients", "raft/commit-throughput-few"],
  ["256 clients", "raft/commit-throughput"],
  ["4,096 clients", "raft/throughput-4096-clients"],
] as const;

function loadsInWords(facts: Facts): string {
  const rates = LOADS.flatMap(([load, id]) => {
    const [goroutines, threads] = TWINS.map((name) => facts.amount(id, name));
    return goroutines && threads ? `${goroutines} against ${threads} with ${load}` : [];
  });
  return rates.length === 0
    ? ""
    : `The throughput of goroutines against threads is ${listed(rates)}.`;
}

function twins(run: Run, facts: Facts): readonly Block[] {
  const [clients, nodes] = [curveOf(run.suites, "clients"), curveOf(run.suites, "nodes")];
  const caption = (axis: string): string =>
    `Throughput of goroutines relative to threads per second of CPU time, by ${axis}.`;
  const byNodes = curveChart("raft-nodes", "The full Raft by nodes", "nodes", nodes);
  return [
    ...explained(
      [
        "The leader batches the commands that are waiting, so more clients mean fewer messages per commit.",
        loadsInWords(facts),
        "Each message costs the goroutines a select, and the threads only a queue and a lock. Larger batches spread that overhead over more commands.",
        garbageInWords(run),
      ],
      charts(caption("number of clients"), [
        curveChart("raft-clients", "The full Raft by clients", "clients", clients),
      ]),
    ),
    ...explained(
      [
        byNodes &&
          `Under a load of 256 clients, ${speedsInWords(
            "goroutines",
            "run",
            "threads",
            nodes.map((point) => caseOf(point, "node")),
          )}`,
      ],
      charts(caption("cluster size"), [byNodes]),
    ),
    ...contest(facts, "A real cluster also waits for disks and a network.", {
      chart: "raft-conditions",
      title: "Goroutines against threads in the full Raft",
      caption: `By wall time. There are 256 clients, unless stated otherwise.${facts.row("raft/throughput-256-clients-delayed") ? " A slow message takes 1 ms." : ""}`,
      wins: "Goroutines are faster",
      loses: "Threads are faster",
      questions: CONDITIONS,
    }),
  ];
}

/** Explains a lead of the goroutines under the largest load, if more memory ends it. */
export function garbageInWords({ suites }: Pick<Run, "suites">): string | undefined {
  const usual = decided(suites, "raft/throughput-4096-clients", ...TWINS);
  const tuned = decided(suites, "raft/throughput-4096-clients-tuned-gc", ...TWINS);
  if (usual?.verdict !== "better" || tuned === undefined || tuned.verdict === "better")
    return undefined;
  return `The goroutines' lead with 4,096 clients depends on the garbage collector: given a larger heap, they are ${asFastAs(tuned)} threads. They probably leave less garbage, since they reuse their reply channels, while each Future is used only once.`;
}
