// A single node for tests of the rules. A test starts it with a given log, sends it messages, and decides when its
// writes are durable.

import {
  type Append,
  type Configuration,
  configurationOf,
  type Decisions,
  type Effects,
  type Entry,
  electionTimeout,
  type Message,
  noData,
  nothingRecovered,
  persisted,
  type Raft,
  type RaftOptions,
  type ReadyRead,
  receive,
  replicate,
  type SnapshotDescription,
  startRaft,
  takeEffects,
  type Write,
} from "../../../src/raft/rules/index.ts";

export const electionTimeoutMs = 100;

export interface InitialState {
  readonly id?: number;
  readonly voters?: readonly number[];
  readonly learners?: readonly number[];
  readonly bootstrap?: Configuration;
  /** The term of each entry, from index 1 on. */
  readonly terms?: readonly number[];
  readonly entries?: readonly Entry[];
  readonly term?: number;
  readonly votedFor?: number | null;
  readonly snapshot?: SnapshotDescription;
  readonly options?: Partial<RaftOptions>;
  readonly decisions?: Decisions;
  /** True for a node with a MemoryStorage. */
  readonly isVolatile?: boolean;
}

/** The time of the first input: an election timeout after the start, so the node does not ignore vote requests. */
export const startMs = 1000;

export function startNode(initial: InitialState = {}): Raft {
  const { id = 1, voters = [1, 2, 3], learners = [], options, decisions } = initial;
  const entries = initial.entries ?? logOf(initial.terms ?? []);
  const term = initial.term ?? entries.at(-1)?.term ?? 0;
  const raft = startRaft(
    {
      id,
      bootstrap: initial.bootstrap ?? configurationOf(voters, learners),
      electionTimeoutMs,
      reader: id * 1000,
      ...options,
    },
    {
      ...nothingRecovered,
      hardState: { term, votedFor: initial.votedFor ?? null },
      snapshot: initial.snapshot ?? null,
      entries,
    },
    startMs - electionTimeoutMs,
    decisions,
  );
  raft.isVolatile = initial.isVolatile ?? false;
  return raft;
}

/** Returns entries with the given terms. The first one has the index `first`. */
export function logOf(terms: readonly number[], first = 1): Entry[] {
  return terms.map((term, i) => command(first + i, term));
}

export function command(index: number, term: number, text = `${index} of term ${term}`): Entry {
  return { index, term, kind: "command", data: bytes(text) };
}

export function noop(index: number, term: number): Entry {
  return { index, term, kind: "noop", data: noData };
}

export function bytes(text: string): Uint8Array {
  return new TextEncoder().encode(text);
}

/** The effects of one or more turns. */
export interface Drained {
  readonly messages: Message[];
  readonly writes: Write[];
  readonly committed: Entry[];
  readonly reads: ReadyRead[];
  readonly abandonedReads: number[];
  readonly effects: Effects[];
}

/** Takes effects until there are none. All writes are durable at once. */
export function drain(raft: Raft, nowMs: number = raft.nowMs): Drained {
  const drained = nothingDrained();
  for (;;) {
    replicate(raft);
    const write = note(drained, takeEffects(raft));
    if (write === null) return drained;
    persisted(raft, write.number, nowMs);
  }
}

/** Takes the current effects. Their write does not complete. */
export function drainUnwritten(raft: Raft): Drained {
  const drained = nothingDrained();
  replicate(raft);
  note(drained, takeEffects(raft));
  return drained;
}

function nothingDrained(): Drained {
  return { messages: [], writes: [], committed: [], reads: [], abandonedReads: [], effects: [] };
}

function note(drained: Drained, effects: Effects): Write | null {
  drained.effects.push(effects);
  drained.messages.push(...effects.messages);
  drained.committed.push(...effects.committed);
  drained.reads.push(...effects.reads);
  drained.abandonedReads.push(...effects.abandonedReads);
  if (effects.write !== null) drained.writes.push(effects.write);
  return effects.write;
}

