/** The search in real time. A run mostly waits for timers, so several go on at once. */

import type { Harness } from "../faults/harness.ts";
import { runSeed } from "../faults/run.ts";
import type { Stage } from "../properties/stages.ts";
import { Violation } from "../properties/violation.ts";
import { addPass, newResult, type Search, type SearchResult } from "../search.ts";
import type { Launch } from "./driver.ts";
import { RemoteRunner } from "./runner.ts";

const CONCURRENT_RUNS = 7;
const STOP_MS = 3_000;

/** Ends at the first failure. A seed that other runs may have slowed down gets a second run, alone. */
export async function searchInRealTime(
  launch: Launch,
  timeoutMs: number,
  { from, seeds, stride = 1, proceed, ...options }: Search,
  signal: AbortSignal,
): Promise<SearchResult> {
  const ended = new AbortController();
  const runner = new RemoteRunner(launch, AbortSignal.any([signal, ended.signal]));
  const result = newResult();
  const postponed: number[] = [];
  const attempt = async (seed: number, isAlone: boolean) => {
    if (proceed?.(seed, result) === false) return;
    const run = await runSeed(runner, timeoutMs, seed, options);
    if (run.violation === undefined) addPass(result, run);
    else if (!isAlone && run.violation.property === "Too slow to judge") postponed.push(seed);
    else {
      result.shortest ??= run;
      ended.abort();
    }
  };
  let taken = 0;
  const nextSeed = () => from + stride * taken++;
  const work = async () => {
    while (taken < seeds && postponed.length === 0) await attempt(nextSeed(), seeds === 1);
  };
  const concurrent = Array.from({ length: CONCURRENT_RUNS }, work);
  for (const outcome of await Promise.allSettled(concurrent))
    if (outcome.status === "rejected" && !ended.signal.aborted) throw outcome.reason;

  while (result.shortest === undefined && (postponed.length > 0 || taken < seeds))
    await attempt(postponed.shift() ?? nextSeed(), true);
  return result;
}

/**
 * Tells an endless loop from one that polls the clock, which stops only virtual time. It runs a healthy cluster until
 * well after `atMs`, when the loop began, and reports whether a node then fails to stop.
 */
export async function hangsInRealTime(
  launch: Launch,
  atMs: number,
  stage: Stage,
  signal: AbortSignal,
): Promise<boolean> {
  const ids = [0, 1, 2];
  const script = async (harness: Harness) => {
    const cluster = harness.newCluster(ids.length, {
      sent: (message) => cluster.deliver(message),
      applied() {},
      stored() {},
    });
    const runMs = 1_000 + 2 * atMs;
    harness.after(runMs + STOP_MS, () => {
      throw new Violation("Endless loop", "A node does not stop.");
    });
    for (const id of ids) await cluster.start(id);
    if (stage !== "elections") harness.go(async () => void (await cluster.update("c1")));
    await harness.sleep(runMs);
    await Promise.all(ids.map((id) => cluster.stop(id)));
  };
  try {
    await new RemoteRunner(launch, signal).execute({ seed: 1, latencyMs: 1 }, script);
    return false;
  } catch (error) {
    if (error instanceof Violation) return error.property === "Endless loop";
    throw error;
  }
}
