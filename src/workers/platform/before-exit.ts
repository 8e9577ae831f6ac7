/**
 * The `beforeExit` event of a worker thread. The deadlock detector lets the event loop of a waiting
 * worker run empty, so the event also fires while the worker is in use. But programs take it for
 * the end: OpenTelemetry, for one, shuts down then.
 *
 * So on Node, each listener of the program is wrapped in a guard. As with the wrappers of `once`,
 * the guard's `listener` property is the original, by which `off` finds it. Bun's `off` does not,
 * so there a worker with such listeners never lets its loop run empty.
 *
 * Invariant: the guards keep the order of the listeners, and are in place before the loop can run empty.
 */

import { afterMicrotasks } from "../../runtime/platform/tasks.ts";
import { isMainThread } from "../../runtime/platform/threads.ts";
import { isNode, node } from "./node.ts";

type Listener = ((status: number) => void) & { readonly listener?: unknown };

/** The listeners of this package, including the guards. */
const own = new WeakSet<object>();

/** Calls `listener` each time the event loop of this thread runs empty, before the thread would end. */
export function onLoopEmpty(listener: () => void): void {
  own.add(listener);
  node?.on("beforeExit", listener);
}

/** Returns the listeners that the program has on this thread. */
export function programListeners(): Listener[] {
  return (node?.listeners("beforeExit") ?? []).filter((listener) => !own.has(listener));
}

/**
 * Reports whether this thread may let its loop run empty, and then go on. Deno's workers get no
 * event, and would end.
 */
export function mayRunEmpty(): boolean {
  return isMainThread || isNode || (!("Deno" in globalThis) && programListeners().length === 0);
}

/** Keeps the event from the program's listeners, including later ones, while this worker is in use. */
export function withholdBeforeExit(isInUse: () => boolean): void {
  const process = node;
  if (!isNode || process === undefined) return;
  const guarded = (listener: Listener): Listener => {
    const guard = (status: number) => isInUse() || listener.call(process, status);
    own.add(guard);
    return Object.assign(guard, { listener: listener.listener ?? listener });
  };
  const guardAll = (): void => {
    const all = process.rawListeners("beforeExit") as Listener[];
    const first = all.findIndex((listener) => !own.has(listener));
    const moved = first < 0 ? [] : all.slice(first);
    for (const each of moved) process.off("beforeExit", each);
    for (const each of moved) process.on("beforeExit", own.has(each) ? each : guarded(each));
  };
  guardAll();
  // This event comes before the listener is added.
  process.on("newListener", (event) => event === "beforeExit" && afterMicrotasks(guardAll));
}
