/** The programs of worker pools. */

import { fileURLToPath } from "node:url";
import {
  type Abilities,
  callsOf,
  primesBy,
  programSetOf,
  splitSumBy,
  unevenBy,
} from "./program-set.ts";
import { BATCH } from "./workload.ts";

/** The options common to all pools. */
interface PoolOptions {
  readonly filename: string;
  readonly minThreads: number;
  readonly maxThreads: number;
  readonly concurrentTasksPerWorker: number;
}

interface Pool {
  run(args: readonly unknown[]): Promise<number>;
}

/** Returns the programs of a library with such pools, and those of its `own`. */
export function poolPrograms(makePool: (options: PoolOptions) => Pool, own: Abilities = {}) {
  const pools = new Map<number, Pool>();
  /**
   * Returns the pool with this many workers. A single worker takes several calls at once to avoid idle time. Several
   * take one each, the default, so that no call waits behind a long one.
   */
  const pool = (threads: number): Pool => {
    const made =
      pools.get(threads) ??
      makePool({
        filename: fileURLToPath(new URL("./bodies/calls.js", import.meta.url)),
        minThreads: threads,
        maxThreads: threads,
        concurrentTasksPerWorker: threads === 1 ? BATCH : 1,
      });
    pools.set(threads, made);
    return made;
  };
  return programSetOf(
    {
      cpu: (workers) => primesBy((limit, part) => pool(workers).run([limit, part]), workers),
      uneven: unevenBy((limit, part) => pool(2).run([limit, part])),
      splitSum: splitSumBy((numbers) => pool(1).run([numbers])),
      ...callsOf((n) => pool(1).run([n])),
      ...own,
    },
    "a pool calls functions and has no channels",
  );
}