/** Returns the messages of one kind. */
export function ofKind<K extends Message["kind"]>(
  messages: readonly Message[],
  kind: K,
): Extract<Message, { kind: K }>[] {
  return messages.filter((message) => message.kind === kind) as Extract<Message, { kind: K }>[];
}

/** Returns the pending appends to a node. */
export function appendsTo(raft: Raft, node: number): Append[] {
  return ofKind(drain(raft).messages, "append").filter(({ to }) => to === node);
}

/** Makes the node a candidate: its election times out, and all others grant its pre-vote. */
export function makeCandidate(raft: Raft, nowMs: number = startMs): Drained {
  electionTimeout(raft, nowMs);
  const requests = ofKind(drain(raft, nowMs).messages, "preVote");
  for (const { to, term } of requests)
    receive(
      raft,
      { kind: "preVoteReply", from: to, to: raft.options.id, term, granted: true },
      nowMs,
    );
  return drain(raft, nowMs);
}

/** Makes the node the leader of the next term, with the votes of all others. */
export function makeLeader(raft: Raft, nowMs: number = startMs): Drained {
  const { messages } = makeCandidate(raft, nowMs);
  for (const { to, term } of ofKind(messages, "vote"))
    receive(raft, { kind: "voteReply", from: to, to: raft.options.id, term, granted: true }, nowMs);
  return drain(raft, nowMs);
}

/** Makes the node leader, and commits its log with the acknowledgements of all others. */
export function makeSettledLeader(raft: Raft, nowMs: number = startMs): Raft {
  makeLeader(raft, nowMs);
  acceptAll(raft, nowMs);
  return raft;
}

/** Lets every follower acknowledge the whole log of the leader. */
export function acceptAll(raft: Raft, nowMs: number = raft.nowMs): Drained {
  const last = raft.log.offset + raft.log.entries.length - 1;
  for (const node of [...raft.progress.keys()]) accept(raft, node, last, nowMs);
  return drain(raft, nowMs);
}

export function accept(raft: Raft, from: number, matchIndex: number, nowMs = raft.nowMs): void {
  const { id: to } = raft.options;
  receive(raft, { kind: "appendAccepted", from, to, term: raft.term, matchIndex }, nowMs);
}

/** Lets a follower reject an append, with a hint where the logs may match. */
export function rejectAppend(
  raft: Raft,
  from: number,
  prevIndex: number,
  hintIndex: number,
  hintTerm: number,
): void {
  const hint = { prevIndex, hintIndex, hintTerm };
  receive(raft, { kind: "appendRejected", from, to: 1, term: raft.term, ...hint }, startMs);
}

/** Lets a follower answer the heartbeat of a round that was sent at `sentMs`. */
export function answerHeartbeat(
  raft: Raft,
  from: number,
  round: number = raft.round,
  nowMs: number = startMs,
  sentMs: number = nowMs,
): void {
  receive(raft, { kind: "heartbeatReply", from, to: 1, term: raft.term, round, sentMs }, nowMs);
}

/** Returns an append, which is empty and follows index 0 by default. */
export function appendFrom(
  from: number,
  to: number,
  term: number,
  rest: { prevIndex?: number; prevTerm?: number; entries?: readonly Entry[]; commit?: number } = {},
): Message {
  const { prevIndex = 0, prevTerm = 0, entries = [], commit = 0 } = rest;
  return { kind: "append", from, to, term, prevIndex, prevTerm, entries, commit };
}

export function heartbeatFrom(from: number, to: number, term: number, commit = 0): Message {
  return { kind: "heartbeat", from, to, term, commit, round: 1, sentMs: 0 };
}

export function voteFrom(
  from: number,
  to: number,
  term: number,
  lastIndex = 0,
  lastTerm = 0,
  cause: "timeout" | "transfer" = "timeout",
): Message {
  return { kind: "vote", from, to, term, lastIndex, lastTerm, cause };
}

/** Returns the terms of the entries in the log. */
export function termsOf(raft: Raft): number[] {
  return raft.log.entries
    .filter(({ index }) => index > raft.log.purgedIndex)
    .map(({ term }) => term);
}
