/** Tests whether a program fails in an empty working folder only because the user's subfolders are missing. */

import { existsSync, mkdtempSync } from "node:fs";
import { join } from "node:path";
import { measureTimeout, runSeed } from "../faults/run.ts";
import type { Isolation, Launch } from "./driver.ts";
import {
  emptyFolder,
  hasViolation,
  IN_PLACE,
  type Remedy,
  type Retrial,
  ROUNDS,
} from "./remedy.ts";
import { withRunner } from "./runner.ts";

/**
 * Resolves to undefined if the failure in `bare` stands.
 *
 * An empty copy of a folder that the program makes itself may turn off a bug, since the program then skips filling it.
 * So the sooner it makes a folder, the less a copy is trusted.
 */
export async function addSubfolders(
  retrial: Retrial,
  bare: Isolation,
): Promise<Remedy | undefined> {
  const { launch, signal, seed, stage, subfolders, maxEvents, isSame, recurs } = retrial;
  if (bare.subfolders || subfolders.length === 0) return undefined;
  const newFolder = () => mkdtempSync(join(launch.folder, "s"));
  const [afterCampaigns, afterSeed] = [newFolder(), newFolder()];
  const campaigning = { ...launch, isolation: { ...bare, sharedFolder: afterCampaigns } };
  const timeoutMs = await withRunner(campaigning, signal, measureTimeout);
  const repeat = (other: Launch) =>
    withRunner(other, signal, (runner) => runSeed(runner, timeoutMs, seed, { stage, maxEvents }));
  const failsIn = async (isolation: Isolation, isFailure = recurs) => {
    const run = await repeat({ ...launch, isolation });
    const { events } = run.history;
    const failsToStart = !events.some(({ event }) => event.kind === "send");
    return isFailure(run) || failsToStart || events.length >= maxEvents;
  };
  const passesOnlyWith = async (names: readonly string[], isFailure = recurs) => {
    let failures = 0;
    for (let round = 0; round < ROUNDS; round++) {
      if (await failsIn({ ...bare, subfolders: names }, isFailure)) return false;
      if (await failsIn(bare)) failures++;
    }
    return failures > ROUNDS / 2;
  };
  const failsInPlace = async () => {
    const inPlace = await retrial.inRealTime();
    for (let round = 0; round < ROUNDS; round++) if (isSame(await repeat(inPlace))) return true;
    return false;
  };

  await failsIn({ ...bare, sharedFolder: afterSeed });
  const lateOrMissing = subfolders.filter((name) => !existsSync(join(afterCampaigns, name)));
  const missing = lateOrMissing.filter((name) => !existsSync(join(afterSeed, name)));
  if (missing.length > 0 && (await passesOnlyWith(missing)))
    return emptyFolder({ ...bare, subfolders: missing });
  if (lateOrMissing.length > missing.length && (await passesOnlyWith(lateOrMissing)))
    return (await failsInPlace()) ? undefined : emptyFolder({ ...bare, subfolders: lateOrMissing });
  if (lateOrMissing.length === subfolders.length) return undefined;
  return (await passesOnlyWith(subfolders, hasViolation)) ? IN_PLACE : undefined;
}
