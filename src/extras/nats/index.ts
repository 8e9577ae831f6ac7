/** Work queues and leases between machines, on NATS JetStream. */

import "../../runtime/platform/text-codecs.ts";

export { bytes, type Codec, type FailedValue, json, type Schema } from "./codec.ts";
export type { Delivery } from "./delivery.ts";
export * from "./errors.ts";
export { type Lease, type LeaseBucketOptions, type LeaseOptions, NatsLeases } from "./lease.ts";
export { NatsQueue, type QueueOptions, type QueueStatus, type SendOptions } from "./queue.ts";
export type { Receiver, ReceiverOptions } from "./receiver.ts";

/** Types that these signatures mention. A project that emits declarations needs their names. */

export type { Received, RecvChan } from "../../csp/chan-types.ts";
export type { Context } from "../../csp/context/context.ts";
export type { Duration } from "../../runtime/time/temporal.ts";
export type { Cancel } from "../../runtime/waits/cancel.ts";
export type { ChannelIterator } from "../../runtime/waits/iterators.ts";
export type { Issue } from "./codec.ts";
