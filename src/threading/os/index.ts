/**
 * Python's threads as operating system threads, the objects they share, and its process pool. Methods wait
 * asynchronously, as in `goroutine-kit/threading`; those named `...Sync` block their thread instead.
 */

export { isMainThread } from "../../runtime/threads.ts";
export {
  CannotCrossError,
  MustNotBlockError,
  NoSharedMemoryError,
  NotPortableError,
  SharedMemoryError,
  WorkerDiedError,
} from "../../workers/errors.ts";
export { OsThread, type OsThreadOptions } from "./os-thread.ts";
export { portable } from "./portable.ts";
export { ProcessPoolExecutor, type ProcessPoolOptions } from "./process-pool-executor.ts";
export * from "./shared-objects.ts";
