/**
 * Node's objects, which Bun and Deno have too and browsers lack.
 *
 * Invariant: in src/workers, only the files of this folder depend on the platform.
 */

export type WorkerThreads = typeof import("node:worker_threads");

export const node: typeof process | undefined = (globalThis as { process?: typeof process })
  .process;
export const workerThreads: WorkerThreads | undefined =
  node?.getBuiltinModule?.("node:worker_threads");
/** The same as source text, for the boot code of a thread. */
export const WORKER_THREADS_SOURCE = 'process.getBuiltinModule("node:worker_threads")';

/** Modules that are loaded only when they are needed. */
export const builtIn = {
  fs: (): typeof import("node:fs") | undefined => node?.getBuiltinModule?.("node:fs"),
  module: (): typeof import("node:module") | undefined => node?.getBuiltinModule?.("node:module"),
  os: (): typeof import("node:os") | undefined => node?.getBuiltinModule?.("node:os"),
  url: (): typeof import("node:url") | undefined => node?.getBuiltinModule?.("node:url"),
};
