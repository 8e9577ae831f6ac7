/** Detects, before the search, a program whose nodes start with the files of its earlier runs. */

import { basename } from "node:path";
import { measureTimeout } from "../../faults/run.ts";
import type { Isolation, Launch } from "../driver.ts";
import { RemoteRunner } from "../runner.ts";
import { ClockStopped } from "../session.ts";
import { emptyFolder, type FileUsingProgram, type IsolationPlan } from "./plan.ts";
import { type Probe, probe } from "./probe.ts";

const ADVICE = "keep them in the temporary folder instead";
const REAL_TIME: IsolationPlan = {
  reasonForRealTime: `in virtual time its nodes load the files of an earlier run (${ADVICE})`,
};
const WARNING: IsolationPlan = {
  note: `New nodes load old files, so a failure may come from an earlier run. Delete them in the cluster's constructor, or ${ADVICE}.`,
};

/**
 * Finds a way to give each run of a program a clean start. The result is empty if it needs none, and undefined if it
 * stops the virtual clock.
 */
export async function avoidLeftovers(
  program: FileUsingProgram,
): Promise<IsolationPlan | undefined> {
  const { launch, signal } = program;
  await using runner = new RemoteRunner(launch, signal);
  const timeoutMs = await measureTimeout(runner);
  try {
    const first = await probe(runner, timeoutMs);
    const second = await probe(runner, timeoutMs);
    const most = Math.max(first.loaded, second.loaded);
    if (most === 0) return {};
    await runner[Symbol.asyncDispose](); // its process may hold a lock
    // A crash ends the process, so the run after it may be clean.
    const crash = [second, first].find(({ loaded }) => !Number.isFinite(loaded));
    const staysClean = async (other: Launch, loadsLess: (result: Probe) => boolean) => {
      await using trial = new RemoteRunner(other, signal);
      // The first run may be clean only because its process or its date is new, and the second because its minute is.
      const runs = other.isVirtual ? 2 : 3;
      let initial: Probe | undefined;
      for (let run = 0; run < runs; run++) {
        const result = await probe(trial, timeoutMs);
        initial ??= result;
        if (!loadsLess(initial) || result.loaded > initial.loaded) return false;
      }
      return true;
    };
    const tryRealTime = async (plan: IsolationPlan) => {
      const loadsLess = ({ loaded }: Probe) => loaded < (crash ?? second).loaded;
      return launch.isVirtual && (await staysClean(await program.inRealTime(), loadsLess))
        ? plan
        : undefined;
    };
    const tryEmptyFolder = async ({ files: named, movesProgram }: Isolation) => {
      const loadsLess = ({ loaded, failure }: Probe) =>
        loaded < most && (failure === undefined || failure === second.failure);
      // A file that looks like a setting may be a stale lock file. If so, the error probably names it.
      const withoutLocks = named.filter(({ name }) => !crash?.failure?.includes(basename(name)));
      const choices = [named, withoutLocks, []];
      for (const files of choices.filter(({ length }, at) => length !== choices[at - 1]?.length)) {
        const isolation = { files, movesProgram };
        if (await staysClean({ ...launch, isolation }, loadsLess)) return emptyFolder(isolation);
      }
      return undefined;
    };

    const [mild, strict] = program.isolations();
    const reasonForRealTime = `it fails to start in virtual time (${crash?.failure})`;
    // Without a crash, real time comes first, since an empty folder may hide the program's settings, and loses its log files.
    let plan = crash
      ? ((await tryEmptyFolder(mild)) ?? (await tryRealTime({ reasonForRealTime })))
      : ((await tryRealTime(REAL_TIME)) ?? (await tryEmptyFolder(mild)));
    if (strict) plan ??= await tryEmptyFolder(strict);
    return plan ?? (!crash && second.loaded > first.loaded ? WARNING : {});
  } catch (error) {
    // Only the search can tell an endless loop from polling.
    if (error instanceof ClockStopped) return undefined;
    throw error;
  }
}
