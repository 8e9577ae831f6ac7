/** The kinds of rows that measure a Raft cluster. */

import type { Pair, RowPlan, SubjectPlan } from "../suite.ts";
import type { Batching, StorageKind } from "./cluster.ts";

/** The measurement of a row, for all its subjects. */
export interface Question {
  readonly measure: "commits" | "failover" | "memory" | "stable";
  readonly storage: StorageKind;
  readonly nodes: number;
  readonly clients: number;
  readonly batching: Batching;
  /** One process for the whole cluster, or one for each node. */
  readonly where: "one process" | "processes";
}

/** A row and what it measures. */
export interface RaftRow {
  readonly plan: RowPlan;
  readonly question: Question;
}

/** The defaults, from which most rows differ in one setting. */
export const USUAL: Question = {
  measure: "commits",
  storage: "memory",
  nodes: 3,
  clients: 256,
  batching: "on",
  where: "one process",
};

/** A row before its subjects are chosen. */
export interface Topic {
  readonly plan: Omit<RowPlan, "subjects" | "pairs">;
  readonly question: Question;
}

export function throughput(
  words: Pick<RowPlan, "name" | "title" | "scale">,
  differs: Partial<Question> = {},
): Topic {
  const operation = "a command from a client, committed and applied by the leader";
  return {
    plan: { ...words, operation, unit: "1/s", better: "higher" },
    question: { ...USUAL, ...differs },
  };
}

export function latency(differs: Partial<Question> = {}): Topic {
  const operation = "time from proposing a command to its result, with a single client";
  return {
    plan: {
      name: "commit-latency",
      title: "commit latency, one client",
      operation,
      unit: "ms",
      better: "lower",
    },
    question: { ...USUAL, ...differs, clients: 1 },
  };
}

export function failover(differs: Partial<Question> = {}): Topic {
  const operation = "time from stopping the leader until another node commits a command";
  return {
    plan: { name: "failover", title: "failover", operation, unit: "ms", better: "lower" },
    question: { ...USUAL, ...differs, measure: "failover", clients: 1 },
  };
}

/** Returns the row of these subjects, with those of the pairs that are complete. */
export function rowOf(
  { plan, question }: Topic,
  subjects: readonly SubjectPlan[],
  pairs: readonly Pair[],
): RaftRow {
  const names = subjects.map(({ name }) => name);
  const asked = pairs
    .filter(({ one, other }) => names.includes(one) && names.includes(other))
    // The timing of a disk decides the size of a batch, and so the number of messages.
    .map((pair): Pair => (question.storage === "disk" ? { ...pair, isSameJob: true } : pair));
  return { plan: { ...plan, subjects, pairs: asked }, question };
}
