/**
 * A simulated cluster of Raft nodes in one process, for tests. The test controls its network, disks and clocks, and
 * the safety properties of Raft are checked at every step. Within `simulate`, a run can be replayed from its seed.
 */

import "../../runtime/platform/text-codecs.ts";

export { Cluster, type ClusterOptions, type ClusterTally, type Member } from "./cluster.ts";
export { PatienceError } from "./compat/old-names.ts";
export { type Answer, type Call, History, type Operation } from "./history.ts";
export { checkLinearizability, LinearizabilityError } from "./linearizability.ts";
export { encodeCommand, type RegisterAnswer, type RegisterCommand } from "./registers.ts";
export { WaitTimeoutError } from "./waiting.ts";
