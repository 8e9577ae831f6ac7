/**
 * The state of this thread that every operation reads. It is one object, since V8 compiles a field that has never
 * changed as a constant: a program pays nothing for simulations until it runs one.
 */

import type { AsyncLocal } from "./platform/async-context.ts";

/** A goroutine, or a thread of `goroutine-kit/threading`. */
export interface Owner {
  readonly id: number;
  readonly name: string;
}

interface Sched {
  /** The running goroutine or thread; null if not known. */
  running: Owner | null;
  /** Follows owners across awaits; null while they are not followed. */
  ambient: AsyncLocal<Owner> | null;
  /** True during a simulation (turn.ts). */
  simulated: boolean;
  /** True while a simulation decides who runs (turn.ts). */
  stepping: boolean;
}

// A local constant for speed; see "Hot paths" in docs/how-it-works.md.
const state: Sched = {
  running: null,
  ambient: null,
  simulated: false,
  stepping: false,
};

export const sched: Sched = state;

// ------------------------------------------------------------------------------------------ owners

// The goroutine or thread whose code is running.
//
// Invariant: `running` is the current goroutine or thread, or null if not known. An async function that
// resumes after an `await` cannot be identified unless owners are followed, which costs an async context
// each.

/** Returns the caller's goroutine or thread, if known. */
export function currentOwner(): Owner | null {
  const { running, ambient } = state;
  return running !== null || ambient === null ? running : followedOwner(ambient);
}

function followedOwner(ambient: AsyncLocal<Owner>): Owner | null {
  return ambient.get() ?? null;
}

/** Makes `currentOwner` follow async functions across their awaits; null turns this off. */
export function followOwners(local: AsyncLocal<Owner> | null): void {
  sched.ambient = local;
  isTemporary = false;
}

let isTemporary = false;

/** Follows owners until the returned function is called, or longer if `followOwners` asks for that. */
export function followOwnersForNow(local: AsyncLocal<Owner> | undefined): () => void {
  if (sched.ambient !== null || local === undefined) return () => {};
  sched.ambient = local;
  isTemporary = true;
  return () => {
    if (!isTemporary) return;
    followOwners(null);
    local.disable();
  };
}

/** Calls `fn` as `owner`. If owners are followed, this includes everything that `fn` awaits. */
export function runAs<R>(owner: Owner, fn: () => R): R {
  const before = sched.running;
  sched.running = owner;
  try {
    return sched.ambient === null ? fn() : sched.ambient.run(owner, fn);
  } finally {
    sched.running = before;
  }
}

/** A goroutine's or thread's record in the list of live ones (live.ts), linked by `older` and `newer`. */
export interface Live extends Owner {
  older: Live | null;
  newer: Live | null;
  /** Whether it stays in reports as long as it lives, even if nothing can wake it. */
  readonly stays?: boolean;
}
