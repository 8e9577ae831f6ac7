/**
 * The goroutine or thread whose code is running.
 *
 * Invariant: `running` is the current goroutine or thread, or null if not known. An async function that
 * resumes after an `await` cannot be identified unless owners are followed, which costs an async context
 * each.
 */

import type { AsyncLocal } from "./platform/async-context.ts";
import * as state from "./sched.ts";
import type { Owner } from "./waiter.ts";

// A local constant for speed; see "Hot paths" in docs/how-it-works.md.
const sched = state.sched;

/** Returns the caller's goroutine or thread, if known. */
export function currentOwner(): Owner | null {
  const { running, ambient } = sched;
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
