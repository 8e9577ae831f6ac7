/**
 * The interfaces that let one set of fault scenarios test programs in any language. A language supplies a `Runner`. For
 * each run, the runner gives the scenario a `Harness`, which has a clock and creates the program's `Cluster`.
 */

import type { Blocked } from "../properties/deadlock.ts";
import type { DiskChange, Message } from "../properties/events.ts";

/**
 * Receives the actions of a cluster. The checker reads a node's disk when the node acts, and reports any change to it
 * before that action.
 */
export interface Listener {
  sent(message: Message): void;
  applied(id: number, index: number, command: string): void;
  stored(change: DiskChange): void;
}

export interface Clock {
  readonly isVirtual: boolean;
  /** Returns the milliseconds since the run began. */
  now(): number;
  after(delayMs: number, fire: () => void): { stop(): unknown };
  sleep(durationMs: number): Promise<void>;
}

/** A program's cluster. */
export interface Cluster {
  start(id: number): Promise<void>;
  stop(id: number): Promise<void>;
  deliver(message: Message): void;
  /** Resolves to the node that reports the command as committed, if any does. */
  propose(id: number, command: string): Promise<number | undefined>;
  update(command: string): Promise<number>;
  /**
   * Makes goroutines pause for up to these times before some locks and calls of `apply`. With 0, no
   * more pauses begin.
   */
  readonly pauseGoroutines?: ((lockMs: number, applyMs: number) => void) | undefined;
  /** Reports the changes to the disks that have not been reported yet, and lists the program's waits. */
  inspect(): Promise<Blocked[]>;
}

/** A fresh instance of a program, for one run. An error in any callback ends the run. */
export interface Harness extends Clock {
  /** The least time that a cluster gets to make progress, however short its election timeout. */
  readonly minDeadlineMs?: number;
  /** The number of events without progress after which a cluster gets a shorter deadline. */
  readonly busyEvents?: number;
  newCluster(size: number, listener: Listener): Cluster;
  go(task: () => Promise<void>): void;
}

export interface Execution {
  readonly seed: number;
  /** The least time that a message takes. The program may run this far ahead of the checker. */
  readonly latencyMs: number;
  /** Asks for the waits of a program whose runner `needsTracing`. */
  readonly isTracing?: boolean;
  /** Leaves the network of a Go or Python program in place, so that the listener hears of no messages. */
  readonly keepsNetwork?: boolean;
  /** Receives the program's own output, which is otherwise discarded. */
  readonly onOutput?: ((text: string) => void) | undefined;
}

export interface Runner {
  /** True if `inspect` finds waits only while tracing, so that a stall has to be replayed. */
  readonly needsTracing: boolean;
  /** The longest that a node may take to send its first two vote requests. */
  readonly longestSilenceMs: number;
  /**
   * The budget for finding a shorter failure. It counts events instead of time, so that the result
   * is deterministic.
   */
  readonly shorteningEvents: number;
  /** The cost, within that budget, of starting a new process if the last run's cannot be reused. */
  readonly restartEvents?: number;
  /** Rejects with a Violation if the program fails, or with the first error of `script` or its callbacks. */
  execute(execution: Execution, script: (harness: Harness) => Promise<void>): Promise<void>;
}

/** Ends a run without a verdict. */
export class Abandoned extends Error {
  override readonly name = "Abandoned";
}
