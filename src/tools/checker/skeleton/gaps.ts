/**
 * The instructions in a skeleton, the starter file that `--init` writes. A gap is a method whose body the student must
 * write. Names in backticks are those of raft.ts, and are translated for the other languages. Sections refer to the
 * extended Raft paper.
 */

export interface Gap {
  readonly elections?: string;
  readonly replication?: string;
  /** The reply that the empty method returns, so that it compiles. */
  readonly returns?: "VoteReply" | "AppendReply";
}

export const INTRODUCTION: readonly string[] = [
  "Fill in the gaps marked TODO, one stage at a time: first elections, then replication. The third stage, restarts, needs no new code if you keep the term, the vote and the log on the disk. Sections refer to the extended Raft paper (Ongaro and Ousterhout, 2014).",
  "A node has one timer, which calls `onTimeout` when the duration given to the last `resetTimer` has passed. `send` adds the sender and the term to a message, and never waits. Messages may be lost, late, reordered or duplicated.",
];

/** The gaps by method. That of `onMessage` comes before the code that selects a handler, which stays. */
export const GAPS: Readonly<Record<string, Gap>> = {
  onTimeout: {
    elections:
      "A follower or a candidate starts an election with `becomeCandidate`. A leader sends every peer a heartbeat with `replicate`, and resets the timer to `HEARTBEAT_MS` (§5.2).",
  },
  onMessage: {
    elections:
      "If the message has a later term, adopt it, clear the vote (`null`) and call `becomeFollower`. If it has an earlier term, call `refuse` and return. The handlers then see only the current term (§5.1).",
  },
  becomeCandidate: {
    elections:
      "Become a candidate in the next term, and vote for yourself, both on the disk and as the only one of the `votes`. Draw a new `timeoutMs` with `electionTimeout`, and reset the timer to it. Send every peer a `RequestVote` with the index and term of your last entry. In a cluster of one, you have already won (§5.2).",
  },
  becomeLeader: {
    elections:
      "Become the leader, send every peer a heartbeat at once, and reset the timer to `HEARTBEAT_MS` (§5.2).",
    replication:
      "Before you send, set each peer's `nextIndex` to just after your log, and its `matchIndex` to 0 (§5.3). Then `append` a `NO_OP`, so that entries of earlier terms commit without a client (§8).",
  },
  onRequestVote: {
    elections:
      "Grant the vote unless you have voted for another node in this term. If you grant it, record it on the disk and reset the timer to `timeoutMs` (§5.2).",
    replication:
      "Refuse a candidate whose log is behind yours. Compare the terms of the last entries first, and their indexes only if the terms are equal (§5.4.1).",
    returns: "VoteReply",
  },
  onVoteReply: {
    elections:
      "If you are still a candidate and the vote is granted, add the voter to `votes`. Call `becomeLeader` once they reach the cluster's `majority` (§5.2).",
  },
  append: {
    replication:
      "Add the command to the log with the current term, and `replicate` to every peer. Call `advanceCommit` too, since a cluster of one gets no replies (§5.3).",
  },
  replicate: {
    elections:
      "Send the peer an `AppendEntries`. For now it needs no entries, and its numbers can be 0 (§5.2).",
    replication:
      "Send a copy of up to `MAX_ENTRIES` entries from the peer's `nextIndex` on, the index and term of the entry before them, and your `commitIndex`. Advance `nextIndex` past them, so that they are sent again only after a refusal (§5.3).",
  },
  onAppendEntries: {
    elections:
      "The sender leads this term, so call `becomeFollower` and reset the timer to `timeoutMs` (§5.2).",
    replication:
      "Refuse unless your log has an entry from `prevTerm` at `prevIndex`, and reply with the index to try next: your last if your log is too short, or else `prevIndex` minus `MAX_ENTRIES`, but not below your `commitIndex`. If you accept, store the entries, and cut your log only where a term differs. The logs now match up to `prevIndex` plus the number of entries: reply with that index, and `commit` up to the leader's `commitIndex` but not beyond the match (§5.3).",
    returns: "AppendReply",
  },
  onAppendReply: {
    replication:
      "Ignore the reply unless you are the leader. After a success, raise the peer's `matchIndex` to the reply's index, never lowering it, and call `advanceCommit`. After a refusal, move `nextIndex` to just after that index, but at most to just after your log. Then `replicate` again if there are entries left to send (§5.3).",
  },
  advanceCommit: {
    replication:
      "Find the highest index that a majority has stored, from each peer's `matchIndex` and your own log. If that entry is from the current term, `commit` up to it, which applies the entries and answers their clients (§5.3, §5.4.2).",
  },
};
