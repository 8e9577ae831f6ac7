/** The speed of the full Raft: goroutines against threads. */

import type { Run } from "../../../src/measure/results.ts";
import { curveChart } from "../../charts/curve.ts";
import { type Block, charts } from "../../document/document.ts";
import { caseOf, curveOf, decided } from "../answer.ts";
import type { Facts, RowId } from "../facts.ts";
import { PROSE, relation, speedsInWords } from "../phrasing.ts";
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
  ["with network delay", "raft/throughput-256-clients-delayed", ...TWINS],
  ["with network delay and one client", "raft/throughput-1-clients-delayed", ...TWINS],
  ["in a failover", "raft/failover", ...TWINS],
];

export function fullRaftResults(run: Run, facts: Facts): readonly Block[] {
  return section("Speed of the full Raft", ...twins(run, facts));
}

/** The absolute throughput of both full Rafts under their usual load; empty if the run did not compare them. */
export function ratesInWords(facts: Facts): string {
  const id = "raft/commit-throughput";
  if (facts.answer(id, ...TWINS)?.ratio === undefined) return "";
  const [goroutines, threads] = TWINS.map((name) => rateOf(facts, id, name));
  return `The full Rafts batch many commands into each message. With 256 clients, the goroutine Raft commits ${goroutines} commands per second, and the thread-style Raft ${threads}.`;
}

/** Commits per second, rounded for prose. */
function rateOf(facts: Facts, id: RowId, name: string): string | undefined {
  return facts.figure(id, name)?.toLocaleString("en", { maximumSignificantDigits: 3 });
}

function loadsInWords(facts: Facts): string {
  const [alone, usual] = (["raft/throughput-1-clients", "raft/commit-throughput"] as const).map(
    (id) => rateOf(facts, id, TWINS[0]),
  );
  if (alone === undefined || usual === undefined) return "";
  return `That takes the goroutine Raft from ${alone} commits per second with one client to ${usual} with 256.`;
}

/** The idioms without the help of batching. */
function overheadInWords({ suites }: Run): string {
  const answer = decided(suites, "raft/throughput-1-clients", ...TWINS);
  if (answer === undefined) return "";
  return `A single client leaves nothing to batch, and there goroutines are ${relation(answer.ratio, PROSE)} threads.`;
}

function twins(run: Run, facts: Facts): readonly Block[] {
  const [clients, nodes] = [curveOf(run.suites, "clients"), curveOf(run.suites, "nodes")];
  const caption = (axis: string): string =>
    `Throughput of goroutines relative to threads per second of CPU time, by ${axis}.`;
  const ends = nodes
    .filter((_, i) => i === 0 || i === nodes.length - 1)
    .map((point) => caseOf(point, "node"));
  const byNodes = curveChart("raft-nodes", "The full Raft by nodes", "nodes", nodes);
  return [
    ...explained(
      [
        "The leader batches the commands that are waiting, so more clients mean fewer messages per commit.",
        loadsInWords(facts),
        overheadInWords(run),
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
          `A larger cluster sends each batch to more followers. Under a load of 256 clients, ${speedsInWords(["goroutines", "plural"], "threads", ends, PROSE)}`,
      ],
      charts(caption("cluster size"), [byNodes]),
    ),
    ...contest(facts, "A real cluster also waits for disks and a network.", {
      chart: "raft-conditions",
      title: "Goroutines against threads in the full Raft",
      caption: `By wall time. There are 256 clients, unless stated otherwise.${facts.row("raft/throughput-256-clients-delayed") ? " The network delay is 1 ms." : ""}`,
      wins: "Goroutines are faster",
      loses: "The thread-style Raft is faster",
      questions: CONDITIONS,
    }),
  ];
}

/** Explains a lead of the goroutines under the largest load, if more memory reduces it. */
export function garbageInWords({ suites }: Pick<Run, "suites">): string | undefined {
  const usual = decided(suites, "raft/throughput-4096-clients", ...TWINS);
  const tuned = decided(suites, "raft/throughput-4096-clients-tuned-gc", ...TWINS);
  if (usual?.verdict !== "better" || tuned === undefined) return undefined;
  if (tuned.verdict === "better" && tuned.ratio.high >= usual.ratio.low) return undefined;
  return `The goroutines' lead with 4,096 clients is at least partly due to garbage collection: given a larger heap, they are ${relation(tuned.ratio, PROSE)} threads. They probably leave less garbage, since they reuse their reply channels, while each Future is used only once.`;
}
