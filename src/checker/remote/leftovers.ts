/**
 * Detects a program that finds the files of its earlier runs. Virtual time repeats the clock, the random numbers and
 * Python's process id, so a file name that is unique in real time may not be.
 */

import { existsSync, statSync } from "node:fs";
import { readText } from "../../tools/root.ts";
import type { Harness, Runner } from "../faults/harness.ts";
import { latencyOf } from "../faults/network.ts";
import { measureTimeout } from "../faults/run.ts";
import { GRACE_MS } from "../faults/trial.ts";
import { Violation } from "../properties/violation.ts";
import type { Launch } from "./driver.ts";
import { RemoteRunner } from "./runner.ts";
import { ClockStopped } from "./session.ts";

const IDS = [0, 1, 2];
/** The time for nodes to load their state, and then to elect a leader and save it, in election timeouts. */
const LOAD_TIMEOUTS = 0.25;
const SAVE_TIMEOUTS = 2;
const ADVICE = "keep them in the temporary folder instead";

export interface Remedy extends Pick<Launch, "isolatedWith"> {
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

interface Probe {
  /** The most state with which a node started, as its term plus its entries. Infinite if the start failed. */
  readonly loaded: number;
  readonly failure?: string;
}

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
  const findSettings = watchNamedFiles(path);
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
    const staysClean = async (other: Launch, isClean: (result: Probe) => boolean) => {
      await using trial = new RemoteRunner(other, signal);
      const result = await probe(trial, timeoutMs);
      // The first run may be clean only because its process or its date is new.
      return isClean(result) && (await probe(trial, timeoutMs)).loaded <= result.loaded;
    };
    const worksInRealTime = async () => {
      if (!launch.isVirtual) return false;
      return staysClean(await inRealTime(), ({ loaded }) => loaded < (crash ?? second).loaded);
    };
    const settings = findSettings();
    const tryEmptyFolder = async () => {
      const isClean = ({ loaded, failure }: Probe) =>
        loaded < most && (failure === undefined || failure === second.failure);
      // An unchanged file may also be a stale lock, which the error is likely to name.
      const choices = [settings, settings.filter((name) => !crash?.failure?.includes(name)), []];
      for (const isolatedWith of choices.filter(
        ({ length }, at) => length !== choices[at - 1]?.length,
      ))
        if (await staysClean({ ...launch, isolatedWith }, isClean))
          return emptyFolder(isolatedWith);
      return undefined;
    };

    if (crash !== undefined) {
      const reasonForRealTime = `it fails to start in virtual time (${crash.failure})`;
      return (await tryEmptyFolder()) ?? ((await worksInRealTime()) ? { reasonForRealTime } : {});
    }
    // Real time comes first, since an empty folder may hide the program's settings, and loses its log files.
    if (await worksInRealTime()) return REAL_TIME;
    return (await tryEmptyFolder()) ?? (second.loaded > first.loaded ? WARNING : {});
  } catch (error) {
    // Only the search can tell an endless loop from polling.
    if (error instanceof ClockStopped) return undefined;
    throw error;
  }
}

function emptyFolder(isolatedWith: readonly string[]): Remedy {
  const except = isolatedWith.length === 0 ? "" : `, except for ${isolatedWith.join(", ")}`;
  return {
    isolatedWith,
    note: `The program finds the files of its earlier runs, so each run had an empty working folder${except}. Other settings were not read, and log files were not kept. To avoid that, keep its state in the temporary folder.`,
  };
}

/** Returns a function that lists the files of the working folder that the program names, but has not changed since. */
function watchNamedFiles(path: string): () => string[] {
  const changedAt = (name: string) => {
    const stats = existsSync(name) ? statSync(name) : undefined;
    return stats?.isFile() ? stats.ctimeMs : Number.NaN;
  };
  const literals = readText(path).match(/(?<=["'`](?:\.\/)?)[\w.-]+(?=["'`])/g) ?? [];
  const before = new Map(literals.map((name) => [name, changedAt(name)]));
  return () => [...before.keys()].filter((name) => changedAt(name) === before.get(name));
}

/** Gives a new cluster a command, and restarts it to see that it can save its state. */
async function probe(runner: Runner, timeoutMs: number): Promise<Probe> {
  let loaded = Number.POSITIVE_INFINITY;
  const script = async (harness: Harness) => {
    const silent = new Map(IDS.map((id) => [id, 0]));
    const terms = new Map<number, number>();
    const cluster = harness.newCluster(IDS.length, {
      sent(message) {
        silent.delete(message.from); // its term may be that of its own campaign
        if (Number.isFinite(loaded)) harness.after(timeoutMs / 10, () => cluster.deliver(message));
      },
      applied() {},
      stored(change) {
        if (change.term < (terms.get(change.id) ?? 0))
          throw new Violation("Forgotten term", "A node lost its term.");
        terms.set(change.id, change.term);
        if (silent.has(change.id))
          silent.set(change.id, change.term + change.kept - 1 + change.added.length);
      },
    });
    /** Resolves to false if a call hangs, which the search will explain. */
    const callAll = async (method: "start" | "stop") => {
      const results = await Promise.race([
        Promise.all(IDS.map((id) => cluster[method](id))),
        harness.sleep(GRACE_MS),
      ]);
      await harness.sleep(LOAD_TIMEOUTS * timeoutMs);
      await cluster.inspect();
      return results !== undefined;
    };
    const hasStarted = await callAll("start");
    loaded = Math.max(0, ...silent.values());
    if (!hasStarted) return;
    await harness.sleep(SAVE_TIMEOUTS * timeoutMs);
    for (const id of IDS) harness.go(async () => void (await cluster.propose(id, "probe")));
    await harness.sleep(timeoutMs);
    for (const method of ["stop", "start", "stop"] as const) if (!(await callAll(method))) return;
  };
  try {
    await runner.execute({ seed: 0, latencyMs: latencyOf(timeoutMs) }, script);
    return { loaded };
  } catch (error) {
    if (error instanceof Violation) return { loaded, failure: error.message.replace(/\s+/g, " ") };
    throw error;
  }
}
