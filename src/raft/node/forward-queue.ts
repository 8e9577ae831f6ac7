/**
 * The commands that wait to be forwarded, in the order in which they were proposed.
 *
 * Invariant: like the node's queue of proposals (batching.ts), it has no limit, but cancelled commands cannot pile up.
 * They are pruned whenever the queue has doubled.
 */

import { Fifo } from "../../runtime/fifo.ts";
import { type CheckedOptions, entryBytes, LimitError } from "../rules/index.ts";
import type { Proposal } from "./commands.ts";

interface Queued<Answer> {
  readonly proposal: Proposal<Answer>;
  readonly sinceMs: number;
}

export class ForwardQueue<Answer> {
  readonly #queued: Fifo<Queued<Answer>> = new Fifo();
  readonly #minPruneLength: number;
  #pruneLength: number;

  constructor(minPruneLength: number) {
    this.#minPruneLength = minPruneLength;
    this.#pruneLength = minPruneLength;
  }

  get isEmpty(): boolean {
    return this.#queued.length === 0;
  }

  push(proposal: Proposal<Answer>, sinceMs: number): void {
    if (this.isEmpty) this.#pruneLength = this.#minPruneLength;
    this.#queued.push({ proposal, sinceMs });
    if (this.#queued.length <= this.#pruneLength) return;
    this.#rotate(this.#queued.length);
    this.#pruneLength = Math.max(this.#minPruneLength, 2 * this.#queued.length);
  }

  /** Inserts commands at the front. */
  putBack(proposals: readonly Proposal<Answer>[], sinceMs: number): void {
    const { length } = this.#queued;
    for (const proposal of proposals) this.#queued.push({ proposal, sinceMs });
    this.#rotate(length);
  }

  /** Removes the first command. The queue must not be empty. */
  shift(): Proposal<Answer> {
    return (this.#queued.shift() as Queued<Answer>).proposal;
  }

  /**
   * Removes as many commands as fit into an append. Skips cancelled ones, and rejects those over
   * the leader's limit.
   */
  takeBatch(options: CheckedOptions, maxCommandBytes: number): Proposal<Answer>[] {
    const batch: Proposal<Answer>[] = [];
    let room = Math.min(options.maxAppendBytes, options.maxUncommittedBytes);
    for (; !this.isEmpty && batch.length < options.maxAppendEntries; this.#queued.shift()) {
      const { proposal } = this.#queued.at(0) as Queued<Answer>;
      const { command, reply } = proposal;
      if (command.length > maxCommandBytes)
        reply.reject(new LimitError("bytes of a command", command.length, maxCommandBytes));
      if (reply.settled) continue;
      room -= entryBytes({ data: command });
      if (room < 0 && batch.length > 0) break;
      batch.push(proposal);
    }
    return batch;
  }

  /** Rejects the commands that were queued up to `untilMs`, or all of them. */
  reject(makeError: () => Error, untilMs: number = Number.POSITIVE_INFINITY): void {
    let error: Error | undefined;
    while (!this.isEmpty && (this.#queued.at(0) as Queued<Answer>).sinceMs <= untilMs) {
      error ??= makeError();
      this.shift().reply.reject(error);
    }
  }

  /** Moves the first `count` commands to the back, and drops those among them that were cancelled. */
  #rotate(count: number): void {
    for (let left = count; left > 0; left--) {
      const queued = this.#queued.shift() as Queued<Answer>;
      if (!queued.proposal.reply.settled) this.#queued.push(queued);
    }
  }
}
