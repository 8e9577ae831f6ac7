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
