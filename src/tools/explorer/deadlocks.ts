/**
 * The rules by which a whole program has deadlocked, although its `main` reports nothing. They need
 * no Node, so the playground can apply them too.
 *
 * Invariant: a wait is no deadlock merely because it lasts, since a standby or an idle worker looks
 * the same. Only a cycle of locks counts while something else can still run.
 */

import { type FoundWait, parkedWaits, snapshotOf } from "../../runtime/diagnostics/report.ts";
import { type Live, liveGoroutines } from "../../runtime/goroutines/live.ts";
import type { Observer, Wait, WaitInfo } from "../../runtime/scheduler/observer.ts";
import { INTERCEPTED, type Waiter } from "../../runtime/scheduler/waiter.ts";
import { canBlockForever, isDaemon } from "../../testing/leaks/left-behind.ts";
import { current } from "../../testing/simulation/run.ts";
import { Activity } from "../../threading/activity.ts";

/** The first line of the report on each kind. */
export const HEADINGS = {
  lastingCycle: "deadlock: a cycle of locks lasts, while the rest of the program goes on",
  leftCycle: "deadlock: the program has ended, and left a cycle of locks",
  withoutMain: "deadlock: the program has no main, so Node would end it without a report",
  allBlocked:
    "deadlock: everything is blocked before the time is up. If the program may end so, leave out --for",
} as const;

/** Records when each wait of a run has begun. Add it as an observer. */
export class WaitAges implements Observer {
  readonly #begun = new WeakMap<Waiter, { readonly step: number; readonly timeMs: number }>();

  parked(wait: WaitInfo): void {
    const { steps: step = 0, elapsedMs: timeMs = 0 } = current() ?? {};
    this.#begun.set((wait as Wait).waiter, { step, timeMs });
  }

  /** Returns the waits that have lasted since that step or time. */
  begunBy(unit: "step" | "timeMs", latest: number): FoundWait[] {
    return parkedWaits().filter(({ waiter }) => (this.#begun.get(waiter)?.[unit] ?? 0) <= latest);
  }

  /** Reports whether the waits that began by `step` form a cycle. A later one may time out. */
  hasCycleSince(step: number): boolean {
    return snapshotOf([], this.begunBy("step", step), false).cycle !== undefined;
  }

  /**
   * Reports whether a program that ends at `endMs` leaves several goroutines that have been in a
   * cycle for half of that time, with no timeout and no way to cancel. One goroutine alone may use
   * its lock as a signal. Another may still unlock, so let the program run on, and ask again.
   */
  hasLeftCycle(endMs: number): boolean {
    const waits = this.begunBy("timeMs", endMs / 2).filter(
      ({ waiter }) => waiter.mode !== INTERCEPTED,
    );
    return (snapshotOf([], waits, false).cycle?.length ?? 0) > 1;
  }

  /** Returns the note for any other cycle of that age, which is no proof of a deadlock. */
  noteOnCycle(endMs: number): string {
    const { cycle } = snapshotOf([], this.begunBy("timeMs", endMs / 2), false);
    return cycle ? "(ended with a cycle of locks, which may be a deadlock)\n" : "";
  }
}

export function needsPartner({ waiter }: FoundWait): boolean {
  return canBlockForever(waiter, [waiter.queue ?? []].flat());
}

/**
 * Judges what is left when a program without `main` ends. Goroutines may well wait for more work,
 * but a wait for a lock or a stuck Thread is a deadlock. The note is empty if nothing waits.
 */
export function leftAtEnd(): { readonly isStuck: boolean; readonly note: string } {
  const left = liveGoroutines().filter(
    (each) => !isDaemon(each) && (each as Live).idleIn === undefined,
  );
  const waits = parkedWaits().filter(({ goroutine }) => !isDaemon(goroutine));
  const isStuck =
    waits.some(({ obstacles }) => obstacles) || left.some((each) => each instanceof Activity);
  const stray = waits.filter(needsPartner);
  const [count, noun] =
    left.length > 0 ? [left.length, "goroutine"] : [stray.length, "async function"];
  const note = `(ended with ${count} ${noun}${count === 1 ? "" : "s"} still waiting)\n`;
  return { isStuck, note: count > 0 ? note : "" };
}
