/**
 * An interface to the other threads of the process, which may wake this thread after its event loop has run
 * empty, and which have a section each in a deadlock report. `src/workers` implements it when loaded.
 *
 * Invariant: without `src/workers` there are no other threads.
 */

export interface OtherThreads {
  /**
   * Called when this thread's event loop has run empty. Returns whether it was kept alive because other threads
   * can still run and wake it.
   */
  keepAlive(): boolean;
  /** The report sections of the other threads. Blocks until they have answered. */
  reports(): readonly string[];
}

const nobody: OtherThreads = { keepAlive: () => false, reports: () => [] };

export let otherThreads: OtherThreads = nobody;

/** Whether there may be other threads. */
export function hasOtherThreads(): boolean {
  return otherThreads !== nobody;
}

/** Registers the implementation. */
export function setOtherThreads(known: OtherThreads): void {
  otherThreads = known;
}
