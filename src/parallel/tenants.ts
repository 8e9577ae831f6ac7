/**
 * The goroutines that live on this worker after their calls have returned. The pool must not end it while there are any.
 *
 * Invariants:
 * - The main thread learns of them before it gets the answer that leaves the worker without calls.
 * - Goroutines that a module starts while it is imported do not count: each worker has its own.
 */

import { liveCount, liveGoroutines, lives } from "../runtime/live.ts";
import type { Owner } from "../runtime/waiter.ts";
import { laterIfAlive } from "../workers/index.ts";

/** The interval between checks whether they have ended. */
const CHECK_MS = 100;

export class Tenants {
  readonly #report: (isInhabited: boolean) => void;
  #ofModules: Owner[] = [];
  /** The calls that are running, each of which is one goroutine. */
  #calls = 0;
  #isInhabited = false;
  #isCheckDue = false;

  constructor(report: (isInhabited: boolean) => void) {
    this.#report = report;
  }

  /** Called after an import. Beside other goroutines, those of the module cannot be told apart, and count. */
  imported(): void {
    if (this.#calls === 0 && !this.#isInhabited) this.#ofModules = liveGoroutines();
  }

  /** Called before the goroutine of a call is started. */
  callBegins(): void {
    if (this.#isInhabited) this.#check();
    this.#calls++;
  }

  /** Called by the goroutine of a call, before it answers. */
  callEnds(): void {
    if (this.#calls === 1) this.#check();
    this.#calls--;
  }

  #check(): void {
    const others = liveCount() - this.#calls;
    const isInhabited = others > 0 && others > this.#ofModules.filter(lives).length;
    if (isInhabited !== this.#isInhabited) this.#report(isInhabited);
    this.#isInhabited = isInhabited;
    if (!isInhabited || this.#isCheckDue) return;
    this.#isCheckDue = true;
    laterIfAlive(CHECK_MS, () => {
      this.#isCheckDue = false;
      if (this.#isInhabited) this.#check();
    });
  }
}
