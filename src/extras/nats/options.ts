/** Checks names and options before anything is sent to a server. */

import { hasMethod } from "../../runtime/errors/argument-kinds.ts";
import { isInteger } from "../../runtime/errors/arguments.ts";
import { describe } from "../../runtime/errors/describe.ts";
import { NameError, OptionError } from "./errors.ts";

/** A stream is also a folder on the server, so its name must not be longer than a file name. */
const validName = /^[\w-]{1,200}$/;

export function checkName(what: string, name: unknown): void {
  if (typeof name !== "string" || !validName.test(name)) throw new NameError(what, name);
}

/** @throws {TypeError} if `connection` is not a connection. A URL is not shown, since it may contain a password. */
export function checkConnection(caller: string, connection: unknown): void {
  if (hasMethod(connection, "request")) return;
  throw new TypeError(
    `${caller}: connection must be a NATS connection, but got ${describe(connection)}; pass await connect(...)`,
  );
}

/** @throws {OptionError} if `value` is not an integer from `least` to `most`. */
export function checkCount(option: string, value: unknown, least: number, most: number): void {
  if (isInteger(value, least, most)) return;
  throw new OptionError(option, value, `an integer from ${least} to ${most}`);
}

/**
 * Returns the id of a value as it is sent in a header. The client trims headers and replaces lone surrogates, so
 * such ids are quoted. Otherwise the server would drop a value as the duplicate of another.
 *
 * @throws {OptionError} if `id` is not one line of text.
 */
export function headerOfId(id: string): string {
  if (typeof id !== "string" || /[\r\n]/.test(id))
    throw new OptionError("id", id, "a string of one line");
  return /^\s|\s$|\p{Surrogate}/u.test(id) ? JSON.stringify(id) : id;
}

/** Converts milliseconds to nanoseconds, which JetStream uses. */
export function nanos(ms: number): number {
  return ms * 1e6;
}
