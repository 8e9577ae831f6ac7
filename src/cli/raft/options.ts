/**
 * Options of the `raft` commands. Each can also be set by an environment variable (--data by RAFT_DATA,
 * --tls-ca by RAFT_TLS_CA); the command line takes precedence.
 */

import { readFileSync } from "node:fs";
import { type ParseArgsConfig, parseArgs } from "node:util";
import { OptionError } from "../../raft/rules/index.ts";
import { type Address, parseAddress } from "../../raft/transport/address.ts";
import { AddressError } from "../../raft/transport/errors.ts";

/** The output of a command. */
export interface Output {
  readonly out: (text: string) => void;
  readonly err: (text: string) => void;
}

export type Environment = Readonly<Record<string, string | undefined>>;

/** The command line is invalid. */
export class UsageError extends Error {}

type Kinds = Readonly<Record<string, "string" | "boolean">>;
export type Values<K extends Kinds> = {
  readonly [Name in keyof K]: K[Name] extends "boolean" ? boolean : string | undefined;
};

/**
 * Returns the given options by name.
 *
 * @throws {UsageError}
 */
function readOptions<const K extends Kinds>(
  args: readonly string[],
  environment: Environment,
  kinds: K,
): Values<K> {
  const options: ParseArgsConfig["options"] = {};
  for (const [name, type] of Object.entries(kinds)) options[name] = { type };
  try {
    const { values } = parseArgs({ args: [...args], options });
    const read: Record<string, string | boolean | undefined> = {};
    for (const [name, type] of Object.entries(kinds)) {
      const set =
        environment[`RAFT_${name.toUpperCase().replaceAll("-", "_")}`]?.trim() || undefined;
      read[name] =
        (values[name] as string | boolean | undefined) ??
        (type === "string" ? set : isYes(name, set));
    }
    return read as Values<K>;
  } catch (error) {
    if (error instanceof TypeError) throw new UsageError(error.message);
    throw error;
  }
}

function isYes(name: string, text: string | undefined): boolean {
  if (text === undefined || /^(false|no|off|0)$/i.test(text)) return false;
  if (/^(true|yes|on|1)$/i.test(text)) return true;
  throw new UsageError(
    `${name} is ${JSON.stringify(text)} in the environment; it must be true or false`,
  );
}

/** @throws {UsageError} if the option was not given. */
export function required(name: string, value: string | undefined): string {
  if (value === undefined) throw new UsageError(`--${name} is missing`);
  if (value === "") throw new UsageError(`--${name} is empty`);
  return value;
}

/** Splits a list at commas and white space. */
export function listOf(text: string): readonly string[] {
  return text.split(/[\s,]+/).filter(Boolean);
}

/**
 * Parses `1=host:port,2=host:port`.
 *
 * @throws {UsageError}
 */
export function peersOf(text: string): ReadonlyMap<number, Address> {
  const peers = new Map<number, Address>();
  for (const part of listOf(text.replace(/\s*=\s*/g, "="))) {
    const [id = "", ...rest] = part.split("=");
    const node = integer("a node in --peers", id);
    if (peers.has(node)) throw new UsageError(`--peers names node ${node} twice`);
    peers.set(node, addressOf(rest.join("=")));
  }
  return peers;
}

/** @throws {UsageError} */
export function addressOf(text: string): Address {
  try {
    return parseAddress(text);
  } catch (error) {
    if (error instanceof AddressError) throw new UsageError(error.message);
    throw error;
  }
}

/** @throws {UsageError} */
export function integer(what: string, text: string): number {
  if (!/^[1-9]\d{0,14}$/.test(text.trim()))
    throw new UsageError(
      `${what} is ${JSON.stringify(text)}; it must be a whole number of at least 1`,
    );
  return Number(text);
}

/**
 * Parses a size such as `512MB` or `1.5 GiB`, and returns it in bytes. A bare number counts MB. Each unit is 1,024
 * times the previous one, however it is spelt.
 *
 * @throws {UsageError}
 */
