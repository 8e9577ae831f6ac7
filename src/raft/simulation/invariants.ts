/**
 * The safety checker: after every step of a cluster, it checks the five safety properties of Raft (Raft paper, figure
 * 3) and further invariants of the rules. One Safety object checks a whole cluster, across restarts.
 *
 * Invariant: the checker never changes the state of a node. It throws SafetyViolation if a property does not hold.
 */

import {
  type Configuration,
  decisions,
  decodeConfiguration,
  describeConfiguration,
  type Entry,
  entryAt,
  type HardState,
  holdsLease,
  lastIndex,
  type MembershipChange,
  type Message,
  type Raft,
  termAt,
} from "../rules/index.ts";

/** The known state of a node's disk. */
export interface WatchedDisk {
  readonly hardState: HardState;
  /** Returns the last index of the log or the snapshot. */
  lastIndex(): number;
  /** Returns the term of the entry at `index`, or undefined if neither the log nor the snapshot has it. */
  termAt(index: number): number | undefined;
}

/** The parts of a node that are checked. `raft` is a new object after each restart. */
export interface Watched {
  readonly id: number;
  readonly raft: Raft;
  readonly disk: WatchedDisk;
}

/** A safety property of Raft does not hold. */
export class SafetyViolation extends Error {
  override readonly name = "SafetyViolation";
}

/** A committed entry. `inTerm` is the term of the first node that knew of the commit, so it was committed by then. */
export interface Committed {
  readonly entry: Entry;
  readonly inTerm: number;
}

/** The state of a node at its last check, since its last restart. */
interface Life {
  term: number;
  commitIndex: number;
  appliedIndex: number;
  /** The last entry of its log, when it was last leader, and the term in which it was. */
  leaderLast: Entry | undefined;
  leaderTerm: number;
  /** The entries that were checked for log matching, by index. */
  checked: (Entry | undefined)[];
}

/** Checks the nodes of one cluster. */
export class Safety {
  /** The leader of each term. */
  private readonly leaders = new Map<number, number>();
  /** The candidate that got the vote, by voter and term. */
  private readonly votes = new Map<string, number>();
  /** All entries that were in any log, by index and term. */
  private readonly known = new Map<string, { data: Uint8Array; prevTerm: number | undefined }>();
  protected readonly committed: (Committed | undefined)[] = [];
  private readonly leading = new Set<Raft>();
  private readonly lives = new WeakMap<Raft, Life>();
  /** The highest commit index of any node so far. */
  committedIndex = 0;
  /** The origin of the first node that knew it to be committed. */
  origin: string | null = null;

  /** Checks the state of a node after a step. */
  check(node: Watched): void {
    const life = this.lifeOf(node.raft);
    this.checkMonotonicity(node.raft, life);
    this.checkLogMatching(node, life);
    this.checkCommitted(node);
    this.checkElection(node, life);
    checkOrder(node);
  }

  /** Checks a message that a node sends: what it promises must be on disk. */
  checkSent({ id, raft, disk }: Watched, message: Message): void {
    if (message.kind === "voteReply" && message.granted) {
      const key = `${id} in term ${message.term}`;
      const before = this.votes.get(key);
      if (before !== undefined && before !== message.to)
        fail(`two votes of node ${key}: for ${before} and for ${message.to}`);
      this.votes.set(key, message.to);
      const { term, votedFor } = disk.hardState;
      if (term < message.term || (term === message.term && votedFor !== message.to))
        fail(`the vote of node ${key} was sent before it was on disk`);
    }
    if (message.kind === "appendAccepted" && message.term === raft.term) {
      const { matchIndex } = message;
      if (disk.lastIndex() < matchIndex)
        fail(
          `node ${id} acknowledges entry ${matchIndex}, but its disk ends at ${disk.lastIndex()}`,
        );
      const onDisk = disk.termAt(matchIndex);
      if (onDisk !== undefined && onDisk !== (termAt(raft.log, matchIndex) ?? onDisk))
        fail(`node ${id} acknowledges entry ${matchIndex}, but its disk has a different one`);
    }
  }

