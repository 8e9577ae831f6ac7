/**
 * The conditions for batches of proposals. Commands enter the log together, so that one append and one write serve them
 * all. Each idiom waits for a first command, yields to the other callers, and takes up to `maxTurnInputs` of those that
 * have arrived. Both ask the same questions, so a commit takes the same messages and writes in each.
 *
 * Invariants:
 * - The queue of commands has no limit: a caller that waited for room would hold its command too, and cost twice as much.
 * - Only cancelled commands could pile up. A sweep keeps them to `maxQueuedRequests` or half of the queue.
 */

import type { Raft } from "../rules/index.ts";

/**
 * Reports whether a leader accepts a command of any size before it has committed some. Otherwise callers wait,
 * since the rules would refuse a command that does not fit.
 */
export function hasRoom({ uncommittedBytes, options }: Raft): boolean {
  const { maxCommandBytes, maxUncommittedBytes } = options;
  return uncommittedBytes === 0 || uncommittedBytes + maxCommandBytes <= maxUncommittedBytes;
}

/**
 * Reports whether a batch of `commands` should wait for more from the sockets. An idle leader does not wait, so a
 * single client loses no time.
 */
export function expectsMore(raft: Raft, commands: number, maxTurnInputs: number): boolean {
  return raft.uncommittedBytes > 0 && commands < maxTurnInputs;
}

/**
 * Reports whether followers are to learn the commit index before the next heartbeat. The next append carries it for free,
 * so a leader first yields to the callers that it has just answered.
 */
export function needsCommitBroadcast({ commitUnsent, options }: Raft): boolean {
  return commitUnsent && options.commitNotice === "prompt";
}

/** Counts the callers that have cancelled, to sweep their commands from the queue at a constant cost for each. */
export class Cancellations {
  readonly #maxQueuedRequests: number;
  #count = 0;

  constructor(maxQueuedRequests: number) {
    this.#maxQueuedRequests = maxQueuedRequests;
  }

  /** Counts one. Returns true if the queue, which has `queued` commands, is due for a sweep. */
  add(queued: number): boolean {
    if (++this.#count <= Math.max(this.#maxQueuedRequests, queued / 2)) return false;
    this.#count = 0;
    return true;
  }
}
