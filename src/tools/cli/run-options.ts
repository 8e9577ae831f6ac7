/** The options that `goroutine-kit compare` and `npm start` have in common. */

import { accessSync, constants, mkdirSync } from "node:fs";
import { resolve } from "node:path";
import { type SuitesRequest } from "../benchmark/measure-suites.ts";
import { UsageError, unknownChoice, type Values, wholeNumber } from "./command-line.ts";

export const RUN_OPTIONS = {
  quick: "boolean",
  full: "boolean",
  only: "string",
  rounds: "string",
  out: "string",
  json: "boolean",
} as const;

/** @throws {UsageError} if the options contradict each other. */
export function readRunLength(
  values: Partial<Values<typeof RUN_OPTIONS>>,
): Pick<SuitesRequest, "runLength" | "rounds"> {
  if (values.quick && values.full) throw new UsageError("--quick and --full cannot be combined");
  const rounds = values.rounds === undefined ? null : wholeNumber("--rounds", values.rounds);
  return values.quick
    ? { runLength: "quick", rounds: null }
    : { runLength: values.full ? "full" : "brief", rounds };
}

/**
 * Makes the folder of `--out` before anything is measured, and returns its absolute path.
 *
 * @throws {UsageError} if it cannot be written.
 */
export function openFolder(path: string): string {
  try {
    mkdirSync(path, { recursive: true });
    accessSync(path, constants.W_OK);
    return resolve(path);
  } catch (error) {
    throw new UsageError(`--out: cannot write to ${path}: ${(error as Error).message}`);
  }
}

/** Parses a comma-separated list of names. Returns them in the order of `known`, or all if there is no list. */
export function readChoice<Name extends string>(
  option: string,
  list: string | undefined,
  known: readonly Name[],
): readonly Name[] {
  if (list === undefined) return known;
  const asked = list.split(",");
  const unknown = asked.find((name) => !(known as readonly string[]).includes(name));
  if (unknown !== undefined) throw unknownChoice(option, unknown, known);
  return known.filter((name) => asked.includes(name));
}

/** Returns arguments as they would be typed in a shell. */
export function shellWords(args: readonly string[]): string {
  return args
    .map((arg) => (/^[\w%+,./:=@^~-]+$/.test(arg) ? arg : `'${arg.replaceAll("'", "'\\''")}'`))
    .join(" ");
}

/** For example "npm run bench -- --nodes 5". */
export function npmCommand(script: string, args: readonly string[]): string {
  return `npm ${script}${args.length > 0 ? ` -- ${shellWords(args)}` : ""}`;
}