  /** Checks a command that a state machine is about to apply. `known` has the commands that any node has applied. */
  checkCommand(
    id: number,
    index: number,
    command: Uint8Array,
    known: Map<number, Uint8Array>,
  ): void {
    const other = known.get(index);
    if (other === undefined) known.set(index, command);
    else if (!isEqual(other, command))
      fail(`state machine safety: node ${id} applies a different command ${index} than others`);
  }

  /** Returns the commands that any node has committed, in log order. */
  committedCommands(): Entry[] {
    return this.committed.flatMap((known) => (known?.entry.kind === "command" ? known.entry : []));
  }

  /** Checks the configuration that a node returns for a membership change. */
  checkChanged(id: number, changes: readonly MembershipChange[], answer: Configuration): void {
    const last = new Map(changes.map(({ kind, node }) => [node, kind]));
    for (const [node, kind] of last) {
      const votes = answer.voters.includes(node);
      const learns = answer.learners.includes(node);
      if (votes !== (kind === "addVoter") || learns !== (kind === "addLearner"))
        fail(`node ${id} reports success for ${kind} ${node}: ${describeConfiguration(answer)}`);
    }
    const text = describeConfiguration(answer);
    const isCommitted = this.committed.some(
      (known) =>
        known?.entry.kind === "configuration" &&
        describeConfiguration(decodeConfiguration(known.entry.data)) === text,
    );
    if (!isCommitted) fail(`node ${id} reports configuration ${text}, which was never committed`);
  }

  /**
   * Checks that no leader of an earlier term still holds a lease when a new one is elected (thesis 6.4.1). `nowOf`
   * returns the time by the clock of a leader, or null if it is down.
   */
  checkLeases(elected: Raft, nowOf: (leader: Raft) => number | null): void {
    for (const leader of this.leading) {
      if (leader.term >= elected.term) continue;
      const nowMs = nowOf(leader);
      if (nowMs !== null && holdsLease({ ...leader, decisions, nowMs }))
        fail(
          `node ${elected.options.id} is elected leader of term ${elected.term}, ` +
            `but node ${leader.options.id} still holds a lease of term ${leader.term}`,
        );
    }
  }

  private lifeOf(raft: Raft): Life {
    const life = this.lives.get(raft);
    if (life !== undefined) return life;
    const fresh = {
      term: raft.term,
      commitIndex: 0,
      appliedIndex: 0,
      leaderLast: undefined,
      leaderTerm: 0,
      checked: [],
    };
    this.lives.set(raft, fresh);
    return fresh;
  }

  private checkMonotonicity(raft: Raft, life: Life): void {
    const { term, commitIndex, appliedIndex } = raft;
    if (term < life.term || commitIndex < life.commitIndex || appliedIndex < life.appliedIndex)
      fail(`the term, commit index or applied index of node ${raft.options.id} has decreased`);
    Object.assign(life, { term, commitIndex, appliedIndex });
  }

  /** Checks log matching by induction: all entries with the same index and term are equal and follow the same term. */
  private checkLogMatching({ raft }: Watched, life: Life): void {
    for (let index = lastIndex(raft.log); index > raft.log.purgedIndex; index--) {
      const entry = entryAt(raft.log, index) as Entry;
      if (life.checked[index] === entry) break;
      life.checked[index] = entry;
      const key = `entry ${index} of term ${entry.term}`;
      const prevTerm = termAt(raft.log, index - 1);
      const known = this.known.get(key);
      if (known === undefined) this.known.set(key, { data: entry.data, prevTerm });
      else if (!isEqual(known.data, entry.data) || known.prevTerm !== prevTerm)
        fail(`log matching: ${key} differs on node ${raft.options.id}`);
    }
  }

