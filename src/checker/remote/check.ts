/** Checks a Go or Python program: in virtual time if possible, and otherwise in real time, with a note that says why. */

import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { measureTimeout, runSeed } from "../faults/run.ts";
import { SCENARIO_COUNT } from "../faults/scenarios.ts";
import { failedBy, type Job, judge, ownCpuMs, type Progress } from "../judge.ts";
import { Stall, Violation } from "../properties/violation.ts";
import { failureOf, NO_RUNS, type Verdict } from "../report/failure.ts";
import { type Search, search } from "../search.ts";
import type { Launch } from "./driver.ts";
import { avoidLeftovers } from "./leftovers.ts";
import { deadlockOnOwnNetwork } from "./own-network.ts";
import { hangsInRealTime, searchInRealTime } from "./real-time.ts";
import { IN_PLACE, namedSubfolders, type Remedy, type Suspect, watchSettings } from "./remedy.ts";
import { retry } from "./retrial.ts";
import { RemoteRunner } from "./runner.ts";
import { ClockStopped } from "./session.ts";

/** Random faults on five nodes, which reach the most code in one run. */
const RACE_SEED = 7;
/** The run with the race detector mostly waits, so it starts beside the search once this many seeds have passed. */
const SEEDS_BEFORE_RACE = 3 * SCENARIO_COUNT;
const HEALTHY_SEED = 1;

/** The ways to start a program. A string is the reason why one is not available, as a clause. */
export interface Language extends Pick<Launch, "mayUseFiles"> {
  /** Whether a deadlock on the program's own network is a failure, rather than a warning. */
  readonly needsNonBlockingDeliver?: boolean;
  inVirtualTime(): Promise<Launch | string>;
  inRealTime(): Promise<Launch>;
  withRaceDetector?(): Promise<Launch | string>;
}

/** Prepares the program at `path`, with `folder` for temporary files. Rejects with a Violation if it cannot run. */
export type Prepare = (path: string, folder: string, signal: AbortSignal) => Promise<Language>;

interface Check extends Pick<Launch, "isolation"> {
  readonly job: Job;
  readonly language: Language;
  /** True until it is known whether the program finds the files of its earlier runs. */
  readonly needsTrialRuns: boolean;
  readonly signal: AbortSignal;
  readonly report: (progress: Progress) => void;
}

export async function checkRemote(
  job: Job,
  prepare: Prepare,
  signal: AbortSignal,
  onProgress: (progress: Progress) => void,
): Promise<Verdict> {
  const folder = await mkdtemp(join(tmpdir(), "goroutine-kit-simulate-"));
  let soFar = NO_RUNS;
  const report = (progress: Progress) => {
    soFar = progress.verdict ?? soFar;
    onProgress(progress);
  };
  try {
    const language = await prepare(job.path, folder, signal);
    const check = { job, language, needsTrialRuns: language.mayUseFiles, signal, report };
    return await checkWithCleanStarts(check, await language.inVirtualTime()).catch(
      (error: unknown) => fallBack(check, error),
    );
  } catch (error) {
    if (signal.aborted) return soFar;
    if (error instanceof Violation) return { ...NO_RUNS, failure: failureOf(error, null) };
    throw error;
  } finally {
    // An interrupted compiler may still be writing.
    await rm(folder, { recursive: true, force: true, maxRetries: 5 });
  }
}

/** `virtual` starts the program in virtual time, or is the reason to use real time. */
async function checkWithCleanStarts(check: Check, virtual: Launch | string): Promise<Verdict> {
  const { job, language, signal } = check;
  if (!check.needsTrialRuns) return checkWith(check, virtual);
  const launch = typeof virtual === "string" ? await language.inRealTime() : virtual;
  const inRealTime = () => language.inRealTime();
  const isolations = watchSettings(job.path, launch);
  const suspect = { launch, signal, inRealTime, isolations, ...namedSubfolders(job.path) };
  let remedy = await avoidLeftovers(suspect);
  if (remedy === undefined) return checkWith(check, virtual);
  // Each round adds real time, an empty folder or at least one more subfolder, so the loop ends.
  for (;;) {
    const verdict = await checkWithRemedy(check, virtual, remedy);
    if (verdict.failure === null) return verdict;
    check.report({ verdict: NO_RUNS }); // an interruption must not print a failure that is in doubt
    const used = verdict.clock === "real" ? await inRealTime() : launch;
    const failed: Suspect = { ...suspect, launch: { ...used, isolation: remedy.isolation } };
    // The race detector's run has no seed to replay, but may be the first to need a subfolder.
    const mayLackSubfolder =
      remedy.isolation !== undefined && verdict.failure.property === "Exception";
    const seed = verdict.failure.seed ?? (mayLackSubfolder ? RACE_SEED : null);
    const better = await retry(failed, { ...verdict.failure, seed }, job.stage);
    if (better === undefined) return verdict;
    if (job.transcript)
      check.report({
        text: "\nOld or missing files may have failed that run, so it starts again.\n\n",
      });
    if (better === IN_PLACE) {
      const inPlace = await checkWithRemedy(check, virtual, IN_PLACE);
      if (inPlace.failure === null) return inPlace;
      const { property, message } = inPlace.failure;
      if (message === verdict.failure.message) return verdict;
      const note = `A second search, in real time in the program's own working folder, did not pass either. Old files may have affected it, and the replay command does not repeat it.\n${property}: ${message}`;
      return { ...verdict, notes: [...verdict.notes, note] };
    }
    remedy = { ...remedy, ...better };
  }
}

