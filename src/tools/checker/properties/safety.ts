/**
 * Checks Raft's safety properties (Figure 3) on the events of a run. One checker serves all languages.
 *
 * Invariant: every check holds for any correct Raft, including one that sends or applies asynchronously, or that has
 * no no-op entries. A driver only has to report a node's disk before each message or command that the node emits.
 */

import {
  type DiskChange,
  type Entry,
  type Event,
  type Message,
  nameNodes,
  sameEntry,
} from "./events.ts";
import { unknownNode, Violation } from "./violation.ts";

export interface NodeState {
  readonly id: number;
  /** Index 0 is a placeholder. */
  readonly log: Entry[];
  /** The candidate that the node voted for, by term. */
  readonly votes: Map<number, number>;
  term: number;
  applied: number;
  isUp: boolean;
}

function upToDate(a: readonly Entry[], b: readonly Entry[]): boolean {
  return ((a.at(-1)?.term ?? 0) - (b.at(-1)?.term ?? 0) || a.length - b.length) >= 0;
}

const idsOf = (nodes: readonly NodeState[]): number[] => nodes.map(({ id }) => id);
const quote = (command: string): string => (command === "" ? "a no-op" : JSON.stringify(command));
const nameEntry = ({ command, term }: Entry): string => `${quote(command)} from term ${term}`;

export class Safety {
  readonly nodes: readonly NodeState[];
  readonly majority: number;
  /** False if only elections are checked. */
  readonly checksLogs: boolean;
  /** The leader of each term that has had one. */
  readonly leaders = new Map<number, number>();
  /** The committed entries by index, each with the first node that treated it as committed, and that node's term. */
  readonly committed = new Map<number, { entry: Entry; id: number; term: number }>();
  /** The first entry seen at each index and term. */
  readonly #written = new Map<string, { id: number; command: string; prevTerm: number }>();
  /** The clients' commands, with their indexes once they are committed. */
  readonly #proposed = new Map<string, number | undefined>();
  /** The last index that each node had applied when it was restarted. */
  readonly #appliedBefore = new Map<number, number>();
  #hasSeenMessage = false;

  constructor(size: number, checksLogs = true) {
    this.checksLogs = checksLogs;
    this.majority = Math.floor(size / 2) + 1;
    this.nodes = Array.from({ length: size }, (_, id) => ({
      id,
      log: [{ term: 0, command: "" }],
      votes: new Map(),
      term: 0,
      applied: 0,
      isUp: false,
    }));
  }

  /** @throws {Violation} if `event` violates a property. */
  check(event: Event): void {
    if (event.kind === "send") this.#checkMessage(event.message);
    else if (event.kind === "disk") this.#checkDisk(event);
    else if (event.kind === "apply")
      this.#checkApply(this.node(event.id), event.index, event.command);
    else if (event.kind === "propose") this.#proposed.set(event.command, undefined);
    else if (event.kind === "acknowledge") this.#checkAcknowledgement(event.id, event.command);
    else if (event.kind === "start") this.#start(this.node(event.id));
    else if (event.kind === "stop") this.node(event.id).isUp = false;
  }

  node(id: number): NodeState {
    const node = this.nodes[id];
    if (node !== undefined) return node;
    throw unknownNode(id, this.nodes.length);
  }

  /** The index at which a client's command was first committed. */
  indexOf(command: string): number | undefined {
    return this.#proposed.get(command);
  }

  votersOf(candidate: number, term: number): number[] {
    return idsOf(this.nodes.filter(({ votes }) => votes.get(term) === candidate));
  }

  holders(index: number, entry: Entry | undefined): NodeState[] {
    return this.nodes.filter(({ log }) => sameEntry(log[index], entry));
  }

