/**
 * Goroutine profiles: the number of goroutines of each kind, and how long they have waited. A dump names every
 * goroutine; a profile counts them, so it stays short however many there are.
 */

import { secondsWaited } from "../runtime/diagnostics/report.ts";
import { mustBe } from "../runtime/errors/arguments.ts";
import { goroutineLeaks, liveGoroutines } from "../runtime/goroutines/live.ts";
import { startStack } from "../runtime/goroutines/start-stacks.ts";
import { type AnyGoroutine } from "../runtime/running.ts";
import type { GoroutineLeak } from "../runtime/scheduler/observer.ts";
import { occupiedQueues } from "../runtime/scheduler/waiter.ts";
import { coarseSecond } from "../runtime/time/clock.ts";
import { selectOf } from "../runtime/waits/selecting.ts";

/** The waits with the same reason. */
export interface WaitTotals {
  /** The number of waits. */
  readonly count: number;
  /** Go's wait reason: `chan receive`, `select`, `sleep` ... */
  readonly reason: string;
  /** The duration of the longest wait, to about a second; 0 below two seconds. */
  readonly longestSeconds: number;
}

/** The goroutines with the same name, wait reason and place of start. */
export interface GoroutineTotals {
  /** The number of goroutines. */
  readonly count: number;
  /** The name of their function, or of the thread. */
  readonly name: string;
  /**
   * Go's wait reason. Null if they run or await a promise, and if it is not known which waits are theirs (see
   * `GoroutineProfile.waits`).
   */
  readonly reason: string | null;
  /** The duration of the longest of their waits, to about a second; 0 below two seconds. */
  readonly longestSeconds: number;
  /** The stack of the call that started them; null unless tracing is on. */
  readonly started: string | null;
}

/** The result of `goroutineProfile`: plain data, for `JSON.stringify` or `profileText`. */
export interface GoroutineProfile {
  /** The number of live goroutines. */
  readonly total: number;
  /** The live goroutines, the largest group first. */
  readonly goroutines: readonly GoroutineTotals[];
  /** The waits of async functions that are not known to belong to a certain goroutine, the largest group first. */
  readonly waits: readonly WaitTotals[];
  /** The goroutines that were garbage-collected since nothing could wake them, the largest group first. */
  readonly leaked: readonly GoroutineLeak[];
}

interface Wait {
  readonly reason: string;
  readonly seconds: number;
}

/**
 * Counts the goroutines of this thread by name and wait reason. Takes one to two microseconds for each goroutine,
 * during which nothing else runs.
 */
export function goroutineProfile(): GoroutineProfile {
  const live = liveGoroutines();
  const living = new Set<AnyGoroutine>(live);
  const { known, unknown } = parkedWaits(living);
  const goroutines = new Totals<GoroutineTotals>();
  for (const g of live) {
    const wait = known.get(g);
    const reason = wait?.reason ?? null;
    const started = startStack(g) ?? null;
    const { name } = g;
    goroutines.add(`${name}\n${reason}\n${started}`, wait?.seconds ?? 0, { name, reason, started });
  }
  const waits = new Totals<WaitTotals>();
  for (const { reason, seconds } of unknown) waits.add(reason, seconds, { reason });
  return {
    total: live.length,
    goroutines: goroutines.list(),
    waits: waits.list(),
    leaked: goroutineLeaks(),
  };
}

function parkedWaits(living: ReadonlySet<AnyGoroutine>): {
  known: Map<AnyGoroutine, Wait>;
  unknown: Wait[];
} {
  const known = new Map<AnyGoroutine, Wait>();
  const unknown: Wait[] = [];
  const selects = new Set<unknown>();
  const now = coarseSecond();
  for (const queue of occupiedQueues()) {
    for (let w = queue.first; w !== null; w = w.later) {
      const select = selectOf(w);
      if (select !== undefined) {
        if (selects.has(select)) continue;
        selects.add(select);
      }
      const reason = select === undefined ? queue.reason : "select";
      const wait = { reason, seconds: secondsWaited(w, now) };
      const goroutine = w.owner;
      if (goroutine !== null && living.has(goroutine) && !known.has(goroutine))
        known.set(goroutine, wait);
      else unknown.push(wait);
    }
  }
  return { known, unknown };
}

/** Groups entries by a key. */
class Totals<T extends { readonly count: number; readonly longestSeconds: number }> {
  readonly #byKey: Map<string, { count: number; longestSeconds: number }> = new Map();

  add(key: string, seconds: number, what: Omit<T, "count" | "longestSeconds">): void {
    const total = this.#byKey.get(key);
    if (total === undefined) {
      this.#byKey.set(key, { count: 1, ...what, longestSeconds: seconds });
      return;
    }
    total.count++;
    total.longestSeconds = Math.max(total.longestSeconds, seconds);
  }

  list(): T[] {
    return [...this.#byKey.values()].sort((a, b) => b.count - a.count) as unknown as T[];
  }
}

/** Formats a profile: a line for each kind of goroutine, similar to Go's `goroutine?debug=1`. */
export function profileText(profile: GoroutineProfile): string {
  if (profile?.goroutines === undefined)
    throw new TypeError(
      mustBe("profileText: profile", "the result of goroutineProfile()", profile),
    );
  const { total, goroutines, waits, leaked } = profile;
  const lines = [`goroutine profile: total ${total}`];
  for (const { count, name, reason, longestSeconds, started } of goroutines) {
    lines.push(`${count} x ${name} [${waitText(reason ?? "awake or awaiting", longestSeconds)}]`);
    if (started !== null) lines.push("started by", started);
  }
  if (waits.length > 0) lines.push("waits of the async goroutines above, or of callbacks:");
  for (const { count, reason, longestSeconds } of waits) {
    lines.push(`${count} x [${waitText(reason, longestSeconds)}]`);
  }
  if (leaked.length > 0) lines.push("leaked, and collected since nothing could wake them:");
  for (const { count, name, reason } of leaked) {
    lines.push(`${count} x ${name}${reason === undefined ? "" : ` [${reason}]`}`);
  }
  return lines.join("\n");
}

function waitText(reason: string, longestSeconds: number): string {
  return longestSeconds === 0 ? reason : `${reason}, up to ${longestSeconds} s`;
}
