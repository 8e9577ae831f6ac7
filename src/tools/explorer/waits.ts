/** Describes the goroutines of a run that has deadlocked or was stopped: where each waits, and where its loop runs. */

import {
  asDeadlocked,
  blocksOf,
  type FoundWait,
  OF_GOROUTINES,
  parkedWaits,
  type Snapshot,
  snapshotOf,
} from "../../runtime/diagnostics/report.ts";
import { type Live, liveGoroutines } from "../../runtime/goroutines/live.ts";
import { type AnyGoroutine, currentGoroutine } from "../../runtime/running.ts";
import type { Observer, Wait, WaitInfo } from "../../runtime/scheduler/observer.ts";
import type { Waiter } from "../../runtime/scheduler/waiter.ts";
import { canBlockForever, isDaemon } from "../../testing/leaks/left-behind.ts";
import { current } from "../../testing/simulation/run.ts";
import { Activity } from "../../threading/activity.ts";
import { mainActivity } from "../../threading/identity.ts";
import { OF_THREADS } from "../../threading/main.ts";
import { here, placesIn, quoted, stackOf } from "./places.ts";
import type { Failure } from "./protocol.ts";

const MOST_BLOCKS = 12;

/** Something that a goroutine has done, with the step and, if places are recorded, the stack. */
interface Event {
  readonly step: number;
  readonly error: Error | undefined;
}

export class Waits implements Observer {
  readonly #locates: boolean;
  readonly #begun = new WeakMap<Waiter, Event>();
  /** The first iteration of each goroutine's latest step, which is one of the loop that it has waited in. */
  readonly #loops = new Map<AnyGoroutine | null, Event>();

  constructor(locates: boolean) {
    this.#locates = locates;
  }

  #now(): Event {
    return { step: current()?.steps ?? 0, error: this.#locates ? here() : undefined };
  }

  parked(wait: WaitInfo): void {
    this.#begun.set((wait as Wait).waiter, this.#now());
  }

  /** Notes an iteration of a loop. */
  looped(step: number): void {
    const goroutine = currentGoroutine();
    if (this.#loops.get(goroutine)?.step !== step) this.#loops.set(goroutine, this.#now());
  }

  /** Reports whether waits for locks that began by `step` form a cycle. One that is younger may yet time out. */
  hasCycleSince(step: number): boolean {
    const old = parkedWaits().filter(({ waiter }) => (this.#begun.get(waiter)?.step ?? 0) <= step);
    return old.some(isOwnObstacle) || snapshotOf([], old, false).cycle !== undefined;
  }

  /** Deadlocks are the same if their waits are at the same lines. Beside a cycle, other waits do not count. */
  deadlock(heading: string): Failure {
    const all = asDeadlocked(this.#snapshot());
    const inCycle = all.goroutines.filter(({ id }) => all.cycle?.some((link) => link.id === id));
    const waits = (all.cycle ? inCycle : [...all.goroutines, { waits: all.unattributed }]).flatMap(
      (each) => each.waits,
    );
    const key = keyOf(waits.map(({ stack }) => stack ?? ""));
    return { verdict: "failed", text: textOf([heading], all), key: `deadlock ${key}` };
  }

  /** `stacks` are those of the loops that are to blame; by default, of all that were noted. */
  stopped(
    advice: string,
    stacks = this.#loops
      .values()
      .map(({ error }) => stackOf(error))
      .toArray(),
  ): Failure {
    const frames = new Set(stacks.map((stack) => quoted(stack).split("\n", 2).join("\n")));
    const loops = [...frames].sort().join("");
    const blocks = [advice, ...(loops === "" ? [] : [`still looping:${loops}`])];
    return {
      verdict: "stopped",
      text: textOf(blocks, this.#snapshot()),
      key: `${advice} ${keyOf(stacks)}`,
    };
  }

  #snapshot(): Snapshot {
    const waits = parkedWaits().map((found) => {
      const stack = stackOf(this.#begun.get(found.waiter)?.error).slice(1);
      return { ...found, wait: { ...found.wait, seconds: 0, stack } };
    });
    return snapshotOf(liveGoroutines(), waits, false);
  }
}

function isOwnObstacle({ goroutine, obstacles = [] }: FoundWait): boolean {
  return goroutine !== null && obstacles.some(({ actor }) => actor === goroutine);
}

function keyOf(stacks: readonly string[]): string {
  return [...new Set(stacks.flatMap((stack) => placesIn(stack).slice(0, 1)))].sort().join();
}

function textOf(first: readonly string[], all: Snapshot): string {
  const live = liveGoroutines();
  const hasThreads = live.includes(mainActivity) || live.every((each) => each instanceof Activity);
  const words = hasThreads ? OF_THREADS : OF_GOROUTINES;
  const blocks = blocksOf(all, { ...words, unattributed: "other waits" });
  const more = blocks.splice(MOST_BLOCKS).length;
  return [...first, ...blocks, ...(more > 0 ? [`(and ${more} more)`] : [])].join("\n\n");
}

/**
 * Judges what is left when a program without `main` ends. Goroutines may well wait for more work, but a wait for a lock or a
 * stuck Thread is a deadlock.
 */
export function leftAtEnd(): { readonly isStuck: boolean; readonly note: string } {
  const left = liveGoroutines().filter(
    (each) => !isDaemon(each) && (each as Live).idleIn === undefined,
  );
  const waits = parkedWaits().filter(({ goroutine }) => !isDaemon(goroutine));
  const isStuck =
    waits.some(({ obstacles }) => obstacles) || left.some((each) => each instanceof Activity);
  const stray = waits.filter(({ waiter }) => canBlockForever(waiter, [waiter.queue ?? []].flat()));
  const [count, noun] =
    left.length > 0 ? [left.length, "goroutine"] : [stray.length, "async function"];
  const note = `(ended with ${count} ${noun}${count === 1 ? "" : "s"} still waiting)\n`;
  return { isStuck, note: count > 0 ? note : "" };
}
