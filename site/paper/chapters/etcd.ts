/** The full Raft against etcd's library and server, for docs/benchmarks.md and the appendix of a local report. */

import { times } from "../../../src/measure/report/words.ts";
import { type Block, paragraph } from "../../document/document.ts";
import type { RunFacts } from "../facts.ts";
import { contest, type Question, section } from "../sections.ts";

const OURS = "csp-event-loop";

const ETCD: readonly Question[] = (
  [
    ["with 1 client", "raft/throughput-1-clients"],
    ["with 16 clients", "raft/commit-throughput-few"],
    ["with 256 clients", "raft/commit-throughput"],
    ["with 4,096 clients", "raft/throughput-4096-clients"],
    ["with commands of 128 bytes", "raft/commit-throughput-128-bytes"],
    ["with separately allocated commands", "raft/commit-throughput-128-bytes-plain"],
    ["with tuned GCs at 256 clients", "raft/commit-throughput-tuned-gc"],
    ["with tuned GCs at 4,096 clients", "raft/throughput-4096-clients-tuned-gc"],
  ] as const
).map(([label, row]) => [label, row, OURS, "etcd-raft"]);

const STORE: readonly Question[] = [1, 16, 256].map((clients) => [
  `with ${clients} client${clients === 1 ? "" : "s"}`,
  `raft/commit-throughput-processes-${clients}`,
  "csp-processes",
  "etcd-server",
]);

export function againstEtcd(facts: RunFacts): readonly Block[] {
  return section("Against etcd", ...againstRaft(facts), ...memory(facts), ...againstServer(facts));
}

function againstRaft(facts: RunFacts): readonly Block[] {
  const introduction =
    `etcd's raft is a Raft library in Go; this is version ${facts.version("etcd's raft")}. It leaves batching and storage to its user, so the harness around it is ours. ` +
    "Like our Raft with goroutines, it runs three nodes in one process, with no disk or network, and it sends as many messages. These verdicts are for throughput.";
  return [
    ...contest(facts, introduction, {
      chart: "raft-etcd",
      title: "Our Raft against etcd's raft",
      caption: `By CPU time. There are 256 clients and commands of 16 bytes, unless a line says otherwise.${facts.row("raft/commit-throughput-tuned-gc") ? " A tuned garbage collector (GC) gets a larger heap." : ""}`,
      wins: "Ours is faster",
      loses: "etcd's is faster",
      questions: ETCD,
    }),
    ...allocation(facts),
  ];
}

/** The cost of a load that allocates each command by itself. */
function allocation(facts: RunFacts): readonly Block[] {
  const [ours = Number.NaN, theirs = Number.NaN] = [OURS, "etcd-raft"].map((name) => {
    const [plain, pooled] = (["-plain", ""] as const).map(
      (kind) => facts.figure(`raft/commit-throughput-128-bytes${kind}`, name) ?? Number.NaN,
    );
    return (plain as number) / (pooled as number);
  });
  if (Number.isNaN(ours) || Number.isNaN(theirs)) return [];
  return [
    paragraph(
      "In both languages, the clients slice their commands from larger buffers. With a plain `new Uint8Array` or `make` for " +
        `each command of 128 bytes, ours runs at ${times(ours)} its usual speed, and etcd's at ${times(theirs)}.`,
    ),
  ];
}

function memory(facts: RunFacts): readonly Block[] {
  const [ours, theirs] = [OURS, "etcd-raft"].map((name) => facts.amount("raft/peak-memory", name));
  if (ours === undefined || theirs === undefined) return [];
  return [
    paragraph(
      `With 256 clients, peak resident memory is ${ours} for our Raft and ${theirs} for etcd's.`,
    ),
  ];
}

function againstServer(facts: RunFacts): readonly Block[] {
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
