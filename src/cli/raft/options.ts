/**
 * Options of the `raft` commands. Each can also be set by an environment variable (--data by RAFT_DATA,
 * --tls-ca by RAFT_TLS_CA); the command line takes precedence.
 */

import { readFileSync } from "node:fs";
import { type ParseArgsConfig, parseArgs } from "node:util";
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
      const set = environment[`RAFT_${name.toUpperCase().replaceAll("-", "_")}`] || undefined;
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
  if (text === undefined || text === "false" || text === "0") return false;
  if (text === "true" || text === "1") return true;
  throw new UsageError(
    `${name} is ${JSON.stringify(text)} in the environment; it must be true or false`,
  );
}

/** @throws {UsageError} if the option was not given. */
export function required(name: string, value: string | undefined): string {
  if (value === undefined) throw new UsageError(`--${name} is missing`);
  return value;
}

/**
 * Parses `1=host:port,2=host:port`.
 *
 * @throws {UsageError}
 */
export function peersOf(text: string): ReadonlyMap<number, Address> {
  const peers = new Map<number, Address>();
  for (const part of text.split(",")) {
    const [id = "", address = ""] = part.split("=");
    const node = integer("a node in --peers", id);
    if (peers.has(node)) throw new UsageError(`--peers names node ${node} twice`);
    peers.set(node, addressOf(address));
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
  if (!/^[1-9]\d{0,14}$/.test(text))
    throw new UsageError(
      `${what} is ${JSON.stringify(text)}; it must be a whole number of at least 1`,
    );
  return Number(text);
}

/**
 * Reads the file that an option names.
 *
 * @throws {UsageError}
 */
export function fileOf(name: string, path: string): string {
  try {
    return readFileSync(path, "utf8");
  } catch (error) {
    throw new UsageError(`--${name} cannot be read: ${(error as Error).message}`);
  }
}

/**
 * The token, from --token-file or RAFT_TOKEN. It is never taken from the command line, which other users can
 * see.
 */
export function tokenOf(file: string | undefined, environment: Environment): string | undefined {
  if (file === undefined) return environment["RAFT_TOKEN"] || undefined;
  const token = fileOf("token-file", file).trim();
  if (token === "") throw new UsageError(`the file ${file} given by --token-file is empty`);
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
    if (error instanceof UsageError) {
      err(`${name}: ${error.message}\n\n${help}`);
      return 2;
    }
    err(`${name}: ${error.message}\n`);
    return 1;
  }
}
