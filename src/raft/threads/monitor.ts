/**
 * A node's state and the lock that guards it: a monitor. Any thread may change the state. It acquires the lock, handles
 * an event, carries out the effects and releases the lock. Conditions tell the other threads that there is work for
 * them.
 *
 * One such pass is a turn. The events of a turn have their effects carried out together, so that they share appends and
 * disk writes.
 *
 * Invariants:
 * - Only the thread that holds the lock changes the Raft state, the pending work and the fields below. A queue needs
 *   no lock.
 * - No thread waits for the disk or the network while it holds the lock.
 * - A turn that has changed the state calls `finishTurn` before it releases the lock.
 * - Once `stopping` is true, it stays true, all waiting threads have been woken, and no further turn begins.
 * - `failure` is the first error that stopped the node.
 */

import { Condition, type Held, Lock, Queue } from "../../threading/index.ts";
import { hasRoom, needsCommitBroadcast } from "../node/batching.ts";
import type { Proposal } from "../node/commands.ts";
import type { CheckedNodeOptions, NodeClock } from "../node/options.ts";
import type { PendingWork } from "../node/pending-work.ts";
import type { Raft } from "../rules/index.ts";

/** The error that a node has failed with. A record, because any value can be thrown, even undefined. */
export interface Failure {
  readonly error: unknown;
}

export class Monitor<Answer> {
  readonly raft: Raft;
  readonly pending: PendingWork<Answer>;
  readonly clock: NodeClock;
  readonly options: CheckedNodeOptions<Answer>;
  /**
   * The commands of callers. A null is not a command: it only wakes the thread that reads this
   * queue (proposals.ts).
   */
  readonly proposals: Queue<Proposal<Answer> | null> = new Queue();
  readonly #lock: Lock = new Lock();
  /** Work for the disk writer, the applier, and the two threads for snapshots. */
  readonly toWrite: Condition = new Condition(this.#lock);
  readonly toApply: Condition = new Condition(this.#lock);
  readonly toSave: Condition = new Condition(this.#lock);
  readonly toRead: Condition = new Condition(this.#lock);
  /** The leader has room for more commands. */
  readonly roomMade: Condition = new Condition(this.#lock);
  /** The node has become leader or lost its leadership. */
  readonly roleChanged: Condition = new Condition(this.#lock);
  /** The node is stopping. The election thread waits here with a timeout, as its timer. */
  readonly stopped: Condition = new Condition(this.#lock);
  /** Aborted when the node stops. It interrupts `yieldToCallers`, which does not wait on a Condition. */
  readonly interrupted: AbortController = new AbortController();
  stopping = false;
  failure: Failure | null = null;

  constructor(pending: PendingWork<Answer>, options: CheckedNodeOptions<Answer>) {
    this.raft = pending.raft;
    this.pending = pending;
    this.clock = options.clock;
    this.options = options;
  }

  /** Acquires the lock. */
  acquire(): Promise<Held> {
    return this.#lock.acquire();
  }

  /**
   * Performs a turn: calls `change`, which handles an event, and carries out the effects. Returns false if
   * the node is stopping. Throws what `change` throws.
   */
  async turn(change: () => void): Promise<boolean> {
    await this.#lock.acquire();
    return this.#turnAndRelease(change);
  }

  /** Like `turn`, but never waits: also returns false if another thread holds the lock. */
  tryTurn(change: () => void): boolean {
    return this.#lock.tryAcquire() !== false && this.#turnAndRelease(change);
  }

  // Avoids `using`, because that compiles to code that would allocate in every turn.
  #turnAndRelease(change: () => void): boolean {
    try {
      if (this.stopping) return false;
      change();
      this.finishTurn();
      return true;
    } finally {
      this.#lock.release();
    }
  }

  /** Ends a turn by carrying out its effects. The caller must hold the lock. An error stops the node. */
  finishTurn(): void {
    try {
      const roleChange = this.pending.finishTurn();
      if (roleChange !== null) this.roleChanged.notifyAll();
    } catch (error) {
      this.#stop({ error });
      return;
    }
    this.#notifyWaiters();
  }

  #notifyWaiters(): void {
    const { diskBatch, applyBatch, snapshotToSave, chunkRequest } = this.pending;
    if (diskBatch !== null) this.toWrite.notify();
    if (applyBatch !== null) this.toApply.notify();
    if (snapshotToSave !== null) this.toSave.notify();
    if (chunkRequest !== null) this.toRead.notify();
    if (hasRoom(this.raft)) this.roomMade.notify();
    const isDue = needsCommitBroadcast(this.raft) || this.pending.proposals.forwarding?.isDue;
    if (isDue && this.proposals.empty()) this.proposals.putNowait(null);
  }

  /** Waits until the node is stopping. */
  async untilStopped(): Promise<void> {
    using _ = await this.#lock.acquire();
    await this.stopped.waitFor(() => this.stopping);
  }

  /** Ends all threads. `failure` is the error that caused this, if any. */
  async stop(failure: Failure | null = null): Promise<void> {
    using _ = await this.#lock.acquire();
    this.#stop(failure);
  }

  #stop(failure: Failure | null): void {
    if (this.stopping) return;
    this.stopping = true;
    this.failure = failure;
    const { toWrite, toApply, toSave, toRead, roomMade, roleChanged } = this;
    for (const waited of [toWrite, toApply, toSave, toRead, roomMade, roleChanged])
      waited.notifyAll();
    this.proposals.putNowait(null);
    this.interrupted.abort();
    this.stopped.notifyAll();
    this.pending.leaderWatch.end();
  }
}
