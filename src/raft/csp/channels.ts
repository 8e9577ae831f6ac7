/**
 * The channels between the goroutines of a node, with the owner of the state in the middle: it is at one end
 * of each.
 *
 * Invariants:
 * - Only the owner sends on `batches`, `works`, `snapshots` and `requested`. It closes them when it ends,
 *   which also ends their receivers.
 * - The owner blocks only in its select, where it can both send and receive. So no two goroutines can block
 *   each other.
 */

import { type Chan, chan } from "../../index.ts";
import type { DiskBatch, Input, SnapshotReport, SnapshotToSave } from "../node/agenda.ts";
import type { Applied, Work } from "../node/application.ts";
import type { Reply } from "../node/callers.ts";
import type { NodeStatus } from "../node/node.ts";
import type { Proposal } from "../node/proposals.ts";
import type { AppliedWait, ChangeRequest, Read, Transfer } from "../node/requests.ts";
import type { ChunkRequest } from "../rules/index.ts";

/** A request from a caller. Proposals have a channel of their own, where they accumulate. */
export type Request =
  | (Read & { readonly kind: "read" })
  | (ChangeRequest & { readonly kind: "change" })
  | (Transfer & { readonly kind: "transfer" })
  | (AppliedWait & { readonly kind: "applied" })
  | { readonly kind: "status"; readonly reply: Reply<NodeStatus> };

export interface Channels<Answer> {
  /** From the network. Messages that do not fit are dropped, just as the network may drop them. */
  readonly inbox: Chan<Input>;
  /** From callers, who wait while the buffer is full. */
  readonly proposals: Chan<Proposal<Answer>>;
  /** Signals that the batch of proposals is complete. */
  readonly gathered: Chan<true>;
  readonly requests: Chan<Request>;
  /** To the disk writer and back. */
  readonly batches: Chan<DiskBatch>;
  readonly persisted: Chan<number>;
  /** To the applier and back. */
  readonly works: Chan<Work<Answer>>;
  readonly applied: Chan<Applied>;
  /** Snapshots to save, chunks to read, and the reports about both. */
  readonly snapshots: Chan<SnapshotToSave>;
  readonly requested: Chan<ChunkRequest>;
  readonly reports: Chan<SnapshotReport>;
}

export function newChannels<Answer>(
  maxQueuedMessages: number,
  maxQueuedRequests: number,
): Channels<Answer> {
  return {
    inbox: chan(maxQueuedMessages),
    proposals: chan(maxQueuedRequests),
    gathered: chan(1),
    requests: chan(maxQueuedRequests),
    batches: chan(),
    persisted: chan(1),
    works: chan(),
    applied: chan(1),
    snapshots: chan(),
    requested: chan(),
    reports: chan(),
  };
}
