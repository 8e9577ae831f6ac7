/**
 * Helpers for a measured process: waiting for its slices, printing results and reading its memory. The parent lets one
 * process run at a time, for a short slice (group.ts explains why).
 *
 * If IN_TURN is set in its environment, a process asks for a slice by printing the line "turn". The next line of its
 * input starts the slice, and may hold an instruction. The end of its input ends the measurement. The Go and Python
 * programs follow the same protocol.
 */

import { Console } from "node:console";
import { existsSync, readFileSync } from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { createInterface } from "node:readline";

/** The environment of a process that runs in slices. */
export const IN_TURN: Readonly<Record<string, string>> = { IN_TURN: "1" };

/** The line by which a process asks for a slice. */
export const SLICE_REQUEST = "turn";

/** True if this process was started by hand, for example under a profiler. */
export function isAlone(): boolean {
  return process.env["IN_TURN"] === undefined;
}

let input: AsyncIterator<string> | undefined;
let diverted: NodeJS.WriteStream | undefined;

/**
 * Keeps standard output for slice requests and results. Whatever else the process writes there goes to standard error.
 */
export function divertOutput(): void {
  diverted ??= process.stdout;
  Object.defineProperty(process, "stdout", { value: process.stderr });
  Object.assign(console, new Console(process.stderr));
  syncBuiltinESMExports();
}

/** Waits for this process's next slice. Resolves with its instruction, or with null if there are no more slices. */
export async function nextSlice(): Promise<string | null> {
  if (isAlone()) return "";
  input ??= createInterface({ input: process.stdin })[Symbol.asyncIterator]();
  (diverted ?? process.stdout).write(`${SLICE_REQUEST}\n`);
  const { done, value } = await input.next();
  const instruction = done === true ? null : value;
  if (profileFile !== undefined)
    await setProfiling(instruction === "" || instruction?.startsWith("run ") === true);
  return instruction;
}

/** The variable that names the file for a CPU profile of the measured slices. */
export const PROFILE_TO = "GOROUTINE_KIT_PROFILE_TO";

const profileFile = process.env[PROFILE_TO];
let endProfile: (() => Promise<void>) | undefined;

async function setProfiling(isOn: boolean): Promise<void> {
  if (isOn) {
    endProfile ??= await (await import("./profiler.ts")).startProfile(profileFile as string);
    return;
  }
  await endProfile?.();
  endProfile = undefined;
}

/** Prints a result, and resolves once it is written: an exit discards what a pipe has not yet accepted. */
export async function printResult(line: object): Promise<void> {
  await setProfiling(false);
  return new Promise((resolve) => {
    (diverted ?? process.stdout).write(`${JSON.stringify(line)}\n`, () => resolve());
  });
}

const STATUS = "/proc/self/status";

/**
 * The most resident memory that this process has had so far, in bytes; undefined outside Linux. `maxRSS`
 * would not do, since it starts at the size of the parent.
 */
export function peakBytes(): number | undefined {
  if (!existsSync(STATUS)) return undefined;
  const [, kibibytes] = /^VmHWM:\s*(\d+) kB$/m.exec(readFileSync(STATUS, "utf8")) ?? [];
  return kibibytes === undefined ? undefined : 1_024 * Number(kibibytes);
}
