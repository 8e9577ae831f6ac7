/**
 * The state of this thread that every operation reads. It is one object, since V8 compiles a field that has never
 * changed as a constant: a program pays nothing for simulations until it runs one.
 */

import type { AsyncLocal } from "./platform/async-context.ts";

/** A goroutine, or a thread of `goroutine-kit/threading`. */
export interface Owner {
  readonly id: number;
  readonly name: string;
}

interface Sched {
  /** The running goroutine or thread; null if not known (owner.ts). */
  running: Owner | null;
  /** Follows owners across awaits; null while they are not followed (owner.ts). */
  ambient: AsyncLocal<Owner> | null;
  /** True during a simulation (turn.ts). */
  simulated: boolean;
  /** True while a simulation decides who runs (turn.ts). */
  stepping: boolean;
}

export const sched: Sched = {
  running: null,
  ambient: null,
  simulated: false,
  stepping: false,
};
