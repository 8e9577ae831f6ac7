/**
 * Python's threads as operating system threads, the objects they share, and its process pool. Methods wait
 * asynchronously, as in `goroutine-kit/threading`; those named `...Sync` block their thread instead.
 */

export { isMainThread } from "../../runtime/platform/threads.ts";
export {
  CannotCrossError,
  MustNotBlockError,
  NoSharedMemoryError,
  NotPortableError,
  PoisonedLockError,
  SharedMemoryError,
  WorkerDiedError,
} from "../../workers/errors.ts";
export { OsThread, type OsThreadOptions } from "./os-thread.ts";
export { portable } from "./portable.ts";
export { ProcessPoolExecutor, type ProcessPoolOptions } from "./process-pool-executor.ts";
export * from "./shared-objects.ts";

/** Types that these signatures mention. A project that emits declarations needs their names. */

export type { Duration } from "../../runtime/time/temporal.ts";
export type { CannotCross, CheckedWith } from "../../workers/crossable.ts";
export type {
  Iterables,
  MapOptions as ExecutorMapOptions,
  ShutdownOptions,
} from "../futures/executor.ts";
export type { Future as FutureInstance } from "../futures/future.ts";
export type { Held } from "../lockable.ts";
export type { ThreadOptions } from "../thread.ts";
