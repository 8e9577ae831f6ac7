/** The suite of `goroutine-kit compare`: the two Rafts on an event loop, with Node alone. */

import { fileURLToPath } from "node:url";
import { onOneCoreOnceWarm, type Start } from "../processes/cores.ts";
import type { Outcome, SubjectPlan, Suite } from "../suite.ts";
import { type Flags, measureClusters, withFlags } from "./ask.ts";
import { failover, latency, type Question, rowOf, throughput } from "./rows.ts";
import { settingOf, TWIN_PAIRS, twin } from "./twins.ts";

/** The smallest cluster that has a majority without its leader. */
const FAILOVER_NODES = 3;

/** @param scratch the parent of the nodes' files. */
export function twinsSuite(
  cluster: Pick<Question, "nodes" | "clients" | "storage">,
  scratch: string,
): Suite {
  const title = `commits, ${cluster.clients} client${cluster.clients === 1 ? "" : "s"}`;
  const subjects = [twin("csp", "event-loop"), twin("threads", "event-loop")];
  const rows = [
    throughput({ name: "commit-throughput", title }, cluster),
    latency(cluster),
    failover(cluster),
  ].map((topic) => rowOf(topic, subjects, TWIN_PAIRS));
  return {
    name: "raft",
    title: "Raft, with goroutines and with threads",
    setting: settingOf(cluster),
    brief: {
      "commit-throughput": { roundMs: 4_400, weight: 6 },
      "commit-latency": { roundMs: 4_400, weight: 4 },
      failover: { roundMs: 1_300, weight: 1 },
    },
    rows: rows.map(({ plan }) => plan.name),
    prepare: async () => {},
    plan: () => rows.map(({ plan }) => plan),
    measure: (effort) => measureClusters(rows, { effort, scratch, startOf }),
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
  const start = onOneCoreOnceWarm({ command: childCommand(), env: {} });
  return withFlags(start, { ...flags, idiom: idiom === "go" ? "csp" : "threads" });
}

/** In a clone, the command may run from its sources, which need tsx. */
function childCommand(): readonly string[] {
  const isSource = import.meta.url.endsWith(".ts");
  const child = fileURLToPath(new URL(`child.${isSource ? "ts" : "js"}`, import.meta.url));
  return [process.execPath, ...(isSource ? ["--import", import.meta.resolve("tsx")] : []), child];
}
