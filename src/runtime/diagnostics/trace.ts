/**
 * Tracing: where each goroutine was started and where it waits. It is off by default, because capturing a
 * stack takes microseconds.
 */

import { callerStack, recordStarts } from "../goroutines/start-stacks.ts";
import { asyncLocal } from "../platform/async-context.ts";
import { environment } from "../platform/host.ts";
import type { AnyGoroutine } from "../running.ts";
import { followGoroutines, sched } from "../running.ts";
import { addObserver, locks, type Wait } from "../scheduler/observer.ts";
import type { Waiter } from "../scheduler/waiter.ts";
import { recordHolders } from "./holders.ts";

let waitStacks: WeakMap<Waiter, string> | null = null;

/**
 * Starts recording, for goroutine dumps and deadlock reports, where each goroutine is started and
 * where it waits, which async goroutine each wait belongs to, and who holds each lock. Set the
 * environment variable `GOROUTINE_KIT_TRACE=1` to trace from the start of the program.
 *
 * Tracing captures a stack at every wait and lock, which makes a channel round trip many times
 * slower. `stacks` finds most waits without it.
 */
export function trace(): void {
  if (waitStacks !== null) return;
  const stacks = new WeakMap<Waiter, string>();
  waitStacks = stacks;
  recordStarts();
  locks.watch = null; // a simulation's recording would end
  recordHolders(Number.POSITIVE_INFINITY);
  followGoroutines(sched.ambient ?? asyncLocal<AnyGoroutine>() ?? null);
  addObserver({ parked: (wait) => void stacks.set((wait as Wait).waiter, callerStack()) });
}

/** Reports whether tracing is on. */
export function tracing(): boolean {
  return waitStacks !== null;
}

/** The stack with which `w`, or the select it belongs to, parked, if recorded. */
export function waitStack(w: Waiter): string | undefined {
  return waitStacks?.get(w);
}

if (environment("GOROUTINE_KIT_TRACE") === "1") trace();
