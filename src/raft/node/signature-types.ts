/** The types that `NodeOptions` and `RaftNode` lead to, for every entry point that has a node in its signatures. */

import type { Cancel } from "../../runtime/cancellation/cancel.ts";

/** Types that these signatures mention. A project that emits declarations needs their names. */

export type { ChangeSituation, ForwardingDecisions } from "../rules/decisions.ts";
export type { Durability, HeldMessage, PendingWrite } from "../rules/durability.ts";
export type {
  CheckedOptions,
  Chunk,
  ChunkRequest,
  Configuration,
  Decisions,
  Effects,
  Entry,
  EntryKind,
  ForwardingState,
  HardState,
  MembershipChange,
  NodeId,
  Progress,
  Raft,
  RaftOptions,
  ReadyRead,
  Recovered,
  Role,
  RoleChange,
  Tally,
  Write,
} from "../rules/index.ts";
export type { History as ConfigurationHistory, Since } from "../rules/membership/configuration.ts";
export type {
  Append,
  AppendAccepted,
  AppendRejected,
  Campaign,
  ChunkAccepted,
  Forward,
  ForwardingOffer,
  Heartbeat,
  HeartbeatReply,
  Message,
  PreVote,
  PreVoteReply,
  ReadReply,
  ReadRequest,
  Removed,
  SnapshotChunk,
  SnapshotDescription,
  TimeoutNow,
  Vote,
  VoteReply,
} from "../rules/messages.ts";
export type { Installing, ReadRound, Transfer, WaitingRead } from "../rules/raft.ts";
export type { Log, TermRun } from "../rules/replication/log.ts";
export type { Inflight, Sending } from "../rules/replication/progress.ts";
export type { StateBytes, Storage, StorageOwner, StoredSnapshot } from "../storage/storage.ts";
export type { Receiver as MessageReceiver, Transport } from "../transport/transport.ts";
export type { LeaderChange } from "./leader-watch.ts";
export type { NodeStatus, RaftNode, ReadConsistency, StateMachine } from "./node.ts";
export type { NodeClock, NodeObserver, NodeOptions } from "./options.ts";
export type { Cancel };
