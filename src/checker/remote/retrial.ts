/**
 * Tests whether the files of earlier runs caused a failure, by repeating its seed with and without them.
 *
 * Invariant: a retrial passes no program. It only chooses the conditions of a second search.
 */

import { mkdtempSync, readdirSync } from "node:fs";
import { basename, join } from "node:path";
import { measureTimeout, runSeed } from "../faults/run.ts";
import { SCENARIO_COUNT } from "../faults/scenarios.ts";
import type { Stage } from "../properties/stages.ts";
import { type Property, Violation } from "../properties/violation.ts";
import type { Failure } from "../report/failure.ts";
import type { Isolation } from "./driver.ts";
import { emptyFolder, type Remedy, type Suspect } from "./remedy.ts";
import { RemoteRunner } from "./runner.ts";
import { ClockStopped } from "./session.ts";

/** These failures get no retrial, since it would double a long wait. In real time, only exceptions get one. */
const SLOW_TO_REPEAT: readonly Property[] = ["Endless loop", "Too slow to judge"];
/** Go does not replay a seed exactly, so one pass followed by a failure may be chance. */
const ROUNDS = 3;
/** A real bug that shows in this many scenarios is common enough for a search in real time to find it. */
const COMMON_SCENARIOS = 4;

interface Retrial extends Suspect {
  readonly seed: number;
  /** The last stage of the failed run. */
  readonly stage: Stage;
  /** The last stage of the search, whose other runs may have left the files. */
  readonly lastStage: Stage;
}

/** Resolves to undefined if the failure stands. */
export async function retry(
  suspect: Suspect,
  { seed, property, message, upToStage }: Failure,
  lastStage: Stage,
): Promise<Remedy | undefined> {
  const { isVirtual } = suspect.launch;
  const isException = property === "Exception";
  if (seed === null || SLOW_TO_REPEAT.includes(property) || !(isVirtual || isException))
    return undefined;
  const retrial = { ...suspect, seed, stage: upToStage, lastStage };
  try {
    for (const isolation of suspect.isolations())
      if (await needsEmptyFolder(retrial, isolation)) return emptyFolder(isolation);
    if (isVirtual && isException && (await needsRealTime(retrial)))
      return { reasonForRealTime: `it fails only in virtual time (${message.split("\n")[0]})` };
  } catch (error) {
    if (!(error instanceof ClockStopped || error instanceof Violation)) throw error;
  }
  return undefined;
}

/** A pass in an empty folder is not enough, since missing settings may merely turn off the faulty code. */
async function needsEmptyFolder(retrial: Retrial, isolation: Isolation): Promise<boolean> {
  const { launch, signal, seed, stage } = retrial;
  await using runner = new RemoteRunner({ ...launch, isolation }, signal);
  const timeoutMs = await measureTimeout(runner);
  if ((await runSeed(runner, timeoutMs, seed, { stage })).violation) return false;
  for (let round = 0; round < ROUNDS; round++)
    if (!(await failsOnceFilesExist(retrial, isolation, timeoutMs))) return false;
  return true;
}

/** Lets runs share a new folder, and reports whether the seed passes there at first and fails later. */
async function failsOnceFilesExist(
  { launch, signal, seed, stage, lastStage }: Retrial,
  isolation: Isolation,
  timeoutMs: number,
): Promise<boolean> {
  const sharedFolder = mkdtempSync(join(launch.folder, "s"));
  const settings = isolation.files.map((file) => basename(file));
  const hasFiles = () => readdirSync(sharedFolder).some((name) => !settings.includes(name));
  const shared = { ...launch, isolation: { ...isolation, sharedFolder } };
  await using runner = new RemoteRunner(shared, signal);
  const fails = async () =>
    (await runSeed(runner, timeoutMs, seed, { stage })).violation !== undefined;
  if (await fails()) return false;
  if (hasFiles() && (await fails())) return true;
  if (!launch.isVirtual) return false;
  for (let other = 1; other <= SCENARIO_COUNT; other++)
    await runSeed(runner, timeoutMs, other, { stage: lastStage });
  return hasFiles() && fails();
}

/** Files at an absolute path get new names only in real time, which would miss a rare exception. */
async function needsRealTime(retrial: Retrial): Promise<boolean> {
  const { launch, signal, lastStage: stage } = retrial;
  await using virtual = new RemoteRunner(launch, signal);
  const timeoutMs = await measureTimeout(virtual);
  const throws = async (runner: RemoteRunner, seed: number) =>
    (await runSeed(runner, timeoutMs, seed, { stage })).violation?.property === "Exception";
  const seeds = [retrial.seed];
  for (let step = 1; seeds.length < COMMON_SCENARIOS; step++) {
    if (step === SCENARIO_COUNT) return false;
    const seed = retrial.seed + step;
    // A name made from the process id or a random number repeats only in the second run.
    if ((await throws(virtual, seed)) || (await throws(virtual, seed))) seeds.push(seed);
  }
  const real = new RemoteRunner(await retrial.inRealTime(), signal);
  for (const seed of seeds) if (await throws(real, seed)) return false;
  return true;
}
