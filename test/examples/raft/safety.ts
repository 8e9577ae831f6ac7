// Raft's safety properties (Figure 3), checked on the events of a run. One checker serves all four programs.

import type { Entry } from "../../../examples/27-raft/raft.ts";

/** A node and its disk at the time of an event. */
interface State {
  readonly id: number;
  readonly term: number;
  readonly log: readonly Entry[];
}

export type Event =
  | (State & { readonly kind: "start" | "send" | "lead" })
  | (State & { readonly kind: "vote"; readonly candidate: number })
  | (State & { readonly kind: "apply"; readonly index: number; readonly command: string })
  | { readonly kind: "acknowledge"; readonly command: string };

function same(a: Entry | undefined, b: Entry | undefined): boolean {
  return a?.term === b?.term && a?.command === b?.command;
}

function upToDate(a: readonly Entry[], b: readonly Entry[]): boolean {
  return ((a.at(-1)?.term ?? 0) - (b.at(-1)?.term ?? 0) || a.length - b.length) >= 0;
}

export class Safety {
  readonly leaders = new Map<number, number>();
  /** The committed entries by index, each with the term in which it was first applied. */
  readonly committed = new Map<number, { entry: Entry; term: number }>();
  readonly #nodes: { term: number; log: readonly Entry[]; applied: number }[];
  readonly #facts = new Map<string, unknown>();

  constructor(size: number) {
    this.#nodes = Array.from({ length: size }, () => ({ term: 0, log: [], applied: 0 }));
  }

  /** Throws an error that names the property if `event` violates one. */
  check(event: Event): void {
    if (event.kind === "acknowledge") {
      if ([...this.committed.values()].some(({ entry }) => entry.command === event.command)) return;
      throw new Error(`false acknowledgement: "${event.command}" is not committed`);
    }
    const node = this.#nodes[event.id];
    if (node === undefined) throw new Error(`no node ${event.id}`);
    if (event.term < node.term) throw new Error(`forgotten term: node ${event.id}`);
    this.#checkLog(event, node.log);
    [node.term, node.log] = [event.term, [...event.log]];

    if (event.kind === "start") node.applied = 0;
    if (event.kind === "lead") this.#checkLeader(event);
    if (event.kind === "vote") {
      this.#agree(`two votes: node ${event.id} in term ${event.term}`, event.candidate);
    }
    if (event.kind === "apply") {
      if (event.index !== ++node.applied) throw new Error(`applied out of order: ${event.index}`);
      this.#agree(`state machine safety: index ${event.index}`, event.command);
      if (!this.committed.has(event.index)) this.#checkCommit(event, event.index);
    }
  }

  #agree(fact: string, value: unknown): void {
    const known = this.#facts.get(fact) ?? value;
    if (known !== value) throw new Error(`${fact}: ${JSON.stringify([known, value])}`);
    this.#facts.set(fact, value);
  }

  #checkLog({ id, term, log }: State, before: readonly Entry[]): void {
    for (let index = 1; index < Math.max(log.length, before.length); index++) {
      const [entry, old] = [log[index], before[index]];
      if (same(entry, old) && same(log[index - 1], before[index - 1])) continue;
      if (old && this.leaders.get(term) === id) throw new Error(`leader append-only: node ${id}`);
      if (old && same(old, this.committed.get(index)?.entry)) {
        throw new Error(`lost commit: node ${id} dropped index ${index}`);
      }
      if (entry === undefined) continue;
      // By induction, logs that share an index and its term share everything before it.
      const content = `${entry.command} after term ${log[index - 1]?.term}`;
      this.#agree(`log matching: index ${index}, term ${entry.term}`, content);
    }
  }

  #checkLeader({ id, term, log }: State): void {
    if ((this.leaders.get(term) ?? id) !== id) throw new Error(`election safety: term ${term}`);
    this.leaders.set(term, id);
    for (const [index, commit] of this.committed) {
      if (commit.term < term && !same(log[index], commit.entry)) {
        throw new Error(`leader completeness: node ${id} lacks index ${index}`);
      }
    }
  }

  /** Fails if a node without the entry could still win an election, whether or not it does in this run. */
  #checkCommit({ term, log }: State, index: number): void {
    const entry = log[index] as Entry;
    this.committed.set(index, { entry, term });
    for (const [id, rival] of this.#nodes.entries()) {
      const voters = this.#nodes.filter((voter) => upToDate(rival.log, voter.log));
      if (!same(rival.log[index], entry) && voters.length > this.#nodes.length / 2) {
        throw new Error(`early commit: node ${id} could be elected without index ${index}`);
      }
    }
  }
}
