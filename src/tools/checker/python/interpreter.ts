/**
 * Finds the interpreter behind the `python3` command. A check starts many processes, and a launcher such as pyenv's
 * takes longer to start than Python does.
 */

import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { promisify } from "node:util";
import { findPython, PYTHON_COMMANDS } from "../../python.ts";

export interface Interpreter {
  readonly executable: string;
  /** Includes the variables that the launcher sets. */
  readonly env: NodeJS.ProcessEnv;
}

const DESCRIBE = [
  "import sys",
  "sys.version_info[0] == 3 or sys.exit(1)",
  "sys.path = [each for each in sys.path if each]", // the working folder may have a json.py
  "import json, os",
  "print(json.dumps({'executable': sys.executable, 'env': dict(os.environ)}))",
].join("; ");

/** Falls back on any command that starts Python 3, and returns undefined if there is none. */
export async function findInterpreter(): Promise<Interpreter | undefined> {
  const found = await promisify(execFile)(PYTHON_COMMANDS[0], ["-B", "-c", DESCRIBE])
    .then(({ stdout }) => JSON.parse(stdout) as Interpreter)
    .catch(() => undefined);
  if (found?.executable && existsSync(found.executable)) return found;
  const command = await findPython();
  return command === undefined ? undefined : { executable: command, env: {} };
}
