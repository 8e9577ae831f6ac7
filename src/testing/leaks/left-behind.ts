/**
 * Describes what a test has left behind, for `leakCheck` and for simulations.
 *
 * A goroutine has leaked if it is alive, whatever it waits for. A plain async function is in no
 * list, so only its waits can be seen. A stray wait, which is one that belongs to no live
 * goroutine, has leaked if it can block forever. Waits for time or for a cancellation do not count,
 * since correct programs leave them behind as the losers of a `Promise.race`.
 *
 * Invariant: a daemon Thread and its waits never leak.
 */

import {
  dumpOf,
  type FoundWait,
  snapshotOf,
  unattributedLines,
  waitText,
  withHint,
} from "../../runtime/diagnostics/report.ts";
import type { Live } from "../../runtime/goroutines/live.ts";
import { type AnyGoroutine } from "../../runtime/running.ts";
import { CALL, type Waiter, type WaitQueue, type WokenBy } from "../../runtime/scheduler/waiter.ts";
import { selectOf } from "../../runtime/waits/selecting.ts";
import { STRAY_WAITS } from "../errors/hints.ts";
import { needsPartner, type WaitSites } from "./wait-sites.ts";

const ASLEEP_ADVICE =
  "\nThe check does not wait for timers. If something is only asleep, let that time pass before the test ends, or cancel it.";
const BLOCKED_ADVICE =
  "\nEnd each wait before the test ends: close its channel, release its lock, or cancel it. If nobody may receive a reply, send it on a chan(1). The loser of a Promise.race goes on waiting, so use select instead.";
const TICK_ADVICE =
  "\nA receive from a stopped ticker never ends. Receive in a select that also waits for a context, and cancel that. Unlike a Promise.race, a select withdraws the cases that lose.";

/** The queues of each parked wait. A select is one wait, with a queue for each case. */
export type Parked = ReadonlyMap<Waiter, readonly WaitQueue[]>;

export interface Leaks {
  readonly goroutines: readonly AnyGoroutine[];
  /** The waits that may belong to those goroutines or, if there are none, the stray waits that have leaked. */
  readonly waits: readonly FoundWait[];
  readonly parked: Parked;
}

export function isDaemon(g: AnyGoroutine | null): boolean {
  return (g as Live | null)?.isDaemon === true;
}

/** Returns the waiter that stands for the whole wait of `w`, which may be a case of a select. */
export function wholeOf(w: Waiter): Waiter {
  return selectOf(w)?.waiter ?? w;
}

export function parkedOf(waiters: readonly Waiter[]): Parked {
  const parked = new Map<Waiter, WaitQueue[]>();
  for (const w of waiters) parked.getOrInsert(wholeOf(w), []).push(w.queue as WaitQueue);
  return parked;
}

/** Reports whether a wait needs a partner. A select does if any case does, since a loop outlasts its timeouts. */
export function canBlockForever(waiter: Waiter, queues: readonly WaitQueue[] = []): boolean {
  // In the mode CALL no function waits: an adapter, such as that of a web stream, holds a place in the queue.
  return waiter.mode !== CALL && queues.some(needsPartner);
}

/** Formats `leaks`. A wait that no line awaits is shown with the line at which it began. */
export function reportOf({ goroutines, waits }: Omit<Leaks, "parked">, sites?: WaitSites): string {
  const withLines = waits.map((found) => {
    const stack = found.wait.stack || (sites?.stackOf(found.waiter) ?? found.wait.stack);
    return { ...found, wait: { ...found.wait, stack } };
  });
  const all = snapshotOf(goroutines, withLines, false);
  if (goroutines.length > 0) return dumpOf(all);
  const block = [STRAY_WAITS, ...unattributedLines(all.unattributed, waitText)].join("\n");
  return withLines.every(({ wait }) => wait.stack) ? block : withHint([block], "where each waits");
}

/** @param unlessBlocked the advice if no wait can block forever. */
export function adviceFor(
  { waits, parked }: Leaks,
  mayHaveTimers: boolean,
  unlessBlocked = "",
): string {
  const causesOf = (found: readonly FoundWait[]): WokenBy[] =>
    found.flatMap(({ waiter }) => parked.get(waiter) ?? []).map(({ wokenBy }) => wokenBy);
  const isAsleep = causesOf(waits).includes("time");
  const blocked = causesOf(
    waits.filter(({ waiter }) => canBlockForever(waiter, parked.get(waiter))),
  );
  return [
    mayHaveTimers || isAsleep ? ASLEEP_ADVICE : "",
    blocked.includes("partner") ? BLOCKED_ADVICE : "",
    blocked.includes("reset") ? TICK_ADVICE : "",
    blocked.length === 0 ? unlessBlocked : "",
  ].join("");
}
