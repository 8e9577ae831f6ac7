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
import { firstPlaceIn, here, placeKeyOf, quoted, stackOf } from "./places.ts";
import type { Failure } from "./protocol.ts";

const MOST_BLOCKS = 12;

/** The beginning of a wait. It has a stack only if places are recorded. */
interface Beginning {
  readonly step: number;
  readonly timeMs: number;
  readonly error: Error | undefined;
}

export class Waits implements Observer {
  readonly #locates: boolean;
  readonly #begun = new WeakMap<Waiter, Beginning>();
  /** The stack of each goroutine's loop. */
  readonly #loops = new Map<AnyGoroutine | null, Error | undefined>();

  constructor(locates: boolean) {
    this.#locates = locates;
  }

  parked(wait: WaitInfo): void {
    const { steps: step = 0, elapsedMs: timeMs = 0 } = current() ?? {};
    const error = this.#locates ? here() : undefined;
    this.#begun.set((wait as Wait).waiter, { step, timeMs, error });
  }

  /** Call it at the first iteration of a step, which is one of the loop that the goroutine has waited in. */
  looped(): void {
    this.#loops.set(currentGoroutine(), here());
  }

  #begunBy(unit: "step" | "timeMs", latest: number): FoundWait[] {
    return parkedWaits().filter(({ waiter }) => (this.#begun.get(waiter)?.[unit] ?? 0) <= latest);
  }

  /** Reports whether waits for locks that began by `step` form a cycle. One that is younger may yet time out. */
  hasCycleSince(step: number): boolean {
    return snapshotOf([], this.#begunBy("step", step), false).cycle !== undefined;
  }

  /** Returns a line for each place where a wait that needs a partner has lasted since `timeMs`. It may be idle, or deadlocked. */
  notesOnBlocked(timeMs: number): string {
    const places = this.#begunBy("timeMs", timeMs)
      .filter(({ waiter }) => needsPartner(waiter))
      .flatMap(({ waiter }) => firstPlaceIn(stackOf(this.#begun.get(waiter)?.error)) || []);
    const lines = [...new Set(places)]
      .sort()
      .map((place) => `(blocked for most of the run at ${place})\n`);
    return lines.join("");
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
  stopped(advice: string, stacks = this.#loops.values().map(stackOf).toArray()): Failure {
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
    const all = snapshotOf(liveGoroutines(), waits, false);
    // The library's own waits, such as that of `main` for the threads, say nothing.
    const unattributed = all.unattributed.filter(({ stack }) => quoted(`\n${stack}`).trim() !== "");
    return { ...all, unattributed };
  }
}

function needsPartner(waiter: Waiter): boolean {
  return canBlockForever(waiter, [waiter.queue ?? []].flat());
}

function keyOf(stacks: readonly string[]): string {
  return [...new Set(stacks.map(placeKeyOf))].sort().join();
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
  const stray = waits.filter(({ waiter }) => needsPartner(waiter));
  const [count, noun] =
    left.length > 0 ? [left.length, "goroutine"] : [stray.length, "async function"];
  const note = `(ended with ${count} ${noun}${count === 1 ? "" : "s"} still waiting)\n`;
  return { isStuck, note: count > 0 ? note : "" };
}
