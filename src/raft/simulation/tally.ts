/** Counts of the events in a simulated cluster, which show how much a run has tested. */

export class ClusterTally {
  /** The number of power failures, one per node. */
  crashes = 0;
  /** The number of disks that were lost. */
  wipes = 0;
  /** The number of nodes that were caught with an old copy of their disk. */
  oldCopies = 0;
  /** The number of nodes that were stopped because they had founded a second cluster. */
  strays = 0;
  /** The number of snapshots received from a leader and restored. */
  restores = 0;
  /** The number of successful membership changes. */
  changes = 0;
  /** The number of successful leadership transfers. */
  transfers = 0;
  /** The number of nodes that ended because they learned that they had been removed. */
  removals = 0;
}
