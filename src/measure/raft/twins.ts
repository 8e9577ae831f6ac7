/** The two Rafts as subjects of a comparison, and the conditions under which they are compared. */

import type { Pair, SubjectPlan } from "../suite.ts";
import type { Contest } from "../text/standings.ts";
import type { Idiom, Substrate } from "./cluster.ts";
import type { Question } from "./rows.ts";

const SUBSTRATES = {
  "event-loop": "event loop",
  "worker-threads": "worker threads",
  processes: "processes",
} as const satisfies Readonly<Record<Substrate, SubjectPlan["substrate"]>>;

export function twin(idiom: Idiom, substrate: Substrate): Required<SubjectPlan> {
  return {
    name: `${idiom}-${substrate}`,
    title: `${idiom === "csp" ? "goroutines" : "threads"}, ${SUBSTRATES[substrate]}`,
    side: "ours",
    idiom: idiom === "csp" ? "go" : "threads",
    substrate: SUBSTRATES[substrate],
  };
}

/** On one event loop and in memory, the twins must send the same messages. Elsewhere timing decides the size of a batch. */
export const TWIN_PAIRS: readonly Pair[] = [
  { one: "csp-event-loop", other: "threads-event-loop" },
  { one: "csp-worker-threads", other: "threads-worker-threads", isSameJob: true },
  { one: "csp-processes", other: "threads-processes", isSameJob: true },
];

export const TWINS: Contest = {
  title: "Raft with goroutines against Raft with threads",
  suite: "raft",
  ours: TWIN_PAIRS.map(({ one }) => one),
  theirs: TWIN_PAIRS.map(({ other }) => other),
};

/** Returns the conditions that belong beside any verdict on the twins. `shared` is the share of their common code. */
export function settingOf(
  { nodes, storage }: Pick<Question, "nodes" | "storage">,
  shared = "most",
): string {
  const cluster = nodes === 1 ? "1 node runs" : `${nodes} nodes run`;
  const [disk, bypass] =
    storage === "disk"
      ? [
          "a log on disk for each and no network",
          "Small batches are applied at once, which bypasses the applier.",
        ]
      : [
          "no disk or network",
          "Storage in memory is synchronous and small batches are applied at once, which bypasses the writer and the applier.",
        ];
  return (
    `Unless a row says otherwise, ${cluster} on one event loop of one process, with ${disk}. ` +
    "A Thread is cooperative, like a goroutine: it is not a thread of the operating system. " +
    `The two Rafts share ${shared} of a node's code. ${bypass}`
  );
}
