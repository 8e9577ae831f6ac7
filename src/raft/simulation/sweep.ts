/**
 * The simulation run of one seed in a sweep.
 *
 * Invariants:
 * - The seed and the implementation determine everything that happens in a run, within one version of this package.
 * - The event loop runs between two seeds, so the caller can stop a long series.
 */

import { macrotask } from "../../runtime/platform/tasks.ts";
import { checkAndRun } from "../../testing/simulation/simulate.ts";
import { drawFaultProfile, type FaultProfile } from "./fault-profile.ts";
import { type RunOptions, type RunReport, runCluster } from "./run.ts";

/** The result of a seed. */
export interface SeedResult {
  readonly seed: number;
  readonly report: RunReport;
  readonly steps: number;
  readonly virtualMs: number;
}

/** The run of a seed has failed. The cause is the original error. */
export class SeedFailedError extends Error {
  override readonly name = "SeedFailedError";
  readonly seed: number;

  constructor(seed: number, cause: unknown) {
    super(`seed ${seed}: ${cause instanceof Error ? cause.message : String(cause)}`, { cause });
    this.seed = seed;
  }
}

/** Limits that only a run that never ends can reach. */
const limits = { maxSteps: 10_000_000, maxTimeMs: 3_600_000 } as const;

/**
 * Runs one seed. `alter` can change the fault profile that the seed determines.
 *
 * @throws {SeedFailedError} if a property does not hold, or a node fails.
 */
export async function runSeed(
  seed: number,
  options: RunOptions,
  alter: (profile: FaultProfile) => FaultProfile = (profile) => profile,
): Promise<SeedResult> {
  let report: RunReport | undefined;
  const run = async () => {
    report = await runCluster(alter(drawFaultProfile()), options);
  };
  try {
    const { steps, elapsedMs } = await checkAndRun("runSeed", seed, run, limits);
    await new Promise<void>((resolve) => macrotask(resolve));
    return { seed, report: report as RunReport, steps, virtualMs: elapsedMs };
  } catch (error) {
    throw new SeedFailedError(seed, error);
  }
}
