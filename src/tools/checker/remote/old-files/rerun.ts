/**
 * Tests whether the files of earlier runs, or the empty folder that avoids them, caused a failure, by repeating its
 * seed.
 *
 * Invariant: a rerun never makes a program pass. It only chooses the conditions of a second search.
 */

import { mkdtempSync, readdirSync } from "node:fs";
import { join, sep } from "node:path";
import { measureTimeout, type Run, runSeed } from "../../faults/run.ts";
import { SCENARIO_COUNT } from "../../faults/scenarios.ts";
import type { Stage } from "../../properties/stages.ts";
import { type Property, Violation } from "../../properties/violation.ts";
import type { Failure } from "../../report/failure.ts";
import type { Isolation } from "../driver.ts";
import { RemoteRunner, withRunner } from "../runner.ts";
import { ClockStopped } from "../session.ts";
import {
  ATTEMPTS,
  emptyFolder,
  type FileUsingProgram,
  hasViolation,
  type IsolationPlan,
  type Rerun,
} from "./plan.ts";
import { addSubfolders } from "./subfolders.ts";

/** These failures get no rerun, since it would double a long wait. */
const SLOW_TO_REPEAT: readonly Property[] = ["Endless loop", "Too slow to judge"];
/** For the same reason, a failure other than an exception stands if its first repeat reaches this many events. */
const MAX_EVENTS = 30_000;
/** A real bug that shows in this many scenarios is common enough for a search in real time to find it. */
const COMMON_SCENARIOS = 4;

/** Resolves to undefined if the failure stands. */
export async function revisePlan(
  program: FileUsingProgram,
  { seed, property, message, upToStage }: Failure,
  lastStage: Stage,
): Promise<IsolationPlan | undefined> {
  const { isVirtual, isolation: current } = program.launch;
  const isException = property === "Exception";
  if (seed === null || SLOW_TO_REPEAT.includes(property)) return undefined;
  // In real time, any other failure may take a long wait for a deadline.
  if (!isVirtual && !isException) return undefined;
  const isSame = ({ violation }: Run) =>
    violation?.property === property &&
    (!isException || siteOf(violation.message) === siteOf(message));
  // Old state may break any rule. An exception, though, may have hidden a real bug, which must not count as a repeat.
  const recurs = isException ? isSame : hasViolation;
  const maxEvents = isException ? Number.POSITIVE_INFINITY : MAX_EVENTS;
  const rerun = { ...program, seed, stage: upToStage, lastStage, maxEvents, isSame, recurs };
  try {
    if (current) return await addSubfolders(rerun, current);
    for (const full of program.isolations()) {
      if (await needsEmptyFolder(rerun, full)) return emptyFolder(full);
      // Without a setting, the program may fail for a new reason.
      for (const fewer of withoutOneFile(full))
        if (await needsEmptyFolder({ ...rerun, recurs: isSame }, fewer)) return emptyFolder(fewer);
    }
    if (isVirtual && isException && (await needsRealTime(rerun)))
      return { reasonForRealTime: `it fails only in virtual time (${message.split("\n")[0]})` };
  } catch (error) {
    if (!(error instanceof ClockStopped || error instanceof Violation)) throw error;
  }
  return undefined;
}

/** Identifies an exception by its line, since the rest of its message may differ from folder to folder. */
function siteOf(message: string): string | undefined {
  return /\.(?:go|py):\d+/.exec(message)?.[0];
}

/**
 * Returns the isolations that each leave out one file. A file that did not change is not always a setting: it may be an
 * old database that refused a duplicate row.
 */
function withoutOneFile(isolation: Isolation): Isolation[] {
  const { files } = isolation;
  return files.map((file) => ({ ...isolation, files: files.filter((other) => other !== file) }));
}

/**
 * Reports whether old files caused the failure. A pass in an empty folder does not prove that, since missing settings
 * may merely turn off the faulty code. The failure must also return once runs share a folder.
 */
async function needsEmptyFolder(rerun: Rerun, isolation: Isolation): Promise<boolean> {
  const { launch, signal, seed, stage, maxEvents, recurs } = rerun;
  await using runner = new RemoteRunner({ ...launch, isolation }, signal);
  const timeoutMs = await measureTimeout(runner);
  const run = await runSeed(runner, timeoutMs, seed, { stage, maxEvents });
  if (recurs(run) || run.history.events.length >= maxEvents) return false;
  for (let round = 0; round < ATTEMPTS; round++)
    if (!(await failsOnceFilesExist(rerun, isolation, timeoutMs))) return false;
  return true;
}

/** Lets runs share a new folder, and reports whether a seed fails there only after other runs. */
async function failsOnceFilesExist(
  { launch, signal, seed, stage, lastStage, recurs }: Rerun,
  isolation: Isolation,
  timeoutMs: number,
): Promise<boolean> {
  const sharedFolder = mkdtempSync(join(launch.folder, "s"));
  const isCopied = (entry: string) =>
    isolation.files.some(({ name }) => (name + sep).startsWith(entry + sep));
  const hasFiles = () =>
    !readdirSync(sharedFolder, { encoding: "utf8", recursive: true }).every(isCopied);
  const shared = { ...launch, isolation: { ...isolation, sharedFolder } };
  await using runner = new RemoteRunner(shared, signal);
  const fails = async () => recurs(await runSeed(runner, timeoutMs, seed, { stage }));
  if (await fails()) return false;
  if (hasFiles() && (await fails())) return true;
  if (!launch.isVirtual) return false;
  for (let other = 1; other <= SCENARIO_COUNT; other++) {
    const failsOn = async (on: RemoteRunner) =>
      recurs(await runSeed(on, timeoutMs, other, { stage: lastStage }));
    if (!(await failsOn(runner)) || !hasFiles()) continue;
    // Which seed the old files break may depend on the order of the runs.
    if (!(await withRunner({ ...launch, isolation }, signal, failsOn))) return true;
  }
  return hasFiles() && (await fails());
}

/** Reports whether the exception is common in virtual time, but absent in real time, where file names do not repeat. */
async function needsRealTime(rerun: Rerun): Promise<boolean> {
  const { launch, signal, lastStage: stage, recurs } = rerun;
  await using virtual = new RemoteRunner(launch, signal);
  const timeoutMs = await measureTimeout(virtual);
  const throws = async (runner: RemoteRunner, seed: number) =>
    recurs(await runSeed(runner, timeoutMs, seed, { stage }));
  const seeds = [rerun.seed];
  for (let step = 1; seeds.length < COMMON_SCENARIOS; step++) {
    if (step === SCENARIO_COUNT) return false;
    const seed = rerun.seed + step;
    // A name made from the process id or a random number repeats only in the second run.
    if ((await throws(virtual, seed)) || (await throws(virtual, seed))) seeds.push(seed);
  }
  const real = new RemoteRunner(await rerun.inRealTime(), signal);
  for (const seed of seeds) if (await throws(real, seed)) return false;
  return true;
}
