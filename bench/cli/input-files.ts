/** The files that a command line names, and whether a script among them is a Raft or a file of functions. */

import { readFileSync, statSync } from "node:fs";
import { basename, isAbsolute, join, resolve } from "node:path";
import type { Suite } from "../../src/tools/benchmark/suite.ts";
import { UsageError } from "../../src/tools/cli/command-line.ts";
import { callerFolder } from "../build.ts";
import { exportsOf } from "../harness/bundle.ts";
import { functionSuite } from "../harness/function-suite.ts";
import { RAFT_FILE } from "../suites/small-raft/own-file.ts";

export const SCRIPT = /\.m?[jt]s$/i;

/** A reader's file does not compile or load. */
class FileError extends Error {}

export function isFileError(error: Error): boolean {
  return error instanceof FileError;
}

/** Returns a path that leads to the same place as `typed` does from the caller's folder. */
export function fromCaller(typed: string): string {
  return isAbsolute(typed) || callerFolder() === resolve() ? typed : join(callerFolder(), typed);
}

/** Returns the absolute path of a file, if it exists. */
export function inputFile(typed: string): string | undefined {
  const path = resolve(fromCaller(typed));
  return statSync(path, { throwIfNoEntry: false })?.isFile() ? path : undefined;
}

/**
 * Returns the suite of the first file of functions among the arguments. Its parameters must not be named like `options`.
 *
 * @throws {UsageError} if a script is neither that nor a Raft.
 */
export async function functionsAmong(
  args: readonly string[],
  options: readonly string[],
): Promise<Suite | undefined> {
  const files = new Set(args.filter((each) => RAFT_FILE.test(each)));
  for (const typed of files) {
    const path = SCRIPT.test(typed) ? inputFile(typed) : undefined;
    if (path === undefined) continue;
    const name = basename(path);
    const names = await exportsOf(path).catch(({ message }: Error) => {
      // A Raft that does not compile fails in the report, where the others are still measured.
      if (files.size > 1 || readFileSync(path, "utf8").includes("Cluster")) return ["Cluster"];
      throw new FileError(`${name} ${message}\n${name} gets no figure until it compiles.`);
    });
    if (names.includes("Cluster")) continue;
    if (!names.includes("programs"))
      throw new UsageError(
        `${typed} must export either a class Cluster, as a Raft does, or the object "programs", as a file of functions does, but it exports ${names.join(", ") || "nothing"}; see docs/benchmarks.md`,
      );
    return functionSuite(path, name, options).catch((cause: unknown) => {
      if (cause instanceof UsageError) throw cause;
      throw new FileError((cause as Error).message, { cause });
    });
  }
  return undefined;
}
