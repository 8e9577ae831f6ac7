/** The options that `goroutine-kit compare` and `npm start` have in common. */

import { accessSync, constants, mkdirSync } from "node:fs";
import { resolve } from "node:path";
import { type ComparisonRequest, namesOf } from "../measure/comparison.ts";
import type { Suite } from "../measure/suite.ts";

/** An invalid command line. */
export class UsageError extends Error {
  override readonly name = "UsageError";
}

/** True for a UsageError, and for the errors of `parseArgs`. */
export function isUsageError(error: unknown): error is Error {
  if (error instanceof UsageError) return true;
  return (
    error instanceof Error && "code" in error && String(error.code).startsWith("ERR_PARSE_ARGS")
  );
}

export const RUN_OPTIONS = {
  help: { type: "boolean", default: false },
  quick: { type: "boolean", default: false },
  full: { type: "boolean", default: false },
  only: { type: "string" },
  rounds: { type: "string" },
  out: { type: "string" },
  json: { type: "boolean", default: false },
} as const;

interface RunValues {
  readonly quick: boolean;
  readonly full: boolean;
  readonly only?: string | undefined;
  readonly rounds?: string | undefined;
}

/** @throws {UsageError} if the options contradict each other, or name something that the suites lack. */
export function readRun(
  values: RunValues,
  suites: readonly Suite[],
): Pick<ComparisonRequest, "effort" | "rounds" | "only" | "peers"> {
  if (values.quick && values.full) throw new UsageError("--quick and --full cannot be combined");
  const effort = values.quick ? "quick" : values.full ? "full" : "brief";
  const rounds = values.rounds === undefined ? null : readCount("--rounds", values.rounds);
  const only = values.only?.split(",") ?? null;
  const [all, measured] = [namesOf("full", suites), namesOf(effort, suites)];
  for (const name of only ?? []) {
    if (!all.includes(name)) {
      const near = all.filter(
        (each) => !each.includes("/") || each.startsWith(`${name.split("/")[0]}/`),
      );
      throw new UsageError(`--only: unknown name ${name}; choose from ${near.join(", ")}`);
    }
    if (!measured.includes(name))
      throw new UsageError(`--only: a ${effort} run does not measure ${name}; use --full`);
  }
  return { effort, rounds: values.quick ? null : rounds, only, peers: null };
}

/** @throws {UsageError} unless `value` is a whole number from 1 to `most`. */
export function readCount(
  option: string,
  value: string,
  most: number = Number.POSITIVE_INFINITY,
): number {
  const count = Number(value);
  if (Number.isInteger(count) && count >= 1 && count <= most) return count;
  const range = Number.isFinite(most) ? `from 1 to ${most}` : "of at least 1";
  throw new UsageError(`${option} is ${value}; it must be a whole number ${range}`);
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
