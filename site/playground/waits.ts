/** Describes the goroutines of a run that has deadlocked, with the line at which each waits. */

import {
  asDeadlocked,
  blocksOf,
  OF_GOROUTINES,
  parkedWaits,
  snapshotOf,
} from "../../src/runtime/diagnostics/report.ts";
import { liveGoroutines } from "../../src/runtime/goroutines/live.ts";
import type { Wait, WaitInfo } from "../../src/runtime/scheduler/observer.ts";
import type { Waiter } from "../../src/runtime/scheduler/waiter.ts";
import { Activity } from "../../src/threading/activity.ts";
import { mainActivity } from "../../src/threading/identity.ts";
import { OF_THREADS } from "../../src/threading/main.ts";
import { WaitAges } from "../../src/tools/explorer/deadlocks.ts";
import { placeOf } from "./program.ts";

const TOP_LEVEL = "the top level of the module";

export interface Report {
  readonly heading: string;
  /** The heading, and all that follows it. */
  readonly text: string;
  /** An error that was made at the line of each wait. */
  readonly blamed: readonly unknown[];
}

export class Waits extends WaitAges {
  /** Undefined unless the lines are wanted. */
  readonly #parkedAt: WeakMap<Waiter, Error> | undefined;

  constructor(locates: boolean) {
    super();
    this.#parkedAt = locates ? new WeakMap() : undefined;
  }

  override parked(wait: WaitInfo): void {
    super.parked(wait);
    this.#parkedAt?.set((wait as Wait).waiter, new Error());
  }

  report(heading: string, hasTopLevel: boolean): Report {
    const blamed: unknown[] = [];
    const waits = parkedWaits(placeOf).map((found) => {
      const error = this.#parkedAt?.get(found.waiter);
      const place = placeOf(error);
      if (place !== undefined) blamed.push(error);
      return { ...found, wait: { ...found.wait, seconds: 0, stack: place && `    at ${place}` } };
    });
    const live = liveGoroutines();
    const hasThreads =
      live.includes(mainActivity) ||
      mainActivity.ended ||
      (live.length > 0 && live.every((each) => each instanceof Activity));
    if (hasTopLevel && !live.includes(mainActivity)) live.unshift(mainActivity);
    const all = asDeadlocked(snapshotOf(live, waits, true));
    const goroutines = all.goroutines.map((each) =>
      each.id === mainActivity.id && !hasThreads ? { ...each, name: TOP_LEVEL } : each,
    );
    const blocks = blocksOf({ ...all, goroutines }, hasThreads ? OF_THREADS : OF_GOROUTINES);
    return { heading, text: [heading, ...blocks].join("\n\n"), blamed };
  }
}
