/** Compiles a small Raft in Python before the first round, so that a syntax error is not reported as a crash. */

import { execFile } from "node:child_process";
import { basename } from "node:path";
import { promisify } from "node:util";
import { quote } from "../../../src/tools/checker/remote/frames.ts";
import type { Toolchain } from "../../build.ts";

const PRINT_SYNTAX_ERROR = `
import json, sys
try:
    compile(open(sys.argv[1], "rb").read(), sys.argv[1], "exec")
except (SyntaxError, ValueError) as error:
    print(json.dumps([getattr(error, "lineno", None) or 1, getattr(error, "msg", str(error))]))
`;

/** Rejects with the compiler's error. */
export async function compilePython(
  { command: [python = ""] }: Toolchain,
  path: string,
  signal: AbortSignal,
): Promise<void> {
  // -I keeps the modules of the working folder from hiding those of the standard library.
  const args = ["-I", "-c", PRINT_SYNTAX_ERROR, path];
  const { stdout } = await promisify(execFile)(python, args, { signal });
  if (stdout === "") return;
  const [line, text] = JSON.parse(stdout) as [number, string];
  throw new Error(
    `does not compile:\n  ${basename(path)}:${line}: ${text}\n    ${quote({ path, line })}`,
  );
}
