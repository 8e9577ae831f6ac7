/**
 * The recording of a cluster, as plain data that the worker sends to the page in chunks. It consists of moments (the
 * states of nodes), flights (messages), landings (their arrivals or losses) and beats (the steps of goroutines and
 * threads).
 */

import type { Action } from "./actions.ts";

export type Style = "go" | "threads";

export type NodeRole = "follower" | "preCandidate" | "candidate" | "leader" | "down";

/** The state of a node from `t` until its next moment. */
export interface Moment {
  readonly t: number;
  readonly node: number;
  readonly role: NodeRole;
  readonly term: number;
  readonly commit: number;
  /** The time at which its election timer fires; 0 if none is running. */
  readonly due: number;
  readonly log: readonly LogCell[];
  /** The voters in its latest configuration. */
  readonly voters: readonly number[];
  /** Set if it is down because it has learnt of its removal. */
  readonly isRemoved?: true;
}

export interface LogCell {
  readonly term: number;
  /** The value written; empty for a leader's first entry, "±" for a membership change. */
  readonly text: string;
}

/** A message. */
export interface Flight {
  readonly id: number;
  readonly from: number;
  readonly to: number;
  readonly kind: string;
  readonly sentMs: number;
  /** The expected time of arrival, later the real one. */
  arrivesMs: number;
  /** True if the link was already cut when it was sent. */
  readonly lost: boolean;
  /** The time at which it was lost in flight. */
  goneMs?: number;
  readonly entries: number;
  readonly granted: boolean;
}

/** A step or a change of state of a goroutine or thread. */
export interface Beat {
  readonly t: number;
  /** The step of the simulation. */
  readonly step: number;
  readonly node: number;
  readonly name: string;
  /** The reason of the finished wait; empty if another goroutine's step changed its state. */
  readonly waited: string;
  /** The select case that fired. */
  readonly fired: string;
  /** The received message. */
  readonly message: { readonly kind: string; readonly from: number } | null;
  /** The next wait reason, or "ready", "has lock" or "ended". */
  next: string;
  /** The cases of its waiting select. */
  cases: readonly string[] | null;
  /** True if it ran with the lock. */
  locked: boolean;
  /** False if only its state changed. */
  readonly ran: boolean;
}

/** Everything recorded since the last chunk. */
export interface Chunk {
  readonly untilMs: number;
  readonly beats: readonly Beat[];
  readonly moments: readonly Moment[];
  readonly flights: readonly Flight[];
  readonly landings: readonly Landing[];
  readonly unanswered: readonly Unanswered[];
}

/** The arrival or loss of a message. */
export interface Landing {
  readonly id: number;
  readonly ms: number;
  readonly arrived: boolean;
}

/** A request whose client has given up. */
export interface Unanswered {
  readonly t: number;
  readonly action: Action;
  /** What stood in the way of its last attempt. */
  readonly obstacle: Obstacle;
  /** False if every attempt was refused, or none reached a node. */
  readonly mayTakeEffect: boolean;
}

export type Obstacle =
  | "no power"
  | "no leader"
  | "not the leader"
  | "not caught up"
  | "last member"
  | "refused"
  | "no answer";
