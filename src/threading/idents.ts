/**
 * The idents of threads. On the main thread, an ident is the thread's id among the goroutines. But
 * every OS thread counts those ids from 0, so each worker of an OsThread or a ProcessPoolExecutor
 * has a range of idents of its own.
 */

/** With at most 2 ** 16 OS threads, every ident is a safe integer. */
const RANGE = 2 ** 36;

let first = 0;
let adopted: { readonly id: number; readonly ident: number } | undefined;

/** Selects the range of the OS thread with this number in shared memory. The main thread's number is 1. */
export function selectIdents(threadNumber: number): void {
  first = (threadNumber - 1) * RANGE;
}

/** Gives the thread that runs the target of an OsThread the ident by which its starter knows it. */
export function adoptIdent(id: number, ident: number): void {
  adopted = { id, ident };
}

/** Returns the ident of the thread or goroutine with this id. */
export function identOf(id: number): number {
  return id === adopted?.id ? adopted.ident : first + id;
}
