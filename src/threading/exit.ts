/**
 * The executors that `main` must shut down, because their idle threads would never end. Python uses
 * `threading._register_atexit` for this.
 */

/** An executor that has started a thread. */
export interface OpenExecutor {
  /** Reports whether `thread` is one of its own. */
  owns(thread: object): boolean;
  /** Reports whether a call is waiting or running. */
  isBusy(): boolean;
  /** Shuts it down, without waiting. */
  close(): void;
}

const open = new Set<OpenExecutor>();
let wakeMain: (() => void) | undefined;

/** Registers `executor` to be shut down by `main`. */
export function atExit(executor: OpenExecutor): void {
  open.add(executor);
}

/** Undoes `atExit`. */
export function notAtExit(executor: OpenExecutor): void {
  open.delete(executor);
  noteProgress();
}

/** An executor calls this when it may have run out of calls. */
export function noteProgress(): void {
  wakeMain?.();
  wakeMain = undefined;
}

/** Reports whether `thread` ends only when its executor is shut down. */
export function isOfOpenExecutor(thread: object): boolean {
  return [...open].some((executor) => executor.owns(thread));
}

/** Shuts the executors down in reverse order, as Python does. */
export function closeExecutors(): void {
  const all = [...open].reverse();
  open.clear();
  for (const executor of all) executor.close();
}

/** Shuts the executors down if all are idle. Otherwise a call could still submit another, so this only waits for progress. */
export async function closeExecutorsIfIdle(): Promise<void> {
  if (![...open].some((executor) => executor.isBusy())) return closeExecutors();
  await new Promise<void>((resolve) => (wakeMain = resolve));
}
