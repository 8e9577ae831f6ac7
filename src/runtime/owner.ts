/**
 * The goroutine or thread whose code is running.
 *
 * Invariant: `running` is the current goroutine or thread, or null if not known. An async function that
 * resumes after an `await` cannot be identified unless owners are followed, which costs an async context
 * each.
 */

import type { AsyncLocal } from "./platform/async-context.ts";
import type { Owner } from "./waiter.ts";

/** The running goroutine or thread; null if not known. */
export let running: Owner | null = null;
/** Follows owners across awaits; null while they are not followed. */
export let ambient: AsyncLocal<Owner> | null = null;

/** Sets the running goroutine or thread. */
export function setRunning(owner: Owner | null): void {
  running = owner;
}

/** Returns the caller's goroutine or thread, if known. */
export function currentOwner(): Owner | null {
  if (running !== null) return running;
  return ambient === null ? null : (ambient.get() ?? null);
}

/** Makes `currentOwner` follow async functions across their awaits; null turns this off. */
export function followOwners(local: AsyncLocal<Owner> | null): void {
  ambient = local;
  isTemporary = false;
}

let isTemporary = false;

/** Follows owners until the returned function is called, or longer if `followOwners` asks for that. */
export function followOwnersForNow(local: AsyncLocal<Owner> | undefined): () => void {
  if (ambient !== null || local === undefined) return () => {};
  ambient = local;
  isTemporary = true;
  return () => {
    if (!isTemporary) return;
    followOwners(null);
    local.disable();
  };
}

/** Calls `fn` as `owner`. If owners are followed, this includes everything that `fn` awaits. */
export function runAs<R>(owner: Owner, fn: () => R): R {
  const before = running;
  running = owner;
  try {
    return ambient === null ? fn() : ambient.run(owner, fn);
  } finally {
    running = before;
  }
}

/** A goroutine's or thread's record in the list of live ones (live.ts), linked by `older` and `newer`. */
export interface Live extends Owner {
  older: Live | null;
  newer: Live | null;
  /** Whether it stays in reports as long as it lives, even if nothing can wake it. */
  readonly stays?: boolean;
}
