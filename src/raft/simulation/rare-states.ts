/**
 * Rare states of a cluster, in which bugs are likely, and counters of how often a run reaches them. Seeds that never
 * reach a state do not test it.
 *
 * Invariant: counting never changes the state of a node.
 */

import {
  currentConfiguration,
  type Effects,
  type Entry,
  entryAt,
  isJoint,
  isVoter,
  lastIndex,
  type Raft,
  type Role,
  termAt,
} from "../rules/index.ts";

/** A node after a turn, with a summary of its state before. */
export interface Turn {
  readonly raft: Raft;
  readonly effects: Effects;
  readonly before: Summary;
}

export interface Summary {
  readonly role: Role;
  readonly term: number;
  readonly last: Entry | undefined;
  readonly configurationIndex: number;
  readonly transferring: boolean;
}

interface RareState {
  /** The state should be reached at least once within this many seeds. */
  readonly within: number;
  readonly isReached: (turn: Turn) => boolean;
}

const becomesLeader = ({ raft, before }: Turn) =>
  raft.role === "leader" && before.role !== "leader";

const rareStates = {
  "a new leader has uncommitted entries of earlier terms": {
    within: 100,
    isReached: (turn) =>
      becomesLeader(turn) &&
      (termAt(turn.raft.log, turn.raft.commitIndex + 1) ?? turn.raft.term) < turn.raft.term,
  },
  "a leader is elected in a joint configuration": {
    within: 300,
    isReached: (turn) => becomesLeader(turn) && isJoint(currentConfiguration(turn.raft)),
  },
  "a leader steps down after removing itself": {
    within: 100,
    isReached: ({ raft, before }) =>
      before.role === "leader" &&
      raft.role !== "leader" &&
      raft.term === before.term &&
      !isVoter(currentConfiguration(raft), raft.options.id),
  },
  "a leadership transfer is abandoned": {
    within: 100,
    isReached: ({ raft, before }) =>
      before.transferring && raft.role === "leader" && raft.transfer === null,
  },
  "conflicting entries are deleted from a log": {
    within: 100,
    isReached: ({ raft, before: { last } }) =>
      last !== undefined &&
      last.index > raft.log.purgedIndex &&
      entryAt(raft.log, last.index) !== last,
  },
  "a configuration is deleted from a log": {
    within: 100,
    isReached: ({ raft: { history, log }, before: { configurationIndex } }) =>
      configurationIndex > log.purgedIndex &&
      history.every(({ index }) => index !== configurationIndex),
  },
  "the window of appends to a follower is full": {
    within: 100,
    isReached: ({ raft }) =>
      [...raft.progress.values()].some(({ inflight }) => inflight.count >= inflight.maxAppends),
  },
  "a snapshot is sent in several chunks": {
    within: 100,
    isReached: ({ effects }) =>
      effects.messages.some((message) => message.kind === "snapshotChunk" && message.offset > 0),
  },
  "a read is abandoned": {
    within: 100,
    isReached: ({ effects }) => effects.abandonedReads.length > 0,
  },
  "a snapshot includes entries that are waiting to be applied": {
    within: 5_000,
    // Counted by the cluster when a state machine restores a snapshot.
    isReached: () => false,
  },
} satisfies Record<string, RareState>;

export type RareStateName = keyof typeof rareStates;

/** The number of times that each state was reached. */
export type Reached = Record<RareStateName, number>;

export const stateNames: readonly RareStateName[] = Object.keys(rareStates) as RareStateName[];

export function nothingReached(): Reached {
  return Object.fromEntries(stateNames.map((name) => [name, 0])) as Reached;
}

/** Returns the states that this number of seeds should have reached but did not. */
export function missedIn(seeds: number, reached: Reached): readonly RareStateName[] {
  return stateNames.filter((name) => reached[name] === 0 && rareStates[name].within <= seeds);
}

/** Counts the rare states that the nodes of one cluster reach. */
export class StateWatch {
  readonly reached: Reached = nothingReached();
  readonly #summaries: WeakMap<Raft, Summary> = new WeakMap();

  /** Called after every turn of a node. */
  turned(raft: Raft, effects: Effects): void {
    const before = this.#summaries.get(raft);
    if (before !== undefined)
      for (const name of stateNames)
        if (rareStates[name].isReached({ raft, effects, before })) this.reached[name]++;
    this.#summaries.set(raft, {
      role: raft.role,
      term: raft.term,
      last: entryAt(raft.log, lastIndex(raft.log)),
      configurationIndex: raft.history.at(-1)?.index ?? 0,
      transferring: raft.transfer !== null,
    });
  }
}
