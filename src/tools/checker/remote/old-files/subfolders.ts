/** Tests whether a program fails in an empty working folder only because the user's subfolders are missing. */

import { existsSync, mkdtempSync } from "node:fs";
import { copyFile, lstat, mkdir, readdir, stat } from "node:fs/promises";
import { dirname, join } from "node:path";
import { measureTimeout, runSeed } from "../../faults/run.ts";
import type { Isolation } from "../driver.ts";
import { withRunner } from "../runner.ts";
import {
  ATTEMPTS,
  emptyFolder,
  hasViolation,
  IN_PLACE,
  type IsolationPlan,
  type Rerun,
} from "./plan.ts";

/**
 * Resolves to undefined if the failure in `current` stands.
 *
 * Creating a subfolder for the program can hide a real bug: a program that would create and fill that folder itself may
 * skip both if it exists. So this first adds only the subfolders that the program never creates, then also those that
 * it creates late. If it needs even those that it creates early, the check runs in its own folder (IN_PLACE).
 */
export async function addSubfolders(
  rerun: Rerun,
  current: Isolation,
): Promise<IsolationPlan | undefined> {
  const { launch, signal, seed, stage, maxEvents, isSame, recurs } = rerun;
  const present = current.subfolders ?? [];
  const subfolders = rerun.subfolders.filter((name) => !present.includes(name));
  if (subfolders.length === 0) return undefined;
  const adding = (names: readonly string[]) => ({ ...current, subfolders: [...present, ...names] });
  const newFolder = () => mkdtempSync(join(launch.folder, "s"));
  const [afterCampaigns, afterSeed] = [newFolder(), newFolder()];
  const campaigning = { ...launch, isolation: { ...current, sharedFolder: afterCampaigns } };
  const timeoutMs = await withRunner(campaigning, signal, measureTimeout);
  const repeatIn = (isolation: Isolation) =>
    withRunner({ ...launch, isolation }, signal, (runner) =>
      runSeed(runner, timeoutMs, seed, { stage, maxEvents }),
    );
  const failsIn = async (isolation: Isolation, isFailure = recurs) => {
    const run = await repeatIn(isolation);
    const { events } = run.history;
    const failsToStart = !events.some(({ event }) => event.kind === "send");
    return isFailure(run) || failsToStart || events.length >= maxEvents;
  };
  const passesOnlyWith = async (names: readonly string[], isFailure = recurs) => {
    let failures = 0;
    for (let round = 0; round < ATTEMPTS; round++) {
      if (await failsIn(adding(names), isFailure)) return false;
      if (await failsIn(current)) failures++;
    }
    return failures > ATTEMPTS / 2;
  };
  const failsWithContents = async (names: readonly string[]) => {
    const contents = rerun.contents.filter(({ name }) => names.includes(dirname(name)));
    for (let round = 0; round < ATTEMPTS; round++) {
      const sharedFolder = newFolder();
      for (const { path, name } of contents)
        await copyReadable(path, join(sharedFolder, name), signal);
      if (isSame(await repeatIn({ ...adding(names), sharedFolder }))) return true;
    }
    return false;
  };

  await failsIn({ ...current, sharedFolder: afterSeed });
  const lateOrMissing = subfolders.filter((name) => !existsSync(join(afterCampaigns, name)));
  const missing = lateOrMissing.filter((name) => !existsSync(join(afterSeed, name)));
  if (missing.length > 0 && (await passesOnlyWith(missing))) return emptyFolder(adding(missing));
  if (lateOrMissing.length > missing.length && (await passesOnlyWith(lateOrMissing)))
    return (await failsWithContents(lateOrMissing))
      ? undefined
      : emptyFolder(adding(lateOrMissing));
  if (lateOrMissing.length === subfolders.length) return undefined;
  return (await passesOnlyWith(subfolders, hasViolation)) ? IN_PLACE : undefined;
}

/** Unlike `fs.cp`, this skips what it cannot copy, and creates neither links nor read-only folders. */
export async function copyReadable(from: string, to: string, signal: AbortSignal): Promise<void> {
  try {
    signal.throwIfAborted();
    if ((await lstat(from)).isDirectory()) {
      await mkdir(to, { recursive: true });
      for (const name of await readdir(from))
        await copyReadable(join(from, name), join(to, name), signal);
    } else if ((await stat(from)).isFile() && !existsSync(to)) {
      await mkdir(dirname(to), { recursive: true });
      await copyFile(from, to);
    }
  } catch {
    signal.throwIfAborted();
  }
}
