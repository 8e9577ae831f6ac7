/**
 * Parses the command line for every command and script, so that all treat options, `--help` and mistakes alike.
 *
 * Invariants:
 * - An invalid command line ends with status 2 and the reason, before anything else is done. The whole help would
 *   scroll the reason away, so only the usage follows it, and an unknown name gets a single line.
 * - A flag overrides the environment, including the variables of options that it excludes. For example, `raft backup
 *   --from URL` ignores RAFT_DATA.
 */

import process from "node:process";
import { type ParseArgsConfig, parseArgs } from "node:util";
import { nearest } from "./nearest.ts";
import { takenByNpm } from "./npm-options.ts";
import { type Terminal, terminalOf } from "./terminal.ts";

/** The output of a command. */
export type Output = Pick<Terminal, "out" | "err">;

/** Formats the output of `--json`. */
export function jsonText(value: unknown): string {
  return `${JSON.stringify(value, null, 2)}\n`;
}

/** The command line is invalid. */
export class UsageError extends Error {
  override readonly name = "UsageError";
}

/** A name on the command line is unknown. The message ends with the nearest known name, or else with `advice`. */
export class UnknownNameError extends UsageError {
  constructor(
    problem: string,
    typed: string,
    known: readonly string[],
    advice: string = `choose from ${known.join(", ")}`,
  ) {
    const meant = nearest(typed, known);
    super(`${problem}; ${meant === undefined ? advice : `did you mean ${meant}?`}`);
  }
}

/** Returns the error for a value that is not one of an option's choices. */
export function unknownChoice(option: string, typed: string, known: readonly string[]): UsageError {
  return new UnknownNameError(`${option}: unknown name ${JSON.stringify(typed)}`, typed, known);
}

/** Returns the error for a malformed value, or one that is out of range. */
export function invalidValue(option: string, expected: string, typed: string): UsageError {
  return new UsageError(`${option} must be ${expected}, but got ${JSON.stringify(typed)}`);
}

/** The options of a command by name. A "string" takes a value; a "boolean" is a switch. */
export type Kinds = Readonly<Record<string, "string" | "boolean">>;

export type Values<K extends Kinds> = {
  readonly [Name in keyof K]: K[Name] extends "boolean" ? boolean : string | undefined;
};

export interface Command<K extends Kinds> {
  /** The name that its messages start with. */
  readonly name: string;
  /** At most 80 columns wide. Its first paragraph is the usage. */
  readonly help: string;
  /** Its options other than --help. */
  readonly options: K;
  /** True if it takes arguments that are not options. */
  readonly positionals?: boolean;
  /** Set to end with status 2 if npm has taken an option. By default, the command warns and runs without it. */
  readonly needsSeparator?: boolean;
  /** Returns the value that the environment gives to an option. By default, it gives none. */
  readonly variable?: (option: string) => string | undefined;
  /** Options that exclude each other. If one is a flag, the variables of the others are ignored. */
  readonly alternatives?: readonly (keyof K & string)[];
  /** Reports whether an error is an expected failure, which ends with its message and status 1. */
  readonly isFailure?: (error: Error) => boolean;
  /** Called for an option that is given with different values, of which the last one counts. */
  readonly repeated?: (option: string) => void;
  /**
   * Removes secrets from an error message before it is printed. If a command sets this, an unexpected argument may be a
   * secret too, so the error gives only its position.
   */
  readonly redact?: (message: string) => string;
}

type Reader<K extends Kinds, Result> = (
  values: Values<K>,
  positionals: readonly string[],
) => Result;

/**
 * Runs a command and returns its exit status: that of `body`; 0 after `--help`; 2 if the command line is invalid or
 * `body` throws UsageError; 1 for an expected failure. Rejects with any other error.
 */
export async function runCommand<const K extends Kinds>(
  command: Command<K>,
  args: readonly string[],
  { out, err }: Output,
  body: Reader<K, number | Promise<number>>,
): Promise<number> {
  const { redact = (message) => message } = command;
  const taken = takenByNpm(Object.keys(command.options), args);
  if (taken.length > 0) {
    err(
      `${command.name}: npm took --${taken.join(", --")} for itself; put -- before the options\n`,
    );
    if (command.needsSeparator) return 2;
  }
  try {
    const { flags, positionals } = parse(command, args);
    if (flags["help"] !== true) return await body(valuesOf(command, flags), positionals);
    out(command.help);
    return 0;
  } catch (error) {
    if (error instanceof UsageError) {
      const usage = error instanceof UnknownNameError ? "" : `\n${usageOf(command.help)}`;
      err(`${command.name}: ${redact(error.message)}\n${usage}`);
      return 2;
    }
    if (!(error instanceof Error && command.isFailure?.(error))) throw error;
    err(`${command.name}: ${redact(error.message)}\n`);
    return 1;
  }
}

/** Returns the first paragraph of a help text, and refers to the rest. */
function usageOf(help: string): string {
  return help.replace(/\n\n.*/s, "\nAdd --help to list the options.\n");
}

type Flags = Readonly<Record<string, unknown>>;

