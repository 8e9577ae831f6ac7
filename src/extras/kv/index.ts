/** A replicated key-value store: its server, which runs on a Raft node of either implementation, and its client. */

import "../../runtime/platform/text-codecs.ts";

export { KvClient, type KvClientOptions, type KvValue } from "./client/client.ts";
export {
  ClientClosedError,
  CommandError,
  HistoryGoneError,
  KvInputError,
  KvTimeoutError,
  QuotaError,
  SessionExpiredError,
  SnapshotFormatError,
  WatchLaggedError,
} from "./errors.ts";
export type { KvLimits } from "./limits.ts";
export type { KvConsistency } from "./protocol.ts";
export { type KvObserver, KvServer, type KvServerOptions } from "./server/server.ts";
export type { Change, Keys } from "./store/change-feed.ts";
export type { Condition, KvAnswer, KvEntry, KvOutcome, Operation } from "./store/commands.ts";
export type { KvListed, KvPage } from "./store/store.ts";

/** Types that these signatures mention. A project that emits declarations needs their names. */

export type * from "../../raft/node/signature-types.ts";
export type { ClusterMemory } from "../../raft/storage/storage.ts";
export type { Address } from "../../raft/transport/address.ts";
export type { TcpTransport as TcpTransportInstance } from "../../raft/transport/tcp.ts";
export type { TcpObserver, TcpOptions, TlsCertificates } from "../../raft/transport/tcp-options.ts";
