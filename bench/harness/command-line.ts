/**
 * The command line of the benchmarks. Invalid arguments print an error and the usage, and exit with status 2.
 */

import { type ParseArgsConfig, parseArgs } from "node:util";
import { readCount, UsageError } from "../../src/cli/run-options.ts";

type OptionsConfig = NonNullable<ParseArgsConfig["options"]>;

/** Parses the options of this process. With `--help`, prints the usage and exits. */
export function readValues<const O extends OptionsConfig>(
  options: O,
  usage: string,
): ReturnType<typeof parseArgs<{ options: O }>>["values"] {
  try {
    const help = { help: { type: "boolean", default: false } } as const;
    const { values } = parseArgs({ options: { ...options, ...help } });
    if (!(values as { help: boolean }).help) return values as never;
  } catch (error) {
    throw new UsageError(error instanceof Error ? error.message : String(error));
  }
  console.log(usage);
  process.exit(0);
}

/** Parses the value of `--rounds`. */
export function readRounds(value: string): number {
  return readCount("--rounds", value);
}

/**
 * Parses a comma-separated list of names. Returns them in the order of `known`, or all if there is no list.
 */
export function readChoice<Name extends string>(
  option: string,
  list: string | undefined,
  known: readonly Name[],
): readonly Name[] {
  if (list === undefined) return known;
  const asked = list.split(",");
  const unknown = asked.filter((name) => !(known as readonly string[]).includes(name));
  if (unknown.length > 0) {
    throw new UsageError(
      `${option}: unknown name ${unknown.join(", ")}; choose from ${known.join(", ")}`,
    );
  }
  return known.filter((name) => asked.includes(name));
}

/** Runs a benchmark, and reports errors in its command line. */
export async function runCommand(usage: string, benchmark: () => Promise<void>): Promise<void> {
  try {
    await benchmark();
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    console.error(`${error.message}\n\n${usage}`);
    process.exitCode = 2;
  }
}
