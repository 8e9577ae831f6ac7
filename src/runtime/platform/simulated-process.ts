/**
 * The process of a simulation that runs a whole program, with its real `main`. The command
 * `explore` and the playground each have one.
 *
 * Invariants:
 * - The simulation installs it for the length of the run.
 * - The program's top level is no goroutine.
 * - The process decides when the run ends, and what an error means.
 */

/** A goroutine or a thread, as in running.ts, which this folder may not import. */
interface AnyGoroutine {
  readonly id: number;
  readonly name: string;
}

export interface SimulatedProcess {
  // The runtime calls these in place of the platform.

  /** Starts a virtual timeout or, without a delay, an immediate. */
  startTimer(task: () => void, delayMs?: number): void;
  /** Stands in for `exit` of exit.ts. */
  exit(status: number): void;
  /** Stands in for `onEventLoopEmpty` of event-loop.ts. */
  onLoopEmpty(listener: (isBlocked: boolean) => void): () => void;
  /** Called instead of printing an error that nobody has handled. */
  failed(error: unknown, report?: string): void;
  /** Called instead of printing the report of a deadlock, whose first line is `heading`. */
  deadlocked(report: string, heading: string): void;

  // The simulation calls these in place of reaching a verdict.

  /** Called with an error that has escaped a callback. */
  threw(error: unknown): void;
  panicked(goroutine: AnyGoroutine, cause: unknown): void;
  /**
   * Called when only unreferenced timers are left. `hasTurned` is false if no timer has fired since
   * the last call.
   */
  loopIsEmpty(hasTurned: boolean): void;
  /** Called before the run fails at a limit. */
  exceeded(unit: "steps" | "ticks"): void;
  /** Called if the program tries to run a simulation of its own. */
  simulates(caller: string): void;
  /** Returns the word for `goroutine` in the transcript. */
  nounOf(goroutine: AnyGoroutine): string;
}

/** Null in a real process, and in the simulation of a function. */
export let simulatedProcess: SimulatedProcess | null = null;

export function setSimulatedProcess(process: SimulatedProcess | null): void {
  simulatedProcess = process;
}

/**
 * Returns a function that returns the current process's own value. Keep any state of a process so,
 * or it reaches the next simulated one.
 */
export function perProcess<T>(make: () => T): () => T {
  const values = new WeakMap<object, T>();
  return () => values.getOrInsertComputed(simulatedProcess ?? globalThis, make);
}
