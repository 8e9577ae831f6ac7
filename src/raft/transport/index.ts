/** Transports between Raft nodes: over TCP, between worker threads, or in memory. */

import "../../runtime/platform/text-codecs.ts";

export { type Address, parseAddress } from "./address.ts";
export { soundNetwork } from "./compat/old-names.ts";
export * from "./errors.ts";
export {
  MemoryNetwork,
  type NetworkFaults,
  type NetworkObserver,
  reliableNetwork,
} from "./memory.ts";
export { weightOf } from "./message-frames.ts";
export { type PeerStatus, TcpTransport } from "./tcp.ts";
export type { TcpObserver, TcpOptions, TlsCertificates } from "./tcp-options.ts";
export type { Receiver, Transport } from "./transport.ts";
export { type Inbox, WorkerTransport } from "./worker.ts";