  #start(node: NodeState): void {
    if (node.applied > 0) this.#appliedBefore.set(node.id, node.applied);
    node.isUp = true;
    node.applied = 0;
  }

  #checkDisk({ id, term, kept, added }: DiskChange): void {
    const node = this.node(id);
    const termBefore = node.term;
    const removed = node.log.splice(kept);
    for (const entry of added) node.log.push(entry);
    node.term = term;
    if (term < termBefore) {
      const text = `Node ${id} went back from term ${termBefore} to term ${term}.`;
      throw new Violation("Forgotten term", text, { nodes: [id], term: termBefore });
    }
    if (!this.checksLogs) return;
    for (const [offset, entry] of removed.entries()) {
      const index = kept + offset;
      if (!sameEntry(entry, node.log[index])) this.#checkRemoval(node, index, entry, termBefore);
    }
    for (let index = kept; index < node.log.length; index++) this.#checkMatching(node, index);
  }

  #checkRemoval({ id, term }: NodeState, index: number, entry: Entry, termBefore: number): void {
    const what = `entry ${index} (${nameEntry(entry)})`;
    const commit = this.committed.get(index);
    // A deposed leader may still overwrite the entry on a node that has not heard of the term that committed it.
    if (commit !== undefined && sameEntry(entry, commit.entry) && termBefore >= commit.term) {
      const text = `Node ${id} deleted ${what}, which was committed in term ${commit.term}.`;
      throw new Violation("Lost commit", text, { nodes: [id], index });
    }
    if (this.leaders.get(term) === id) {
      const text = `Node ${id}, the leader of term ${term}, deleted its ${what}.`;
      throw new Violation("Leader Append-Only", text, { nodes: [id], index });
    }
  }

  /** Checks Log Matching. By induction, it is enough to compare the command and the term of the previous entry. */
  #checkMatching({ id, log }: NodeState, index: number): void {
    const { term, command } = log[index] as Entry;
    const prevTerm = log[index - 1]?.term ?? 0;
    const key = `${index} ${term}`;
    const first = this.#written.getOrInsert(key, { id, command, prevTerm });
    if (first.command === command && first.prevTerm === prevTerm) return;
    const difference =
      first.command === command
        ? `It follows an entry from term ${prevTerm}, but on node ${first.id} it followed one from term ${first.prevTerm}.`
        : `It holds ${quote(command)}, but on node ${first.id} it held ${quote(first.command)}.`;
    const text = `Node ${id} stored an entry from term ${term} at index ${index}. ${difference}`;
    const at = first.command === command ? index - 1 : index;
    throw new Violation("Log Matching", text, { nodes: [id, first.id], index: at });
  }

  #checkMessage({ from, to, term, body }: Message): void {
    this.#hasSeenMessage = true;
    const [sender, receiver] = [this.node(from), this.node(to)];
    if (body.kind === "AppendEntries") this.#checkLeader(sender, term);
    else if (body.kind === "RequestVote") this.#checkVote(sender, term, from);
    else if (body.kind === "VoteReply") {
      if (!("granted" in body))
        throw new Violation("Invalid program", 'A VoteReply must have a "granted" field.');
      if (body.granted) this.#checkVote(sender, term, receiver.id);
    }
  }

  #checkVote({ id, votes }: NodeState, term: number, candidate: number): void {
    const first = votes.getOrInsert(term, candidate);
    if (this.node(candidate).votes.get(term) !== candidate) {
      const text = `Node ${id} voted for node ${candidate} in term ${term}, in which node ${candidate} has not asked for votes.`;
      throw new Violation("Stale term", text, { nodes: [id], term });
    }
    if (first === candidate) return;
    const name = (other: number) => (other === id ? "itself" : `node ${other}`);
    const text = `In term ${term}, node ${id} voted for ${name(first)} and then for ${name(candidate)}.`;
    throw new Violation("Double vote", text, { nodes: [id], term });
  }

  #checkLeader(node: NodeState, term: number): void {
    const { id } = node;
    const known = this.leaders.get(term);
    if (known === id) return;
    if (known !== undefined) {
      const text = `Nodes ${known} and ${id} both sent AppendEntries as the leader of term ${term}.`;
      throw new Violation("Election Safety", text, { nodes: [id, known], term });
    }
    this.leaders.set(term, id);
    const voters = this.votersOf(id, term);
    if (voters.length < this.majority) {
      const who = voters.length === 0 ? "no node" : `only ${nameNodes(voters)}`;
      const text = `Node ${id} sent AppendEntries as the leader of term ${term}, but ${who} voted for it in that term. It needs ${this.majority} of ${this.nodes.length} votes.`;
      throw new Violation("Election Safety", text, { nodes: [id], term });
    }
    for (const [index, commit] of this.committed) {
      if (commit.term >= term || sameEntry(node.log[index], commit.entry)) continue;
      const text = `Node ${id} won term ${term} without entry ${index} (${nameEntry(commit.entry)}), which was committed in term ${commit.term}.`;
      throw new Violation("Leader Completeness", text, { nodes: [id], index, term });
    }
  }

  #checkApply(node: NodeState, index: number, command: string): void {
    const { id, log, applied } = node;
    const focus = { nodes: [id], index };
    node.applied = index;
    if (!this.#hasSeenMessage && this.nodes.length > 1 && index > 0) {
      const text = `Node ${id} applied an entry before any message was sent. Nodes must send every message through Cluster.network.`;
      throw new Violation("Invalid program", text);
    }
    if (!this.checksLogs) return;
    // A node may keep its own no-op entries, and the repeats of a retried command (§8), from the state machine.
    const isDue = (text: string) =>
      this.#proposed.has(text) && (this.indexOf(text) ?? index) > applied;
    if (index <= applied || log.slice(applied + 1, index).some((entry) => isDue(entry.command))) {
      const hint =
        this.#appliedBefore.get(id) === index - 1
          ? " That is where it left off before its restart. If a separate goroutine or thread applies entries, stop must wait for it to end."
          : "";
      const text = `Node ${id} applied entry ${index} when entry ${applied + 1} was next.${hint}`;
      throw new Violation("Apply order", text, focus);
    }
    const entry = log[index];
    const isMaskedRepeat =
      (this.indexOf(entry?.command ?? "") ?? index) <= applied && !this.#proposed.has(command);
    if (entry === undefined || (entry.command !== command && !isMaskedRepeat)) {
      const stored = entry === undefined ? "no entry" : quote(entry.command);
      const text = `Node ${id} applied ${quote(command)} at index ${index}, where its log has ${stored}.`;
      throw new Violation("Apply order", text, focus);
    }
    for (let next = applied + 1; next <= index; next++) this.#checkCommit(node, next);
  }

  /** Fails if a node without the entry could still win an election, whether or not it does in this run. */
  #checkCommit({ id, term, log }: NodeState, index: number): void {
    const entry = log[index] as Entry;
    const first = this.committed.get(index);
    if (first !== undefined) {
      if (sameEntry(first.entry, entry)) return;
      const text = `At index ${index}, node ${id} applied ${nameEntry(entry)}, but node ${first.id} had applied ${nameEntry(first.entry)}.`;
      throw new Violation("State Machine Safety", text, { nodes: [id, first.id], index });
    }
    const what = `In term ${term}, node ${id} committed entry ${index} (${nameEntry(entry)})`;
    const holders = this.holders(index, entry);
    if (holders.length < this.majority) {
      const text = `${what}, which is stored only on ${nameNodes(idsOf(holders))}. A majority is ${this.majority} of ${this.nodes.length}.`;
      throw new Violation("Commit without a majority", text, { nodes: [id], index });
    }
    for (const rival of this.nodes.filter((node) => !holders.includes(node))) {
      const voters = this.nodes.filter((voter) => upToDate(rival.log, voter.log));
      if (voters.length < this.majority) continue;
      const text = `${what}. But node ${rival.id}, whose log ends in term ${rival.log.at(-1)?.term}, could still be elected by ${nameNodes(idsOf(voters))} and overwrite it.`;
      throw new Violation("Unsafe commit", text, { nodes: [id, rival.id], index });
    }
    this.committed.set(index, { entry, id, term });
    if (this.#proposed.has(entry.command))
      this.#proposed.set(entry.command, this.indexOf(entry.command) ?? index);
  }

  /** A node may answer its client after the commit but before it applies the command. */
  #checkAcknowledgement(id: number, command: string): void {
    if (this.committed.size > 0 && this.leaders.size === 0 && this.nodes.length > 1) {
      const text =
        'It commits without any message of the kind "AppendEntries", by which the checker recognises leaders.';
      throw new Violation("Invalid program", text);
    }
    if (this.indexOf(command) !== undefined) return;
    const node = this.node(id);
    const index = node.log.findIndex((entry) => entry.command === command);
    const what = `A client was told that node ${id} had committed ${quote(command)}`;
    if (index < 0) {
      throw new Violation(
        "False acknowledgement",
        `${what}, but the command is not in that node's log.`,
        {
          nodes: [id],
        },
      );
    }
    const holders = this.holders(index, node.log[index]);
    if (holders.length >= this.majority) return this.#checkCommit(node, index);
    const text = `${what}, but it is stored only on ${nameNodes(idsOf(holders))}.`;
    throw new Violation("False acknowledgement", text, { nodes: [id], index });
  }
}
