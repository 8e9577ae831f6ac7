/**
 * Random fault profiles of clusters. A profile sets the size of the cluster, its network, disks and limits, and which
 * faults are frequent, rare or absent (swarm testing: Groce et al., 2012). With the same average rates in every run,
 * two rare faults would hardly ever coincide.
 *
 * Invariant: a profile depends on the random source only, so a seed determines it.
 */

import { randomBelow, randomUnit } from "../../runtime/scheduler/random.ts";
import type { NetworkFaults } from "../transport/memory.ts";
import type { ClientLoad } from "./clients.ts";
import type { ClusterOptions } from "./cluster.ts";
import { pick } from "./draws.ts";
import type { FaultSchedule, Weights } from "./fault-injection.ts";

export interface FaultProfile extends FaultSchedule {
  readonly cluster: Omit<ClusterOptions, "makeNode">;
  /** The number of clients, and the load of each. */
  readonly clients: ClientLoad & { readonly count: number };
}

export function drawFaultProfile(): FaultProfile {
  return {
    cluster: drawCluster(),
    weights: drawWeights(),
    intervalMs: pick([
      [20, 1_200],
      [20, 1_200],
      [5, 200],
    ]),
    clients: drawClients(),
  };
}

function drawCluster(): FaultProfile["cluster"] {
  const electionTimeoutMs = pick([150, 300, 300]);
  const voters = pick([1, 3, 3, 3, 4, 5]);
  return {
    voters,
    // A lone founder grows to three voters before the faults begin.
    spares: pick([0, 1, 2]) + (voters === 1 ? 2 : 0),
    electionTimeoutMs,
    heartbeatMs: electionTimeoutMs / pick([3, 5, 10]),
    syncMs: pick([
      [0.1, 1],
      [0.1, 10],
      [5, 40],
    ]),
    // Reading a large snapshot takes so long that the follower falls behind again meanwhile.
    readMs: pick([
      [0, 1],
      [0, 1],
      [100, 3_000],
    ]),
    disk: pick(["wholeWrites", "wholeWrites", "tornWrites"]),
    clockDrift: pick([1, 1.05, 1.1]),
    snapshotEveryEntries: pick([5, 15, 60, 10_000]),
    limits: drawLimits(),
    network: drawNetwork(),
  };
}

/** Often very low limits, which lead to full windows, necessary snapshots and many chunks. */
function drawLimits(): NonNullable<ClusterOptions["limits"]> {
  return {
    keptEntries: pick([0, 5, 50]),
    maxChunkBytes: pick([16, 64, 4096]),
    maxInflightAppends: pick([1, 3, 256]),
    maxAppendEntries: pick([1, 3, 1024]),
    maxInflightWrites: pick([1, 3, 64]),
    maxApplyingEntries: pick([1, 5, 4096]),
  };
}

function drawNetwork(): NetworkFaults {
  return {
    dropRate: pick([0, 0.02, 0.1]),
    duplicateRate: pick([0, 0, 0.05]),
    reorderRate: pick([0, 0.1, 0.3]),
    reorderMs: pick([20, 200, 1000]),
    minDelayMs: pick([0, 0.5, 5]),
    maxDelayMs: pick([5, 15, 40]),
  };
}

function drawWeights(): Required<Weights> {
  const weight = () => pick([0, 1, 1, 3]);
  return {
    crash: weight(),
    crashAll: pick([0, 0, 1]),
    reboot: weight(),
    deposeLeaders: pick([0, 0, 1, 3]),
    wipe: pick([0, 0, 1, 3]),
    wipeMany: pick([0, 0, 0, 1]),
    oldCopy: pick([0, 0, 0, 1]),
    stop: weight(),
    start: 4,
    isolate: weight(),
    split: weight(),
    cutOneWay: weight(),
    cutLink: weight(),
    slowLink: weight(),
    slowDisk: pick([0, 0, 1]),
    heal: 3,
    change: pick([0, 1, 3, 6]),
    replace: pick([0, 0, 1, 3]),
    transfer: pick([0, 1, 3, 6]),
  };
}

function drawClients(): FaultProfile["clients"] {
  return {
    count: 2 + randomBelow(4),
    operations: 10 + randomBelow(30),
    keys: ["x", "y", "z"].slice(0, 1 + randomBelow(3)),
    reads: pick([0.2, 0.4, 0.8]),
    leases: pick([0, 0.3, 1]),
    timeoutMs: 1_500,
    idleMs: 50 + randomUnit() * 250,
  };
}
