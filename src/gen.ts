/**
 * The waiting functions of generator goroutines: `yield* lock(mutex)` is what `await mutex.lock()` is to
 * async functions. Each has the name of the corresponding method or function.
 */

export { awaiting } from "./csp/awaiting.ts";
export { goschedOperation as Gosched } from "./csp/go.ts";
export { recv, recvOk, send } from "./csp/operations.ts";
export { retryOperation as retry } from "./csp/pipeline/retry.ts";
export { selectOperation as select } from "./csp/select.ts";
export { acquire, doContext, doOnce, goInGroup, lock, rLock, wait } from "./csp/sync/operations.ts";
export { withLockOperation as withLock } from "./csp/sync/with-lock.ts";
export { sleepOperation as sleep } from "./csp/time/sleep.ts";
export type { Operation, Parked } from "./runtime/operation.ts";
