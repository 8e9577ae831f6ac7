/** The speed of the full Raft: goroutines against threads, and against etcd's raft and etcd's server. */

import type { Run } from "../../../src/measure/results.ts";
import { times } from "../../../src/measure/text/words.ts";
import { curveChart } from "../../charts/curve.ts";
import { type Block, charts, paragraph } from "../../document/document.ts";
import { caseOf, curveOf, decided, relation, speedsInWords, twinsInBrief } from "../answer.ts";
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

const ETCD: readonly Question[] = (
  [
    ["with 1 client", "raft/throughput-1-clients"],
    ["with 16 clients", "raft/commit-throughput-few"],
    ["with 256 clients", "raft/commit-throughput"],
    ["with 4,096 clients", "raft/throughput-4096-clients"],
    ["with commands of 128 bytes", "raft/commit-throughput-128-bytes"],
    ["with 128 bytes, plainly allocated", "raft/commit-throughput-128-bytes-plain"],
    ["with tuned collectors", "raft/commit-throughput-tuned-gc"],
    ["when both are tuned for 4,096", "raft/throughput-4096-clients-tuned-gc"],
  ] as const
).map(([label, row]) => [label, row, TWINS[0], "etcd-raft"]);

const STORE: readonly Question[] = [1, 16, 256].map((clients) => [
  `with ${clients} client${clients === 1 ? "" : "s"}`,
  `raft/commit-throughput-processes-${clients}`,
  "csp-processes",
  "etcd-server",
]);

export function fullRaftResults(run: Run, facts: Facts): readonly Block[] {
  return [
    ...section("Speed of the full Raft", ...twins(run, facts)),
    ...section("Against etcd", ...againstRaft(facts), ...memory(facts), ...againstServer(facts)),
  ];
}

function twins(run: Run, facts: Facts): readonly Block[] {
  const [clients, nodes] = [curveOf(run.suites, "clients"), curveOf(run.suites, "nodes")];
  const caption = "Throughput of goroutines relative to threads, by CPU time.";
  const rate = facts.amount("raft/commit-throughput", TWINS[0]);
  const byNodes = curveChart("raft-nodes", "The full Raft by nodes", "nodes", nodes);
  return [
    ...explained(
      [
        twinsInBrief(run),
        rate && `With 256 clients, batching brings its throughput to ${rate}.`,
        "Each message costs the goroutines a select, and the threads only a queue and a lock. The more commands share a message, the less that weighs.",
        garbageInWords(run),
      ],
      charts(caption, [curveChart("raft-clients", "The full Raft by clients", "clients", clients)]),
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
      charts(caption, [byNodes]),
    ),
    ...contest(facts, "A real cluster also waits for disks and a network.", {
      chart: "raft-conditions",
      title: "Goroutines against threads in the full Raft",
      caption: `By wall time. There are 256 clients, unless a line says otherwise.${facts.row("raft/throughput-256-clients-delayed") ? " A slow message takes 1 ms." : ""}`,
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
  return `The goroutines' lead with 4,096 clients depends on the garbage collector: if that has more memory, they run at ${relation(tuned)} threads. They probably leave less garbage, since they reuse their reply channels, while a Future serves once.`;
}

function againstRaft(facts: Facts): readonly Block[] {
  const introduction =
    `etcd's raft is a Raft library in Go; this is version ${facts.version("etcd's raft")}. It leaves batching and storage to its user, so the harness around it is ours. ` +
    "Like our Raft with goroutines, it runs three nodes in one process, with no disk or network, and it sends as many messages.";
  return [
    ...contest(facts, introduction, {
      chart: "raft-etcd",
      title: "Our Raft against etcd's raft",
      caption: `By CPU time. There are 256 clients and commands of 16 bytes, unless a line says otherwise.${facts.row("raft/commit-throughput-tuned-gc") ? " A tuned garbage collector has more memory." : ""}`,
      wins: "Ours is faster",
      loses: "etcd's is faster",
      questions: ETCD,
    }),
    ...allocation(facts),
  ];
}

/** The cost of a load that allocates each command by itself. */
function allocation(facts: Facts): readonly Block[] {
  const [ours = Number.NaN, theirs = Number.NaN] = [TWINS[0], "etcd-raft"].map((name) => {
    const [plain, pooled] = (["-plain", ""] as const).map(
      (kind) => facts.figure(`raft/commit-throughput-128-bytes${kind}`, name) ?? Number.NaN,
    );
    return (plain as number) / (pooled as number);
  });
  if (Number.isNaN(ours) || Number.isNaN(theirs)) return [];
  return [
    paragraph(
      "In both languages, the clients cut their commands from larger buffers. With a plain `new Uint8Array` or `make` for " +
        `each command of 128 bytes, ours runs at ${times(ours)} its usual speed, and etcd's at ${times(theirs)}.`,
    ),
  ];
}

function memory(facts: Facts): readonly Block[] {
  const [ours, theirs] = [TWINS[0], "etcd-raft"].map((name) =>
    facts.amount("raft/peak-memory", name),
  );
  if (ours === undefined || theirs === undefined) return [];
  return [
    paragraph(
      `With 256 clients, the memory of our process peaks at ${ours}, and that of etcd's raft at ${theirs}.`,
    ),
  ];
}

function againstServer(facts: Facts): readonly Block[] {
  const introduction =
    `Our key-value store and etcd's server, version ${facts.version("etcd")}, each run as three processes over TCP, with their logs on disk and their own client at the leader. ` +
    "etcd does more for a write, since it also keeps the history of every key.";
  return contest(facts, introduction, {
    chart: "raft-store",
    title: "Our store against etcd's server",
    caption: "Writes per second, by wall time.",
    wins: "Ours is faster",
    loses: "etcd is faster",
    questions: STORE,
  });
}
