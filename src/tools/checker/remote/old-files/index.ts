/**
 * Gives a clean start to each run of a program that saves files outside the temporary folder.
 *
 * Suppose that a program saves its log as node-0.json in the working folder. In the second run, node 0 starts with the
 * first run's log, and a correct Raft appears to break the rules. leftovers.ts looks for such programs before the
 * search, and rerun.ts tests after a failure whether old files caused it. Either returns a plan: to run in real time,
 * or in an empty working folder.
 *
 * The manual tells programs to keep their state in the temporary folder. This folder only preserves the verdicts of
 * those that don't, so add no cases to it. The rest of the checker imports nothing but this file.
 */

import { WIDEST_SEED } from "../../faults/scenarios.ts";
import type { Job, Progress } from "../../judge.ts";
import { type Failure, NO_RUNS, type Verdict } from "../../report/failure.ts";
import { avoidLeftovers } from "./leftovers.ts";
import {
  type FileUsingProgram,
  IN_PLACE,
  type IsolationPlan,
  namedSubfolders,
  watchSettings,
} from "./plan.ts";
import { revisePlan } from "./rerun.ts";

export type { IsolationPlan };

interface Subject extends Pick<FileUsingProgram, "launch" | "signal" | "inRealTime"> {
  readonly job: Job;
  readonly report: (progress: Progress) => void;
}

/**
 * Calls `check` with a plan that keeps old files away, and again with a better one if files may have caused its
 * failure. The plan is empty if the program needs none, and undefined if the program stopped the virtual clock before
 * that was known.
 */
export async function withCleanStarts(
  { job, report, launch, signal, inRealTime }: Subject,
  check: (plan: IsolationPlan | undefined) => Promise<Verdict>,
): Promise<Verdict> {
  const isolations = watchSettings(job.path, launch);
  const program = { launch, signal, inRealTime, isolations, ...namedSubfolders(job.path) };
  let plan = await avoidLeftovers(program);
  if (plan === undefined) return check(undefined);
  // Each pass adds real time, an empty folder or at least one more subfolder, so the loop ends.
  for (;;) {
    const verdict = withNote(await check(plan), plan);
    const { failure } = verdict;
    if (failure === null) return verdict;
    report({ verdict: NO_RUNS }); // an interruption must not print an unconfirmed failure
    const used = verdict.clock === "real" ? await inRealTime() : launch;
    const failed: FileUsingProgram = { ...program, launch: { ...used, isolation: plan.isolation } };
    const better = await revisePlan(
      failed,
      { ...failure, seed: seedToRepeat(failure, plan) },
      job.stage,
    );
    if (better === undefined) return verdict;
    if (job.transcript)
      report({ text: "\nOld or missing files may have failed that run, so it starts again.\n\n" });
    if (better === IN_PLACE) return combine(verdict, await check(IN_PLACE));
    plan = { ...plan, ...better };
  }
}

function withNote(verdict: Verdict, { note }: IsolationPlan): Verdict {
  return note === undefined ? verdict : { ...verdict, notes: [note, ...verdict.notes] };
}

/** The race detector's run has no seed to replay, but may be the first to need a subfolder. */
function seedToRepeat({ seed, property }: Failure, { isolation }: IsolationPlan): number | null {
  const mayLackSubfolder = isolation !== undefined && property === "Exception";
  return seed ?? (mayLackSubfolder ? WIDEST_SEED : null);
}

/** Combines a failure in an empty folder with the verdict in the program's own working folder. */
function combine(isolated: Verdict, inPlace: Verdict): Verdict {
  if (inPlace.failure === null) return inPlace;
  const { property, message } = inPlace.failure;
  if (message === isolated.failure?.message) return isolated;
  const note = `A second search, in real time in the program's own working folder, did not pass either. Old files may have affected it, and the replay command does not repeat it.\n${property}: ${message}`;
  return { ...isolated, notes: [...isolated.notes, note] };
}
