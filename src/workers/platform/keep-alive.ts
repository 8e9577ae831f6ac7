/**
 * Keeps this thread's event loop alive while it waits for another thread. Node ends a thread whose loop has nothing
 * pending, and `Atomics.waitAsync` does not count as pending. So a wait switches on a timer that does nothing. On the
 * main thread, this keeps the whole process alive.
 *
 * The two classes differ in whether the wait can be part of a deadlock. A KeepAlive is for a wait that another thread's
 * program may never end, so the deadlock detector can suspend it. A Hold is for a wait that the platform will end.
 */

import { realTimer } from "../../runtime/platform/host.ts";
import { macrotask } from "../../runtime/platform/tasks.ts";
import { node } from "./node.ts";

// Fake timers keep nothing alive, and other threads run in real time.
const setInterval = realTimer("setInterval");
const setTimeout = realTimer("setTimeout");

/** Keeps this thread alive while it is on. It is for waits on the platform, such as for a message on a port. */
export class Hold {
  #handle: { ref?: () => void; unref?: () => void } | null = null;
  #isOn = false;

  /** Switches it on or off. The timer is made once, since making one costs more than `ref` and `unref`. */
  set(isOn: boolean): void {
    if (isOn === this.#isOn) return;
    this.#isOn = isOn;
    if (this.#handle === null) {
      const timer: unknown = setInterval(() => {}, LONGEST_INTERVAL_MS);
      // In a browser a timer is a number and keeps nothing alive.
      this.#handle = typeof timer === "object" ? (timer as { ref?: () => void }) : {};
    }
    if (isOn) this.#handle.ref?.();
    else this.#handle.unref?.();
  }
}

/**
 * Like Hold, for deliveries from other threads. When all threads may be waiting for each other, a thread
 * releases all of these for a moment to see whether anything else keeps it alive; see deadlock.ts.
 */
export class KeepAlive {
  static readonly #allOn: Set<KeepAlive> = new Set();
  static #areIdle = false;
  // All instances share one Hold. Its timer is never cleared, so a Hold for each instance would leak timers.
  static readonly #hold: Hold = new Hold();

  /** True if any KeepAlive of this thread is on. */
  static get isAnyOn(): boolean {
    return KeepAlive.#allOn.size > 0;
  }

  /** Setting this to true suspends every KeepAlive of this thread, until it is set to false again. */
  static set areIdle(idle: boolean) {
    if (idle === KeepAlive.#areIdle) return;
    KeepAlive.#areIdle = idle;
    KeepAlive.#hold.set(KeepAlive.isAnyOn && !idle);
  }

  /** Switches it on or off. */
  set(isOn: boolean): void {
    if (isOn) KeepAlive.#allOn.add(this);
    else if (KeepAlive.#allOn.delete(this) && !KeepAlive.isAnyOn) stayForOutput();
    KeepAlive.#hold.set(KeepAlive.isAnyOn && !KeepAlive.#areIdle);
  }
}

/** Waits for `promise`, with a KeepAlive on meanwhile. */
export async function stayAliveFor(promise: Promise<unknown>): Promise<void> {
  const keepAlive = new KeepAlive();
  keepAlive.set(true);
  try {
    await promise;
  } finally {
    keepAlive.set(false);
  }
}

/** The number of event loop iterations after which the loop has polled its ports at least once. */
const OUTPUT_ITERATIONS = 2;
let iterationsLeft = 0;

/**
 * Keeps this thread, whose last wait has just ended, alive until its event loop has polled its ports once more.
 *
 * Suppose that a worker prints a line and then answers the main thread. The line travels through a port that keeps
 * nothing alive, and the answer, in shared memory, can overtake it. If the main thread ended as soon as it had the
 * answer, the line would be lost.
 */
function stayForOutput(): void {
  if (node === undefined) return;
  if (iterationsLeft === 0) macrotask(countIteration);
  iterationsLeft = OUTPUT_ITERATIONS;
}

function countIteration(): void {
  if (--iterationsLeft > 0) macrotask(countIteration);
}

const LONGEST_INTERVAL_MS = 0x7fff_ffff;

/** Calls `alarm` after `ms` milliseconds if the event loop is still alive then. */
export function laterIfAlive(ms: number, alarm: () => void): void {
  const timer: unknown = setTimeout(alarm, ms);
  if (typeof timer === "object") (timer as { unref?: () => void }).unref?.();
}
