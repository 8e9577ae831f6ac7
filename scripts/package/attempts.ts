// The types and helpers of `npm run test:package`. A target is a runtime, browser or tool in which the package must
// work. An attempt is one check in a target, such as importing the package or bundling a program.

import { type Command, runCommand } from "../command.ts";

/** The folder in which a target is tested. */
export interface Place {
  /**
   * Contains the programs of test/runtimes, some also as .cjs, and the files of test/adopters/workers and of this
   * target.
   */
  readonly folder: string;
  /** Returns the path of an installed program. */
  readonly bin: (tool: string) => string;
  /** The length of the stress program, test/runtimes/endings.mjs. */
  readonly cancellations: number;
}

/** The result of one way to use a target; `passed` is null if it could not run. */
export interface Attempt {
  readonly name: string;
  readonly passed: boolean | null;
  readonly output: string;
}

export interface Target {
  readonly name: string;
  /** The packages to install; undefined if the target comes with this repository or the machine. */
  readonly tools?: readonly string[];
  /** True if `--quick` leaves the target out, although it installs no packages. */
  readonly isSlow?: true;
  readonly run: (place: Place) => AsyncIterable<Attempt>;
}

export const INSTALL: Command = ["npm", "install", "--no-audit", "--no-fund", "--prefer-offline"];

/** Enough for an install from git, which builds the package, on a slow, busy machine. */
const limitMs = 480_000;

/** Runs commands in order until one fails. */
export async function attempt(
  name: string,
  folder: string,
  ...commands: Command[]
): Promise<Attempt> {
  let output = "";
  for (const command of commands) {
    const ending = await runCommand(command, folder, limitMs);
    output += `${ending.output}\n(${command.join(" ")}: status ${ending.status})\n`;
    if (!ending.passed) return { name, passed: false, output };
  }
  return { name, passed: commands.length > 0, output };
}

/** Runs a command that must exit with this status and print this text. */
export async function expectEnd(
  name: string,
  folder: string,
  command: Command,
  status: number,
  says: string,
): Promise<Attempt> {
  const ending = await runCommand(command, folder, limitMs);
  const passed = ending.status === status && ending.output.includes(says);
  return { name, passed, output: `${ending.output}\n(${ending.status})` };
}
