/**
 * Two threads beside the rest of the node: one saves captured states as snapshots (Raft paper 7), the other
 * reads chunks of the snapshot for followers that need it.
 *
 * Invariant: neither holds the lock while it waits for the disk. They hold it only to take their work and to report the
 * result.
 */

import type { SnapshotToSave } from "../node/pending-work.ts";
import { saveSnapshot } from "../node/save-snapshot.ts";
import type { ChunkRequest } from "../rules/index.ts";
import type { Storage } from "../storage/storage.ts";
import type { Monitor } from "./monitor.ts";

/** Runs until the node stops. */
export async function saveSnapshots<Answer>(
  monitor: Monitor<Answer>,
  storage: Storage,
): Promise<void> {
  for (;;) {
    const snapshotToSave = await nextSnapshot(monitor);
    if (snapshotToSave === null) return;
    await saveSnapshot(storage, snapshotToSave);
    const { description } = snapshotToSave;
    await monitor.turn(() =>
      monitor.pending.noteSnapshot({ kind: "saved", description }, monitor.clock.now()),
    );
  }
}

/** Runs until the node stops. */
export async function readChunks<Answer>(
  monitor: Monitor<Answer>,
  storage: Storage,
): Promise<void> {
  for (;;) {
    const request = await nextRequest(monitor);
    if (request === null) return;
    const { node, offset, maxBytes } = request;
    const chunk = await storage.readChunk(offset, maxBytes);
    await monitor.turn(() =>
      monitor.pending.noteSnapshot({ kind: "read", node, chunk }, monitor.clock.now()),
    );
  }
}

async function nextSnapshot<Answer>(monitor: Monitor<Answer>): Promise<SnapshotToSave | null> {
  using _ = await monitor.acquire();
  const { pending, toSave } = monitor;
  await toSave.waitFor(() => monitor.stopping || pending.snapshotToSave !== null); // site: snapshots
  if (monitor.stopping) return null;
  const { snapshotToSave } = pending;
  pending.snapshotTaken();
  return snapshotToSave;
}

async function nextRequest<Answer>(monitor: Monitor<Answer>): Promise<ChunkRequest | null> {
  using _ = await monitor.acquire();
  const { pending, toRead } = monitor;
  await toRead.waitFor(() => monitor.stopping || pending.chunkRequest !== null); // site: pieces
  if (monitor.stopping) return null;
  const { chunkRequest } = pending;
  pending.chunkRequestTaken();
  return chunkRequest;
}
