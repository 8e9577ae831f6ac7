/**
 * Detects a program that finds the files of its earlier runs. Virtual time repeats the clock, the random numbers and
 * Python's process id, so a file name that is unique in real time may not be.
 */

import { existsSync, mkdtempSync, statSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { readText } from "../../tools/root.ts";
import { measureTimeout } from "../faults/run.ts";
import type { Isolation, Launch } from "./driver.ts";
import { type Probe, probe } from "./probe.ts";
import { RemoteRunner } from "./runner.ts";
import { ClockStopped } from "./session.ts";

const OTHER_SEEDS = [1, 2];
const ADVICE = "keep them in the temporary folder instead";

export interface Remedy extends Pick<Launch, "isolation"> {
  /** A clause. */
  readonly reasonForRealTime?: string;
  readonly note?: string;
}

const REAL_TIME: Remedy = {
  reasonForRealTime: `in virtual time its nodes load the files of an earlier run (${ADVICE})`,
};
const WARNING: Remedy = {
  note: `New nodes load old files, so a failure may come from an earlier run. Delete them in the cluster's constructor, or ${ADVICE}.`,
};

/**
 * Finds a way to give each run of the program at `path` a clean start. The result is empty if it needs none, and
 * undefined if it stops the virtual clock.
 */
export async function avoidLeftovers(
  path: string,
  launch: Launch,
  inRealTime: () => Promise<Launch>,
  signal: AbortSignal,
): Promise<Remedy | undefined> {
  const findSettings = watchNamedFiles(path, ".");
  const findNeighbours = watchNamedFiles(path, dirname(path));
  await using runner = new RemoteRunner(launch, signal);
  const timeoutMs = await measureTimeout(runner);
  try {
    const first = await probe(runner, timeoutMs);
    const second = await probe(runner, timeoutMs);
    const most = Math.max(first.loaded, second.loaded);
    const failed = [second, first].find(({ failure }) => failure !== undefined);
    if (most === 0 && (failed === undefined || !(await failsOnOtherSeeds(runner, timeoutMs))))
      return {};
    await runner[Symbol.asyncDispose](); // its process may hold a lock
    // A crash ends the process, so the run after it may be clean.
    const crash =
      most === 0 ? failed : [second, first].find(({ loaded }) => !Number.isFinite(loaded));
    const staysClean = async (other: Launch, loadsLess: (result: Probe) => boolean) => {
      await using trial = new RemoteRunner(other, signal);
      // The first run may be clean only because its process or its date is new, and the second because its minute is.
      const runs = other.isVirtual ? 2 : 3;
      let initial: Probe | undefined;
      for (let run = 0; run < runs; run++) {
        const result = await probe(trial, timeoutMs);
        initial ??= result;
        const isBetter = most === 0 ? result.failure === undefined : loadsLess(initial);
        if (!isBetter || result.loaded > initial.loaded) return false;
      }
      return true;
    };
    const tryRealTime = async (remedy: Remedy) => {
      const loadsLess = ({ loaded }: Probe) => loaded < (crash ?? second).loaded;
      return launch.isVirtual && (await staysClean(await inRealTime(), loadsLess))
        ? remedy
        : undefined;
    };
    const [settings, neighbours] = [findSettings(), findNeighbours()];
    const tryEmptyFolder = async (named: readonly string[], movesProgram = false) => {
      const loadsLess = ({ loaded, failure }: Probe) =>
        loaded < most && (failure === undefined || failure === second.failure);
      // An unchanged file may be a stale lock, which the error is likely to name. After a clean start, it is a setting.
      const withoutLocks = named.filter((file) => !crash?.failure?.includes(basename(file)));
      const choices = most === 0 ? [named] : [named, withoutLocks, []];
      for (const files of choices.filter(({ length }, at) => length !== choices[at - 1]?.length)) {
        const isolation = { files, movesProgram };
        if (!(await staysClean({ ...launch, isolation }, loadsLess))) continue;
        if (most > 0) return emptyFolder(isolation);
        // An empty folder may merely turn off faulty code. Leftovers fail again once runs share it.
        const shared = { ...isolation, sharedFolder: mkdtempSync(join(launch.folder, "s")) };
        if (!(await staysClean({ ...launch, isolation: shared }, loadsLess)))
          return emptyFolder(isolation);
      }
      return undefined;
    };

    const reasonForRealTime = `it fails ${most === 0 ? "only" : "to start"} in virtual time (${crash?.failure})`;
    // Without a crash, real time comes first, since an empty folder may hide the program's settings, and loses its log files.
    let remedy = crash
      ? ((await tryEmptyFolder(settings)) ?? (await tryRealTime({ reasonForRealTime })))
      : ((await tryRealTime(REAL_TIME)) ?? (await tryEmptyFolder(settings)));
    if (launch.canMoveProgram) remedy ??= await tryEmptyFolder([...settings, ...neighbours], true);
    return remedy ?? (!crash && second.loaded > first.loaded ? WARNING : {});
  } catch (error) {
    // Only the search can tell an endless loop from polling.
    if (error instanceof ClockStopped) return undefined;
    throw error;
  }
}

/** Leftovers fail the second run of any seed. A failure that depends on the seed is a bug for the search to report. */
async function failsOnOtherSeeds(runner: RemoteRunner, timeoutMs: number): Promise<boolean> {
  const passes = async (seed: number) =>
    (await probe(runner, timeoutMs, seed)).failure === undefined;
  for (const seed of OTHER_SEEDS) if ((await passes(seed)) && (await passes(seed))) return false;
  return true;
}

function emptyFolder(isolation: Isolation): Remedy {
  const names = new Set(isolation.files.map((file) => basename(file)));
  const except = names.size === 0 ? "" : `, except for ${[...names].join(", ")}`;
  const moved = isolation.movesProgram ? ", and __file__ pointed there" : "";
  return {
    isolation,
    note: `The program finds the files of its earlier runs, so each run had an empty working folder${except}${moved}. Other settings were not read, and log files were not kept. To avoid that, keep its state in the temporary folder.`,
  };
}

/** Returns a function that lists the files of `folder` that the program names, but has not changed since. */
function watchNamedFiles(path: string, folder: string): () => string[] {
  const changedAt = (file: string) => {
    const stats = existsSync(file) ? statSync(file) : undefined;
    return stats?.isFile() ? stats.ctimeMs : Number.NaN;
  };
  const literals = readText(path).match(/(?<=["'`](?:\.\/)?)[\w.-]+(?=["'`])/g) ?? [];
  const files = literals.map((name) => join(folder, name));
  const before = new Map(files.map((file) => [file, changedAt(file)]));
  return () => [...before.keys()].filter((file) => changedAt(file) === before.get(file));
}
