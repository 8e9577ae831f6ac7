/**
 * Finds out whether other processes compete for a core. A program that only computes shows this by itself, as the ratio
 * of its CPU time to its wall time. A Raft does not: it may wait, and on a busy machine its slices get too short to be
 * interrupted. A user's function may wait too. So a short busy loop takes their place between
 * rounds.
 */

import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { sum } from "../statistics.ts";
import { onOneCore } from "./cores.ts";
import { measuredEnvironment } from "./environment.ts";

/** Windows counts CPU time in steps of 16 ms, so a shorter loop could look starved on an idle machine. */
const PROBE_MS = 100;

const PROGRAM = `
const [before, beganMs] = [process.cpuUsage(), performance.now()];
while (performance.now() < beganMs + ${PROBE_MS});
const { user, system } = process.cpuUsage(before);
process.stdout.write(String((user + system) / 1000 / (performance.now() - beganMs)));`;

/** Returns the mean share of the lanes' cores that a busy loop gets, or undefined if the loop could not run. */
export async function probeCores(
  lanes: readonly number[],
  signal: AbortSignal,
): Promise<number | undefined> {
  const shares = lanes.map(async (lane) => {
    const start = onOneCore({ command: [process.execPath, "--eval", PROGRAM], env: {} }, lane);
    const [command = "", ...args] = start.command;
    const env = measuredEnvironment();
    return Number((await promisify(execFile)(command, args, { env, signal })).stdout);
  });
  const share = sum(await Promise.all(shares).catch(() => [])) / lanes.length;
  return share > 0 ? share : undefined;
}
