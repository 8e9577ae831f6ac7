/**
 * A replicated key-value store: its server, which runs on a Raft node of either implementation, its client,
 * and its state machine, which can also be used in other servers.
 */

import "../../runtime/platform/text-codecs.ts";

export { KvClient, type KvClientOptions, type KvValue } from "./client/client.ts";
export * from "./errors.ts";
export type { KvLimits } from "./limits.ts";
export type { KvConsistency } from "./protocol.ts";
export { type KvObserver, KvServer, type KvServerOptions } from "./server/server.ts";
export type { KvService } from "./server/service.ts";
export type { KvMember, KvStatus } from "./server/status.ts";
export type { Change, Keys } from "./store/change-feed.ts";
export type { Condition, KvAnswer, KvEntry, KvOutcome, Operation } from "./store/commands.ts";
export { type KvListed, type KvPage, KvStore, type KvStoreOptions } from "./store/store.ts";

/** Types that these signatures mention. A project that emits declarations needs their names. */

export type * from "../../raft/node/signature-types.ts";
export type { ClusterMemory } from "../../raft/storage/storage.ts";
export type { Address } from "../../raft/transport/address.ts";
export type { Bytes, FramedStream, ValueHandler } from "../../raft/transport/framed-stream.ts";
export type { Traffic } from "../../raft/transport/peer-link.ts";
export type { PeerStatus, TcpTransport as TcpTransportInstance } from "../../raft/transport/tcp.ts";
export type { TcpObserver, TcpOptions, TlsCertificates } from "../../raft/transport/tcp-options.ts";
export type { Histogram, KvMetrics, NodeReport } from "./server/status.ts";
export type { RoamingWatcher } from "./server/watches.ts";
export type { ChangeFeed, Past } from "./store/change-feed.ts";
