/**
 * The timing of elections (Raft paper 5.2). A node that has not heard from a leader for a random time between one
 * and two election timeouts starts a pre-vote, and a leader checks that it still has a quorum (thesis 6.2). Each
 * idiom waits for `waitMs` in its own way, calls `expired`, and waits again.
 *
 * Invariant: hearing from the leader does not restart the wait. If a wait ends early, the next is for the remainder.
 */

import { checkQuorum, electionTimeout, type Raft } from "../rules/index.ts";
import type { CheckedNodeOptions } from "./options.ts";
import type { PendingWork } from "./pending-work.ts";

type TimingOptions = Pick<CheckedNodeOptions<unknown>, "electionTimeoutMs" | "clock" | "random">;

export class ElectionTiming {
  readonly #options: TimingOptions;
  #drawnMs: number;
  #nextMs: number;

  constructor(options: TimingOptions) {
    this.#options = options;
    this.#drawnMs = this.#draw();
    this.#nextMs = this.#drawnMs;
  }

  /** The length of the next wait, in the runtime's milliseconds. */
  get waitMs(): number {
    return this.#options.clock.lastsMs(this.#nextMs);
  }

  /** Handles the end of a wait, which is also the time to give up overdue reads. */
  expired<Answer>({ raft, reads }: PendingWork<Answer>): void {
    const nowMs = this.#options.clock.now();
    reads.expire(raft, nowMs);
    this.#nextMs = this.#check(raft, nowMs);
  }

  /** Returns the time until the next check. */
  #check(raft: Raft, nowMs: number): number {
    if (raft.role === "leader") {
      checkQuorum(raft, nowMs);
      return this.#options.electionTimeoutMs;
    }
    const restMs = raft.timerMs + this.#drawnMs - nowMs;
    // Rounded up, since a remainder too small to advance the clock would make the timer fire again and again.
    if (restMs > 0) return Math.ceil(restMs);
    electionTimeout(raft, nowMs);
    this.#drawnMs = this.#draw();
    return this.#drawnMs;
  }

  #draw(): number {
    const { electionTimeoutMs, random } = this.#options;
    return electionTimeoutMs * (1 + random());
  }
}
