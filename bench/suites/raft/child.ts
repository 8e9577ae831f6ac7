/**
 * The measured process of the Raft suite. It runs one cluster under load, as the process of `goroutine-kit compare`
 * does. It adds the deployments (where the nodes run: worker threads, TCP or the store's servers) and the
 * measurement of memory that only a clone has.
 */

import type { Deployment } from "../../../src/tools/benchmark/raft/cluster.ts";
import { measureAndExit, type NewCluster } from "../../../src/tools/benchmark/raft/process.ts";
import { measureMemory } from "./memory.ts";

/** Returns a constructor for clusters on this deployment, and loads no code of the other deployments. */
async function clusterOn(deployment: Deployment): Promise<NewCluster> {
  if (deployment === "event-loop")
    return (await import("../../../src/tools/benchmark/raft/loop-cluster.ts")).newLoopCluster;
  if (deployment === "processes") {
    const { ProcessesCluster } = await import("./processes.ts");
    return (settings) => new ProcessesCluster(settings);
  }
  const { RemoteCluster } = await import("./remote-cluster.ts");
  if (deployment === "tcp") {
    const { startProcesses } = await import("./tcp.ts");
    return (settings) => new RemoteCluster(settings, startProcesses);
  }
  const { startWithPorts, startWorkers } = await import("./worker-threads.ts");
  const start = deployment === "ports" ? startWithPorts : startWorkers;
  return (settings) => new RemoteCluster(settings, start);
}

await measureAndExit(clusterOn, { heap: measureMemory });
