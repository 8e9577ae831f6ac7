/** Finds the installed Python. */

import { execFile } from "node:child_process";
import process from "node:process";
import { promisify } from "node:util";

/** The commands that may start Python, the likeliest first. */
export const PYTHON_COMMANDS: readonly [string, ...string[]] =
  process.platform === "win32" ? ["python", "py", "python3"] : ["python3", "python"];

/** Returns the command of a working Python 3, or undefined if there is none. */
export async function findPython(): Promise<string | undefined> {
  for (const name of PYTHON_COMMANDS) {
    try {
      const { stdout } = await promisify(execFile)(name, ["--version"]);
      if (stdout.startsWith("Python 3.")) return name;
    } catch {
      // The command is missing, or is the placeholder of a new Windows or macOS.
    }
  }
  return undefined;
}
