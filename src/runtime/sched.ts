/**
 * The state of this thread that every operation reads. It is one object, since V8 compiles a field that has never
 * changed as a constant: a program pays nothing for observers or simulations until it uses them.
 */

import type { Watch } from "./observer.ts";
import type { AsyncLocal } from "./platform/async-context.ts";
import type { Owner } from "./waiter.ts";

interface Sched {
  /** The running goroutine or thread; null if not known (owner.ts). */
  running: Owner | null;
  /** Follows owners across awaits; null while they are not followed (owner.ts). */
  ambient: AsyncLocal<Owner> | null;
  /** Passes events on to the observers; null while there are none (observer.ts). */
  watch: Watch | null;
  /** True during a simulation (turn.ts). */
  simulated: boolean;
  /** True while a simulation decides who runs (turn.ts). */
  stepping: boolean;
}

export const sched: Sched = {
  running: null,
  ambient: null,
  watch: null,
  simulated: false,
  stepping: false,
};
