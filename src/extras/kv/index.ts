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
