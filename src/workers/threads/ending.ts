/**
 * Terminates a thread that has a gate (memory/gate.ts), and finds out when it has really stopped.
 * Until then, its memory and its locks must remain its own. The HTML standard lets a worker run on
 * after `terminate`, and the hosts differ:
 *
 * | Host                       | A busy worker stops             | The sign of that    |
 * |----------------------------|---------------------------------|---------------------|
 * | Node                       | at once, or after a native call | `exit`              |
 * | Chromium                   | after two seconds               | its life lock       |
 * | Firefox, WebKit            | at once                         | its life lock       |
 * | Bun                        | at once, or after WebAssembly   | `close` or `exit`   |
 * | Deno's Web Worker          | only when it next awaits        | its life lock       |
 * | Deno's node:worker_threads | at once, if it holds a Web Lock | none; all are early |
 *
 * A thread that has halted at its gate counts as stopped, except on Node. Without a sign, a delay stands in. On Bun,
 * that goes for the threads that the worker has started, and for a parent that is blocked and so gets no events.
 *
 * Invariants:
 * - The clean-up waits for the thread and for all that it has started.
 * - The end is reported once: after the clean-up or, if the thread keeps running, after REPORT_MS.
 */

import { throwUncaught } from "../../runtime/platform/exit.ts";
import { realTimer, unfaked } from "../../runtime/platform/host.ts";
import { recoverChild } from "../memory/children.ts";
import {
  type ClosedGate,
  closeGate,
  enterGate,
  leaveGate,
  noteLifeLock,
  useGate,
} from "../memory/gate.ts";
import { markEnding, startedBy } from "../memory/thread-records.ts";
import type { Host } from "../platform/host.ts";
import { laterIfAlive } from "../platform/keep-alive.ts";
import { isLifeLockFree, takeLifeLock } from "../platform/life-lock.ts";
import type { StartData } from "../platform/start-data.ts";

/** The time that a thread gets to leave its gate, after which it is terminated anyway. */
const LEAVE_MS = 1000;
/** The time after its termination at which a thread without a sign counts as stopped. */
const STOPPED_MS = 3000;
/** The same for one that Deno has interrupted, which runs at most to its next call or loop iteration. */
const INTERRUPTED_MS = 250;
const REPORT_MS = 5000;
const LONGEST_PAUSE_MS = 1000;

const performance = unfaked(globalThis, "performance");
const setTimeout = realTimer("setTimeout");

/** Prepares this thread for its end, before it takes up its role. */
export async function prepareForEnd({ memory, number }: StartData): Promise<void> {
  useGate(new Int32Array(memory), number);
  // WebKit's page crashes if a worker is terminated during the callback of a lock, so stay inside until the next task.
  enterGate();
  if (await takeLifeLock(number)) noteLifeLock();
  await new Promise((resolve) => setTimeout(resolve));
  leaveGate();
}

/** The end of one child thread, from the moment at which it is to be terminated, or has failed or exited. */
export class Ending {
  /** Resolves when the end is to be reported. */
  readonly reported: Promise<void>;
  readonly #words: Int32Array;
  readonly #number: number;
  readonly #host: Host;
  readonly #beganMs = performance.now();
  #checkedMs = this.#beganMs;
  /** The time that the thread has had to leave its gate. */
  #insideMs = 0;
  #terminatedMs: number | undefined;
  /** The threads whose life locks were found free. */
  readonly #released = new Set<number>();

  constructor(words: Int32Array, number: number, host: Host) {
    this.#words = words;
    this.#number = number;
    this.#host = host;
    markEnding(words, number);
    this.reported = new Promise((report, fail) => void this.#watch(report).catch(fail));
  }

  /** Takes the next step, and reports whether the clean-up may begin. */
  advance(getsEvents: boolean): boolean {
    const family = this.#closeGates(this.#number);
    const isInside = family.some(([, gate]) => gate.isInside);
    if (this.#terminatedMs === undefined) {
      if (isInside && this.#hasTimeToLeave()) return false;
      this.#terminatedMs = performance.now();
      this.#host.terminate().catch(throwUncaught);
    }
    const sinceMs = performance.now() - this.#terminatedMs;
    return family.every(([number, gate]) => this.#hasStopped(number, gate, sinceMs, getsEvents));
  }

  // While this thread is held up, the other may be too, or may wait for its lock. So one long gap
  // does not use up the time.
  #hasTimeToLeave(): boolean {
    const nowMs = performance.now();
    this.#insideMs += Math.min(nowMs - this.#checkedMs, LEAVE_MS / 2);
    this.#checkedMs = nowMs;
    return this.#insideMs < LEAVE_MS;
  }

  #hasStopped(number: number, gate: ClosedGate, sinceMs: number, getsEvents: boolean): boolean {
    // Even a halted thread may have writes to a file in progress, for which Node's exit waits.
    if (this.#host.kind === "node") return this.#host.hasExited;
    if (gate.isHarmless || this.#released.has(number)) return true;
    const isChild = number === this.#number;
    const hasExited = isChild && this.#host.hasExited;
    if (this.#host.kind === "bun" && isChild && getsEvents) return hasExited;
    if (!gate.hasLifeLock) return hasExited || sinceMs >= STOPPED_MS;
    if (this.#host.kind === "deno") return hasExited || sinceMs >= INTERRUPTED_MS;
    // A page may be spinning for a lock of this thread, and then cannot ask for its life lock.
    return gate.isInside && sinceMs >= STOPPED_MS;
  }

  #closeGates(number: number): [number, ClosedGate][] {
    const gate = closeGate(this.#words, number);
    return [
      [number, gate],
      ...startedBy(this.#words, number).flatMap((child) => this.#closeGates(child)),
    ];
  }

  async #watch(report: () => void): Promise<void> {
    while (!this.advance(true)) {
      const ms = performance.now() - this.#beganMs;
      if (ms >= REPORT_MS) report();
      await new Promise<void>((wake) => laterIfAlive(Math.min(ms / 16, LONGEST_PAUSE_MS), wake));
      if (this.#host.kind !== "deno") await this.#checkLifeLocks();
    }
    await Promise.resolve(); // the caller of `terminate` may be in the middle of a step
    recoverChild(this.#number);
    report();
  }

  async #checkLifeLocks(): Promise<void> {
    for (const [number, { hasLifeLock }] of this.#closeGates(this.#number))
      if (hasLifeLock && (await isLifeLockFree(number).catch(() => false)))
        this.#released.add(number);
  }
}
