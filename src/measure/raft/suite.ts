/** The suite of `goroutine-kit compare`: the two Rafts on an event loop, with Node alone. */

import { fileURLToPath } from "node:url";
import type { Start } from "../processes/cores.ts";
import { type Outcome, type SubjectPlan, type Suite, WITH_ANOTHER } from "../suite.ts";
import { type Flags, measureClusters, withFlags } from "./ask.ts";
import {
  beside,
  failover,
  latency,
  type Question,
  type RaftRow,
  rowOf,
  type Topic,
  throughput,
} from "./rows.ts";
import { FAILOVER_NOTE, settingOf, TWIN_PAIRS, twin } from "./twins.ts";

/** The smallest cluster that has a majority without its leader. */
const FAILOVER_NODES = 3;

/** @param scratch the parent of the nodes' files. */
export function twinsSuite(
  cluster: Pick<Question, "nodes" | "clients" | "storage">,
  scratch: string,
): Suite {
  const title = `commits, ${cluster.clients} client${cluster.clients === 1 ? "" : "s"}`;
  const subjects = [twin("csp", "event-loop"), twin("threads", "event-loop")];
  const of = (topic: Topic): RaftRow => rowOf(topic, subjects, TWIN_PAIRS);
  const commits = of(throughput({ name: "commit-throughput", title }, cluster));
  const rows = [
    commits,
    beside(commits, of(latency(cluster))),
    of(failover(FAILOVER_NOTE, cluster)),
  ];
  return {
    name: "raft",
    title: "Raft, with goroutines and with threads",
    setting: settingOf(cluster),
    brief: {
      "commit-throughput": { ms: 48_000, rounds: 24 },
      "commit-latency": WITH_ANOTHER,
      failover: { ms: 3_000, rounds: 4 },
    },
    rows: rows.map(({ plan }) => plan.name),
    prepare: async () => {},
    plan: () => rows.map(({ plan }) => plan),
    measure: (effort, wanted) => measureClusters(rows, wanted, { effort, scratch, startOf }),
    versions: () => ({}),
  };
}

function startOf(
  { idiom }: SubjectPlan,
  flags: Flags,
  { measure, nodes }: Question,
): Start | Outcome {
  if (measure === "failover" && nodes < FAILOVER_NODES)
    return { kind: "cannot", reason: `a failover needs ${FAILOVER_NODES} nodes` };
  const start = { command: childCommand(), env: {} };
  return withFlags(start, { ...flags, idiom: idiom === "go" ? "csp" : "threads" });
}

/** In a clone, the command may run from its sources, which need tsx. */
function childCommand(): readonly string[] {
  const isSource = import.meta.url.endsWith(".ts");
  const child = fileURLToPath(new URL(`child.${isSource ? "ts" : "js"}`, import.meta.url));
  return [process.execPath, ...(isSource ? ["--import", import.meta.resolve("tsx")] : []), child];
}
