/**
 * The commit rule (Raft paper 5.3, 5.4.2), and the leader's duties once a configuration is committed.
 *
 * Invariants:
 * - commitIndex never decreases and never passes the end of the log.
 * - A leader counts replicas only for entries of its own term; earlier entries are committed with them
 *   (figure 8).
 * - The leader's own disk counts like a follower's: an entry that a majority stores without the leader is
 *   committed (thesis 10.2.1).
 */

import { appendConfiguration } from "../clients/propose.ts";
import { inForce, isJoint, isVoter, leaveJoint } from "../membership/configuration.ts";
import { currentConfiguration, type Raft } from "../raft.ts";
import { becomeFollower } from "../roles.ts";
import { type Entry, entryAt, entryBytes, termAt } from "./log.ts";

/** Raises the commit index to `index`. The log must have that entry. */
export function commitTo(raft: Raft, index: number): void {
  if (index > raft.commitIndex) raft.commitIndex = index;
}

/** Commits all entries that a majority stores. */
export function advanceCommit(raft: Raft): void {
  while (raft.role === "leader" && commitByCount(raft) && settleConfiguration(raft));
}

/**
 * Reports whether the leader has committed an entry of its own term. Until then it does not know which
 * entries are committed (8).
 */
export function hasCommittedInTerm(raft: Raft): boolean {
  return termAt(raft.log, raft.commitIndex) === raft.term;
}

/**
 * Carries out the leader's duties under a committed configuration: to leave a joint configuration (6), and to
 * step down if the leader is no longer a voter (thesis 4.2.2). Returns true if it appended a new
 * configuration.
 */
export function settleConfiguration(raft: Raft): boolean {
  const { index, configuration } = inForce(raft.history);
  if (index > raft.commitIndex || raft.role !== "leader") return false;
  if (isJoint(configuration)) {
    if (!configuration.autoLeave || raft.transfer !== null) return false;
    if (!hasCommittedInTerm(raft)) return false;
    appendConfiguration(raft, leaveJoint(configuration));
    return true;
  }
  if (!isVoter(configuration, raft.options.id)) becomeFollower(raft, raft.term, null);
  return false;
}

function commitByCount(raft: Raft): boolean {
  const { decisions, log } = raft;
  const agreed = decisions.agreedValue(currentConfiguration(raft), raft.matchOf);
  if (agreed <= raft.commitIndex) return false;
  if (!decisions.mayCommit(termAt(log, agreed), raft.term)) return false;
  for (let index = raft.commitIndex + 1; index <= agreed; index++)
    raft.uncommittedBytes -= entryBytes(entryAt(log, index) as Entry);
  commitTo(raft, agreed);
  raft.commitUnsent = true;
  return true;
}
