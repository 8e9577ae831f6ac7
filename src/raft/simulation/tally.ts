/** Counts of the events in a simulated cluster, which show how much a run has tested. */

export interface ClusterTally {
  /** The number of power failures, one per node. */
  crashes: number;
  /** The number of disks that were lost. */
  wipes: number;
  /** The number of nodes that were caught with an old copy of their disk. */
  oldCopies: number;
  /** The number of nodes that were stopped because they had founded a second cluster. */
  strays: number;
  /** The number of snapshots received from a leader and restored. */
  restores: number;
  /** The number of successful membership changes. */
  changes: number;
  /** The number of successful leadership transfers. */
  transfers: number;
  /** The number of nodes that ended because they learned that they had been removed. */
  removals: number;
}

export function emptyTally(): ClusterTally {
  return {
    crashes: 0,
    wipes: 0,
    oldCopies: 0,
    strays: 0,
    restores: 0,
    changes: 0,
    transfers: 0,
    removals: 0,
  };
}
