/** The types that `Transport` and its options lead to, for every entry point that has a transport in its signatures. */

/** Types that these signatures mention. A project that emits declarations needs their names. */

export type { Duration } from "../../runtime/time/temporal.ts";
export type { Cancel } from "../../runtime/waits/cancel.ts";
export type { Configuration, Entry, EntryKind, NodeId } from "../rules/index.ts";
export type {
  Append,
  AppendAccepted,
  AppendRejected,
  Campaign,
  ChunkAccepted,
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
