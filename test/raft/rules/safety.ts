// The simulator's safety checker, with the checks that need to see each input and output of the rules.

import type { Entry, Message, Raft, ReadyRead } from "../../../src/raft/rules/index.ts";
import { fail, isSame, Safety, type Watched } from "../../../src/raft/simulation/invariants.ts";

export class RulesSafety extends Safety {
  /** Checks an entry that a node applies after the one at index `after` (state machine safety). */
  checkApplied({ id }: Watched, entry: Entry, after: number): void {
    if (entry.index !== after + 1)
      fail(`node ${id} applies entry ${entry.index} right after entry ${after}`);
    const other = this.committed[entry.index];
    if (other !== undefined && !isSame(other.entry, entry))
      fail(`node ${id} applies an entry ${entry.index} that differs from the committed one`);
  }

  /** Checks a read that is ready. `committedBefore` is the highest commit index at the time of the request. */
  checkRead({ id }: Watched, read: ReadyRead, committedBefore: number): void {
    if (read.readIndex < committedBefore)
      fail(
        `stale read: node ${id} answers read ${read.id} as of index ${read.readIndex}, ` +
          `but ${committedBefore} was committed before the request`,
      );
  }

  /**
   * Checks that an election started by a timeout does not change the term of a node that is leader or has recently
   * heard from one. `before` is the node's state before the message.
   */
  checkUndisturbed({ id, raft }: Watched, message: Message, before: Raft): void {
    if (message.kind !== "vote" || message.cause !== "timeout") return;
    const sinceMs = before.role === "leader" ? 0 : raft.nowMs - before.leaderHeardMs;
    if (sinceMs < raft.options.electionTimeoutMs && raft.term > before.term)
      fail(`node ${id} has a leader, but a vote request of node ${message.from} changes its term`);
  }
}