async function checkWithRemedy(
  check: Check,
  virtual: Launch | string,
  { isolation, reasonForRealTime, note }: Remedy,
): Promise<Verdict> {
  const verdict = await checkWith(
    { ...check, isolation, needsTrialRuns: false },
    reasonForRealTime ?? virtual,
  );
  return note === undefined ? verdict : { ...verdict, notes: [note, ...verdict.notes] };
}

function checkWith(check: Check, virtual: Launch | string): Promise<Verdict> {
  if (typeof virtual === "string") return checkInRealTime(check, virtual);
  const launch = { ...virtual, isolation: check.isolation };
  return checkInVirtualTime(check, launch).catch((error: unknown) => fallBack(check, error));
}

async function checkInVirtualTime(check: Check, launch: Launch): Promise<Verdict> {
  const { job, signal, report } = check;
  const cpuBeforeMs = ownCpuMs();
  await using runner = new RemoteRunner(launch, signal);
  const timeoutMs = await measureTimeout(runner);
  // A replay must tell an endless loop from polling as the search did: by whether a healthy run gets through.
  if (job.from !== HEALTHY_SEED)
    await runSeed(runner, timeoutMs, HEALTHY_SEED, { stage: job.stage });
  const searcher = {
    search: (range: Search) => search(runner, { ...range, timeoutMs }),
    cpuMs: () => ownCpuMs() - cpuBeforeMs + runner.cpuMs,
  };
  let races: Promise<Partial<Verdict>> | undefined;
  try {
    const verdict = await judge(job, searcher, (progress) => {
      report(progress);
      if (launch.mayUseFiles) return;
      if (races !== undefined || progress.verdict?.passed !== SEEDS_BEFORE_RACE) return;
      races = detectRaces(check, timeoutMs);
      races.catch(() => {}); // awaited below
    });
    if (verdict.failure !== null || job.seeds === 1) return verdict;
    const raced = { ...verdict, ...(await (races ?? detectRaces(check, timeoutMs))) };
    return await checkOwnNetwork(check, runner, timeoutMs, raced);
  } finally {
    await races?.catch(() => {});
  }
}

async function checkOwnNetwork(
  { job, language }: Check,
  runner: RemoteRunner,
  timeoutMs: number,
  verdict: Verdict,
): Promise<Verdict> {
  if (verdict.failure !== null || job.seeds === 1) return verdict;
  const found = await deadlockOnOwnNetwork(runner, timeoutMs, job.stage);
  if (!found?.failure) return verdict;
  if (language.needsNonBlockingDeliver) return { ...verdict, ...found };
  const warning = `Warning: the program deadlocks without the checker's network.\n${found.failure.message}`;
  return { ...verdict, notes: [...verdict.notes, warning] };
}

/** Returns the changes to a passing verdict. */
async function detectRaces(
  { job, language, isolation, signal }: Check,
  timeoutMs: number,
): Promise<Partial<Verdict>> {
  const racing = await language.withRaceDetector?.();
  if (racing === undefined) return {};
  if (typeof racing === "string") return { notes: [noRaceDetector(racing)] };
  const runner = new RemoteRunner({ ...racing, isolation }, signal);
  const run = await runSeed(runner, timeoutMs, RACE_SEED, { stage: job.stage });
  const clean = "Go's race detector found nothing in one more run, in real time.";
  if (run.violation === undefined) return { notes: [clean] };
  // Virtual time has judged liveness already, and more reliably.
  if (run.violation instanceof Stall || run.violation.property === "Too slow to judge")
    return { notes: [`${clean} That run was too slow to judge liveness.`] };
  const { failure, stages } = failedBy(run, []);
  const note = "This run used Go's race detector, in real time, so it cannot be replayed.";
  return { stages, notes: [note], failure: failure && { ...failure, seed: null } };
}

function noRaceDetector(reason: string): string {
  return `Data races may be missed: Go's race detector did not run, because ${reason}.`;
}

/** Continues in real time if the program has stopped the virtual clock, and rethrows any other error. */
async function fallBack(check: Check, stopped: unknown): Promise<Verdict> {
  if (!(stopped instanceof ClockStopped)) throw stopped;
  const { job, language, isolation, signal } = check;
  if (
    stopped.isSpinning &&
    (await hangsInRealTime(
      { ...(await language.inRealTime()), isolation },
      stopped.atMs,
      job.stage,
      signal,
    ))
  )
    return {
      ...NO_RUNS,
      failure: failureOf(stopped.asEndlessLoop(), job.from, undefined, job.stage),
    };
  const where = stopped.frames.length === 0 ? "" : ` (${stopped.frames[0]})`;
  return checkWithCleanStarts(check, stopped.message + where);
}

async function checkInRealTime(check: Check, reason: string): Promise<Verdict> {
  const { job, language, isolation, signal, report } = check;
  const notes = [
    `The program ran in real time, because ${reason}. Real time allows few runs and no exact replay, so rare bugs such as a forgotten vote or Figure 8 may be missed.`,
  ];
  const racing = await language.withRaceDetector?.();
  if (typeof racing === "string") notes.push(noRaceDetector(racing));
  const built = typeof racing === "object" ? racing : await language.inRealTime();
  const launch = { ...built, isolation };
  const runner = new RemoteRunner(launch, signal);
  const timeoutMs = await measureTimeout(runner);
  const mark = (verdict: Verdict): Verdict => ({ ...verdict, clock: "real", notes });
  const verdict = await judge(
    job.budgetMs === null ? job : { ...job, seeds: SCENARIO_COUNT, budgetMs: null },
    {
      search: (range) => searchInRealTime(launch, timeoutMs, range, signal),
      cpuMs: ownCpuMs,
    },
    (progress) =>
      report(progress.verdict ? { ...progress, verdict: mark(progress.verdict) } : progress),
  );
  return checkOwnNetwork(check, runner, timeoutMs, mark(verdict));
}
