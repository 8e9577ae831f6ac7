/** `--on`: where the nodes of a cluster run, and what each place cannot measure. */

import { choice } from "../../../src/tools/benchmark/parameters.ts";
import { configOf, conflictIn } from "../../../src/tools/benchmark/raft/parameters.ts";
import type { RowPlan, Setting } from "../../../src/tools/benchmark/row.ts";

/** By the value of `--on`. */
export const PLACES = {
  loop: {
    deployment: "event-loop",
    phrase: "on one event loop",
    caveat: "On the loop, all nodes share one OS thread, and a Thread is cooperative.",
  },
  workers: {
    deployment: "worker-threads",
    phrase: "on worker threads",
    caveat: "On workers, each node has an OS thread, and messages cross shared memory.",
  },
  tcp: {
    deployment: "tcp",
    phrase: "over TCP",
    caveat: "On tcp, each node is a process, and messages cross the loopback interface.",
  },
} as const;

export const placeOf = ({ on = "loop" }: Setting = {}) => PLACES[on as keyof typeof PLACES];

export const ON = choice({
  option: "on",
  label: "where the nodes run",
  help: "loop, workers (OS threads) or tcp (processes)",
  choices: Object.keys(PLACES),
  default: "loop",
  phrase: (on) => placeOf({ on }).phrase,
});

/** A thread or a process takes tens of megabytes. */
const MAX_SEPARATE_NODES = 15;

export function refuse({ metric, parameters }: RowPlan): string | undefined {
  const [place, { nodes, loss, storage }] = [placeOf(parameters), configOf(parameters)];
  const on = `--on ${parameters?.["on"]}`;
  if (metric === "idle-memory" && storage === "disk")
    return "--disk cannot be combined with idle-memory, which starts hundreds of nodes; use --only peak-memory";
  if (place === PLACES.loop) return conflictIn(parameters);
  if (loss !== undefined)
    return `${on} cannot be combined with --delay or --loss, which only the simulated network of --on loop applies`;
  if (nodes > MAX_SEPARATE_NODES)
    return `--nodes is ${nodes}; with ${on} the limit is ${MAX_SEPARATE_NODES}, since each node needs its own JavaScript engine`;
  if (metric?.endsWith("memory"))
    return `${on} cannot be combined with --only memory, which reads the heap that all nodes share with --on loop`;
  return conflictIn(parameters);
}