export function sizeOf(what: string, text: string): number {
  const [, number, unit = "m"] =
    /^(\d+(?:\.\d+)?) *(b|[kmgt]i?b?)?$/.exec(text.trim().toLowerCase()) ?? [];
  const bytes = Number(number) * 1_024 ** "bkmgt".indexOf(unit.charAt(0));
  if (bytes >= 1 && Number.isFinite(bytes)) return Math.round(bytes);
  throw new UsageError(
    `${what} is ${JSON.stringify(text)}; it must be a whole number of MB from 1, or a size such as 1GB`,
  );
}

/** Timers take at most 2^31 milliseconds, and nodes wait for several election timeouts. */
const maxDurationMs = 86_400_000;
const unitMs: Readonly<Record<string, number>> = {
  ms: 1,
  s: 1_000,
  sec: 1_000,
  m: 60_000,
  min: 60_000,
  h: 3_600_000,
};

/**
 * Parses a duration such as `100ms` or `1.5s`, and returns it in milliseconds, which a bare number counts too.
 *
 * @throws {UsageError}
 */
export function durationOf(what: string, text: string): number {
  const [, number, unit = "ms"] =
    /^(\d+(?:\.\d+(?= *[a-z]))?) *([a-z]+)?$/.exec(text.trim().toLowerCase()) ?? [];
  const durationMs = Number(number) * Number(unitMs[unit]);
  if (durationMs >= 1 && durationMs <= maxDurationMs) return Math.round(durationMs);
  throw new UsageError(
    `${what} is ${JSON.stringify(text)}; it must be a whole number of milliseconds or a duration such as 1s, from 1ms to 24h`,
  );
}

/**
 * Reads the text file that an option names: in UTF-8, or in UTF-16 with a byte order mark, as Windows PowerShell
 * writes it.
 *
 * @throws {UsageError}
 */
export function fileOf(name: string, path: string): string {
  try {
    const bytes = readFileSync(path);
    if (bytes[0] === 0xfe && bytes[1] === 0xff) bytes.swap16();
    return new TextDecoder(bytes[0] === 0xff && bytes[1] === 0xfe ? "utf-16le" : "utf-8").decode(
      bytes,
    );
  } catch (error) {
    throw new UsageError(`--${name} cannot be read: ${(error as Error).message}`);
  }
}

/**
 * The token, from --token-file or RAFT_TOKEN. It is never taken from the command line, which other users can
 * see.
 */
export function tokenOf(file: string | undefined, environment: Environment): string | undefined {
  const text =
    file === undefined ? environment["RAFT_TOKEN"] || undefined : fileOf("token-file", file);
  if (text === undefined) return undefined;
  const source = file === undefined ? "RAFT_TOKEN" : `the file ${file} given by --token-file`;
  const token = text.trim();
  if (token === "") throw new UsageError(`${source} is empty`);
  if (/(?!\t)[\p{Cc}\uFFFD]/u.test(token))
    throw new UsageError(
      `${source} has several lines, control characters or bytes that are not UTF-8; a token is one line of text`,
    );
  return token;
}

/** A command: its name, its help, and the types of its options other than --help. */
interface Command<K extends Kinds> {
  readonly name: string;
  readonly help: string;
  readonly options: K;
}

/**
 * Runs a command and returns its exit status: 0 when `body` returns; 2, with the help, if the command line is
 * invalid; 1, with the reason, if the command fails.
 */
export async function runCommand<const K extends Kinds>(
  { name, help, options }: Command<K>,
  args: readonly string[],
  environment: Environment,
  { out, err }: Output,
  body: (values: Values<K>) => Promise<void>,
): Promise<number> {
  try {
    const values = readOptions(args, environment, { ...options, help: "boolean" });
    if (values.help) out(help);
    else await body(values);
    return 0;
  } catch (error) {
    if (!(error instanceof Error)) throw error;
    if (error instanceof UsageError || error instanceof OptionError) {
      err(`${name}: ${error.message}\n\n${help}`);
      return 2;
    }
    err(`${name}: ${error.message}\n`);
    return 1;
  }
}
