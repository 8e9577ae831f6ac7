/**
 * Locks, groups of goroutines, and functions that run only once, from Go's `sync` and `golang.org/x/sync`.
 *
 * Some of Go's types are missing, because goroutines that share one thread do not need them:
 * - sync.Map: use a `Map`.
 * - sync/atomic: use a variable.
 * - sync.Pool: use an array, `free.pop() ?? make()`. Go's Pool saves a lock between processors, and the
 *   garbage collector empties it. A program that could observe that would not run the same way twice, which
 *   `simulate` promises.
 */

export { Cond, newCond } from "./cond.ts";
export * as errgroup from "./errgroup.ts";
export * from "./errors.ts";
export type { Guard, Permit } from "./guard.ts";
export { KeyedSemaphore } from "./keyed-semaphore.ts";
export type { Locker } from "./locker.ts";
export { Mutex } from "./mutex.ts";
export { Once, onceFunc, onceValue, onceValues } from "./once.ts";
export { RWMutex } from "./rwmutex.ts";
export { Semaphore } from "./semaphore.ts";
export * as singleflight from "./singleflight.ts";
export { WaitGroup } from "./wait-group.ts";
export { type LockOptions, withLock } from "./with-lock.ts";

/** Types that these signatures mention. A project that emits declarations needs their names. */

export type { Cancel } from "../../runtime/waits/cancel.ts";
export type { ChannelIterator } from "../../runtime/waits/iterators.ts";
export type { Operation as GeneratorOperation, Parked } from "../../runtime/waits/operation.ts";
export type { Received, RecvChan } from "../chan-types.ts";
export type { Context } from "../context/context.ts";
export type { GoroutineBody } from "../go.ts";
export type { Acquirable, Lockable as AnyLock } from "./operations.ts";
