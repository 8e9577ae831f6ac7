/**
 * Raft nodes, written with goroutines or with threads. To make one, call `newNode` of `goroutine-kit/raft/csp` or
 * `goroutine-kit/raft/threads`, with a storage from `goroutine-kit/raft/storage` and a transport from
 * `goroutine-kit/raft/transport`.
 */

export {
  BrokenSafetyError,
  ChangePendingError,
  type Configuration,
  ConfigurationError,
  configurationOf,
  LimitError,
  type MembershipChange,
  type NodeId,
  NoLiveMajorityError,
  NoSuccessorError,
  NotLeaderError,
  noConfiguration,
  OptionError,
  type RaftOptions,
  RemovedError,
  type Role,
  TransferInProgressError,
} from "../rules/index.ts";
export * from "./errors.ts";
export type { LeaderChange } from "./leader-watch.ts";
export type { NodeStatus, RaftNode, ReadConsistency, StateMachine } from "./node.ts";
export type { NodeClock, NodeOptions } from "./options.ts";

/** Types that these signatures mention. A project that emits declarations needs their names. */

export type * from "./signature-types.ts";