  /** Checks that committed entries are never lost, and are the same on all nodes. */
  private checkCommitted({ raft }: Watched): void {
    const { log, commitIndex } = raft;
    for (let index = commitIndex; index > log.purgedIndex; index--) {
      const entry = entryAt(log, index);
      if (entry === undefined) fail(`node ${raft.options.id} lacks the committed entry ${index}`);
      const other = this.committed[index]?.entry;
      if (other === entry) break;
      if (other === undefined) {
        this.committed[index] = { entry, inTerm: raft.term };
        for (const leader of this.leading) this.checkHas(leader, index);
      } else if (!isSame(other, entry))
        fail(`node ${raft.options.id} has committed a different entry ${index} than others`);
    }
    this.committedIndex = Math.max(this.committedIndex, commitIndex);
    if (raft.originIndex <= commitIndex) this.origin ??= raft.origin;
  }

  /** Checks election safety, leader append-only and leader completeness. */
  private checkElection({ raft }: Watched, life: Life): void {
    if (raft.role !== "leader") {
      this.leading.delete(raft);
      return;
    }
    const { id } = raft.options;
    this.leading.add(raft);
    const other = this.leaders.get(raft.term);
    if (other !== undefined && other !== id)
      fail(`election safety: nodes ${other} and ${id} are both leader of term ${raft.term}`);
    this.leaders.set(raft.term, id);
    if (life.leaderTerm === raft.term && life.leaderLast !== undefined) {
      const { index } = life.leaderLast;
      if (index > raft.log.purgedIndex && entryAt(raft.log, index) !== life.leaderLast)
        fail(`leader append-only: node ${id} has replaced entry ${index}`);
    }
    if (life.leaderTerm !== raft.term) this.checkCompleteness(raft);
    life.leaderTerm = raft.term;
    life.leaderLast = entryAt(raft.log, lastIndex(raft.log));
  }

  /** Checks that a new leader's log has all entries that were committed in earlier terms. */
  private checkCompleteness(leader: Raft): void {
    for (let index = leader.log.purgedIndex + 1; index <= this.committedIndex; index++)
      this.checkHas(leader, index);
  }

  private checkHas({ options, log, term, role }: Raft, index: number): void {
    const known = this.committed[index];
    if (role !== "leader" || known === undefined) return;
    if (index <= log.purgedIndex || known.inTerm >= term) return;
    if (termAt(log, index) !== known.entry.term)
      fail(`leader completeness: node ${options.id} of term ${term} lacks entry ${index}`);
  }
}

/** Checks the order of a node's indexes: purged <= snapshot <= applied <= delivered <= committed <= last. */
function checkOrder({ raft }: Watched): void {
  const { log, snapshot, appliedIndex, deliveredIndex, commitIndex } = raft;
  const isRestoring = log.purgedIndex > deliveredIndex || deliveredIndex > appliedIndex;
  const order = [appliedIndex, deliveredIndex, commitIndex, lastIndex(log)];
  if (!isRestoring) order.unshift(log.purgedIndex, snapshot?.index ?? 0);
  order.forEach((value, i) => {
    if (i > 0 && value < (order[i - 1] as number))
      fail(`the indexes of node ${raft.options.id} are out of order: ${order.join(" ")}`);
  });
  const { stableIndex, handedIndex } = raft.durability;
  if (stableIndex > handedIndex || handedIndex > lastIndex(log))
    fail(
      `node ${raft.options.id}: the durable index is ${stableIndex}, the last index sent to disk ` +
        `${handedIndex}, and the last index of the log ${lastIndex(log)}`,
    );
}

export function isSame(one: Entry, other: Entry): boolean {
  return one.term === other.term && isEqual(one.data, other.data);
}

function isEqual(one: Uint8Array, other: Uint8Array): boolean {
  return (
    one === other || (one.length === other.length && one.every((byte, i) => byte === other[i]))
  );
}

export function fail(what: string): never {
  throw new SafetyViolation(what);
}
