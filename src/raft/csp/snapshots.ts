/**
 * Two goroutines beside the rest of the node: one saves captured states as snapshots (Raft paper 7), the
 * other reads chunks of the snapshot for followers that need it.
 *
 * Invariant: neither touches the node's state. They receive work over a channel and report the result over
 * another.
 */

import { type Context, type RecvChan, recv, type SendChan, select, send } from "../../index.ts";
import type { SnapshotReport, SnapshotToSave } from "../node/pending-work.ts";
import { saveSnapshot } from "../node/save-snapshot.ts";
import type { ChunkRequest } from "../rules/index.ts";
import type { Storage } from "../storage/storage.ts";

/** Returns when `toSave` is closed or the context ends. */
export async function saveSnapshots(
  ctx: Context,
  storage: Storage,
  toSave: RecvChan<SnapshotToSave>,
  reports: SendChan<SnapshotReport>,
): Promise<void> {
  for await (const snapshot of toSave) {
    // site: snapshots
    await saveSnapshot(storage, snapshot);
    const report: SnapshotReport = { kind: "saved", description: snapshot.description };
    await select({ sent: send(reports, report), stopped: recv(ctx.done()) });
  }
}

/** Returns when `toRead` is closed or the context ends. */
export async function readChunks(
  ctx: Context,
  storage: Storage,
  toRead: RecvChan<ChunkRequest>,
  reports: SendChan<SnapshotReport>,
): Promise<void> {
  for await (const { node, offset, maxBytes } of toRead) {
    // site: pieces
    const chunk = await storage.readChunk(offset, maxBytes);
    const report: SnapshotReport = { kind: "read", node, chunk };
    await select({ sent: send(reports, report), stopped: recv(ctx.done()) });
  }
}
