/**
 * Options of the `raft` commands. Each can also be set by an environment variable (--data by RAFT_DATA, --tls-ca by
 * RAFT_TLS_CA); the command line takes precedence.
 *
 * Quotes and `~` in a value are taken literally, with a warning if the user probably expected a shell to expand them.
 * Stored data depends on this: a node that was started with the path `~/data` may have its data in a folder
 * that is really named `~`, and would no longer find it.
 */

import { existsSync } from "node:fs";
import { parse, resolve } from "node:path";
import { OptionError } from "../../../raft/rules/index.ts";
import { type Address, parseAddress } from "../../../raft/transport/address.ts";
import { AddressError } from "../../../raft/transport/errors.ts";
import { readUserText } from "../../root.ts";
import {
  type Command,
  invalidValue,
  type Kinds,
  type Output,
  runCommand,
  UsageError,
  type Values,
  wholeNumber,
} from "../command-line.ts";
import { withoutCredentials, withoutSecrets } from "./secrets.ts";

export type Environment = Readonly<Record<string, string | undefined>>;

/** Runs a `raft` command, which takes options from the environment too, and reports any error as a failure. */
export function runRaftCommand<const K extends Kinds>(
  command: Command<K>,
  args: readonly string[],
  environment: Environment,
  output: Output,
  body: (values: Values<K>, warn: (text: string) => void) => Promise<void>,
): Promise<number> {
  const variable = (option: string) =>
    environment[`RAFT_${option.toUpperCase().replaceAll("-", "_")}`]?.trim() || undefined;
  const token = variable("token");
  const redact = (message: string) => withoutSecrets(message, token);
  const warn = (text: string) => output.err(`WARN ${command.name}: ${redact(text)}\n`);
  const repeated = (option: string) =>
    warn(
      `--${option} is given several times, and only the last counts${listOptions.has(option) ? "; give one list, with commas" : ""}`,
    );
  return runCommand(
    { ...command, variable, repeated, redact, isFailure: () => true },
    args,
    output,
    async (values) => {
      for (const [name, value] of Object.entries(values)) {
        const warning = typeof value === "string" ? warningAbout(name, value) : null;
        if (warning !== null) warn(warning);
      }
      // The token is not an option, so the loop has not seen it. RAFT_TOKEN is used only if the command has the option
      // --token-file, and that was not given.
      if ("token-file" in values && values["token-file"] === undefined && isQuoted(token ?? ""))
        warn("RAFT_TOKEN has quotes, which count as part of the token");
      try {
        await body(values, warn);
        return 0;
      } catch (error) {
        throw error instanceof OptionError ? new UsageError(error.message) : error;
      }
    },
  );
}

const listOptions = new Set(["peers", "http-names"]);
const dataOptions = new Set(["data", "output", "backup"]);
const certificateOptions = new Set(["tls-cert", "tls-ca"]);
/** People also give the secret itself instead of the path of its file, so these values are not shown. */
const secretOptions = new Set(["tls-key", "token-file"]);

/** A longer value is probably the content of a file instead of its path, and may include a key, so it is not shown. */
const MAX_SHOWN_PATH_LENGTH = 200;

const isQuoted = (value: string): boolean => /^["'“‘]|["'”’]$/.test(value);

/** Returns a warning if a value has something that a shell would have removed or expanded. */
function warningAbout(name: string, value: string): string | null {
  const isPath = [dataOptions, certificateOptions, secretOptions].some((each) => each.has(name));
  const part = isQuoted(value) ? "quotes" : isPath ? literalPartOf(value) : null;
  if (part === null) return null;
  const place = dataOptions.has(name) ? `, so it names ${JSON.stringify(resolve(value))}` : "";
  return `--${name} is taken literally, with its ${part}${place}`;
}

function literalPartOf(path: string): string | null {
  if (path.startsWith("~")) return "~";
  if (/\$[{\w]|%\w+%/.test(path)) return "variable";
  if (path !== path.trim()) return "white space";
  return path === "-" ? "dash" : null;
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
  refuseCredentials(text);
  const peers = new Map<number, Address>();
  for (const part of listOf(text.replace(/\s*=\s*/g, "="))) {
    const [id = "", ...rest] = part.split("=");
    const node = wholeNumber("a node id in --peers", id);
    if (peers.has(node)) throw new UsageError(`--peers names node ${node} twice`);
    peers.set(node, addressOf(rest.join("=")));
  }
  return peers;
}

/** @throws {UsageError} */
export function addressOf(text: string): Address {
  refuseCredentials(text);
  try {
    return parseAddress(text);
  } catch (error) {
    if (error instanceof AddressError) throw new UsageError(error.message);
    throw error;
  }
}

function refuseCredentials(text: string): void {
  if (/[@?]/.test(text))
    throw new UsageError(
      `${JSON.stringify(withoutCredentials(text))} has a user, a password or a query; an address is only host:port`,
    );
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
  throw invalidValue(what, "a positive number of MB or a size such as 1GB", text);
}

/** Timers take at most 2^31 milliseconds, and nodes wait for several election timeouts. */
const MAX_DURATION_MS = 86_400_000;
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
  // The lookahead allows a fraction only before a unit: `1.5s` is valid, but a bare `1.5` is not.
  const [, number, unit = "ms"] =
    /^(\d+(?:\.\d+(?= *[a-z]))?) *([a-z]+)?$/.exec(text.trim().toLowerCase()) ?? [];
  const durationMs = Number(number) * Number(unitMs[unit]);
  if (durationMs >= 1 && durationMs <= MAX_DURATION_MS) return Math.round(durationMs);
  throw invalidValue(what, "a duration from 1ms to 24h, such as 1.5s or 100 (milliseconds)", text);
}

/**
 * Reads the text file that an option names.
 *
 * @throws {UsageError}
 */
export function fileOf(name: string, path: string): string {
  try {
    return readUserText(path);
  } catch (error) {
    const { message, code } = error as NodeJS.ErrnoException;
    const { dir, root } = parse(path);
    // The root does not count as a folder, since a secret in Base64 may begin with a slash.
    const isPath = existsSync(path) || (dir !== root && existsSync(dir));
    const mayBeSecret = (secretOptions.has(name) || path.length > MAX_SHOWN_PATH_LENGTH) && !isPath;
    const reason = mayBeSecret
      ? `${code}; it must be the path of a file, and is not shown in case it is the secret itself`
      : message;
    throw new UsageError(`--${name} cannot be read: ${reason}`);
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