function parse<K extends Kinds>(
  command: Command<K>,
  args: readonly string[],
): { readonly flags: Flags; readonly positionals: readonly string[] } {
  const options: ParseArgsConfig["options"] = { help: { type: "boolean" } };
  for (const [name, type] of Object.entries(command.options)) options[name] = { type };
  try {
    const allowPositionals = command.positionals ?? false;
    const config = { args: [...args], options, allowPositionals, tokens: true } as const;
    const { values, positionals, tokens } = parseArgs(config);
    const overridden = tokens.flatMap((token) =>
      token.kind === "option" && token.value !== undefined && token.value !== values[token.name]
        ? [token.name]
        : [],
    );
    for (const name of new Set(overridden)) command.repeated?.(name);
    return { flags: values, positionals };
  } catch (error) {
    if (!(error instanceof TypeError)) throw error;
    const code = "code" in error ? error.code : undefined;
    const { tokens } = parseArgs({ args: [...args], options, strict: false, tokens: true });
    const unknown = tokens.find(
      (token) => token.kind === "option" && !Object.hasOwn(options, token.name),
    );
    if (code === "ERR_PARSE_ARGS_UNKNOWN_OPTION" && unknown?.kind === "option") {
      // Node reads -quick as five options of one letter. Only the first is shown if the word may be a secret.
      const typed = (args[unknown.index] ?? "").replace(/=.*/s, "");
      const shown = command.redact ? unknown.rawName : typed;
      const known = Object.keys(options).map((name) => `--${name}`);
      throw new UnknownNameError(`unknown option ${shown}`, typed, known, "see --help");
    }
    const isStray = code === "ERR_PARSE_ARGS_UNEXPECTED_POSITIONAL";
    if (!isStray || command.redact === undefined) throw new UsageError(error.message);
    const position = (tokens.find(({ kind }) => kind === "positional")?.index ?? 0) + 1;
    throw new UsageError(
      `Unexpected argument at position ${position} after "${command.name}"; it is not shown in case it is a secret`,
    );
  }
}

function valuesOf<K extends Kinds>(command: Command<K>, flags: Flags): Values<K> {
  const { options, alternatives = [] } = command;
  const isChosen = alternatives.some((name) => flags[name] !== undefined);
  const values: Record<string, unknown> = {};
  for (const [name, type] of Object.entries(options)) {
    const text = isChosen && alternatives.includes(name) ? undefined : command.variable?.(name);
    values[name] = flags[name] ?? (type === "string" ? text : isYes(name, text));
  }
  return values as Values<K>;
}

function isYes(name: string, text: string | undefined): boolean {
  if (text === undefined || /^(false|no|off|0)$/i.test(text)) return false;
  if (/^(true|yes|on|1)$/i.test(text)) return true;
  throw invalidValue(`${name} in the environment`, "true or false", text);
}

/** Drops a leading `--`, which npm consumes but pnpm and Yarn pass on. */
export function withoutSeparator(args: readonly string[]): readonly string[] {
  return args[0] === "--" ? args.slice(1) : args;
}

/**
 * Reads the command line of this process, for a script that continues at its top level. Returns the result of `read`.
 * Ends the process after `--help`, or if the command line is invalid.
 */
export async function readArguments<const K extends Kinds, Result>(
  command: Command<K>,
  read: Reader<K, Result>,
): Promise<Result> {
  const results: Result[] = [];
  const output: Output = {
    out: (text) => process.stdout.write(text),
    err: (text) => process.stderr.write(text),
  };
  const args = withoutSeparator(process.argv.slice(2));
  const status = await runCommand(command, args, output, (values, positionals) => {
    results.push(read(values, positionals));
    return 0;
  });
  return results.length === 0 ? process.exit(status) : (results[0] as Result);
}

/** Runs a command with the arguments and the terminal of this process, if the module of `meta` is its program. */
export async function runIfMain(
  meta: ImportMeta,
  run: (args: readonly string[], terminal: Terminal) => Promise<number>,
): Promise<void> {
  if (meta.main)
    process.exitCode = await run(withoutSeparator(process.argv.slice(2)), terminalOf(process));
}

/** Like `runIfMain`, but then ends the process, since a user's suite may have left a timer or a socket open. */
export const runAndExitIfMain: typeof runIfMain = (meta, run) =>
  runIfMain(meta, async (args, terminal) => {
    const status = await run(args, terminal);
    // An exit discards what a pipe has not yet accepted.
    for (const stream of [process.stdout, process.stderr])
      await new Promise((resolve) => stream.write("", resolve));
    return process.exit(status);
  });

/** @throws {UsageError} unless `text` is an integer from `least` to `most`. */
export function wholeNumber(
  what: string,
  text: string,
  least = 1,
  most: number = Number.MAX_SAFE_INTEGER,
): number {
  const value = Number(text);
  if (text.trim() !== "" && Number.isInteger(value) && value >= least && value <= most)
    return value;
  const isOpenEnded = most === Number.MAX_SAFE_INTEGER && !(value > most);
  const atLeast =
    ["a non-negative integer", "a positive integer"][least] ?? `an integer of at least ${least}`;
  throw invalidValue(what, isOpenEnded ? atLeast : `an integer from ${least} to ${most}`, text);
}
