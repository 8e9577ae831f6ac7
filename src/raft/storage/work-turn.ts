/**
 * Divides long work into turns, between which the node can handle timers, messages and requests. In a
 * simulation, which cannot wait for the real event loop, there is only one turn.
 */

import { now } from "../../runtime/clock.ts";
import { macrotask } from "../../runtime/platform/tasks.ts";
import { sched } from "../../runtime/sched.ts";

const maxTurnMs = 5;

export class WorkTurn {
  #beganMs = now();
  #next: Promise<void> | null = null;

  /** True once it is time to await `next`. */
  get isOver(): boolean {
    return !sched.simulated && now() - this.#beganMs >= maxTurnMs;
  }

  /** Waits for the next turn. Several callers share it. */
  next(): Promise<void> {
    this.#next ??= new Promise<void>(macrotask).then(() => {
      this.#next = null;
      this.#beganMs = now();
    });
    return this.#next;
  }
}
