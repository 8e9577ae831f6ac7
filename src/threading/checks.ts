/**
 * Checks of the arguments that several classes take. Where Python has a message for a mistake, ours
 * begins with its words.
 */

import {
  hasMethod,
  isMissing,
  requireOptions,
  requireThat,
  warnOfCancel,
} from "../runtime/errors/argument-kinds.ts";
import { requireInteger } from "../runtime/errors/arguments.ts";
import { type Known, temporalTagOf } from "../runtime/errors/options.ts";
import { ValueError } from "./errors.ts";

/** Throws a ValueError unless `value` is an integer within the limits. `tooSmall` is Python's message. */
export function checkCount(
  subject: string,
  value: number,
  min: number,
  tooSmall: string,
  max: number = Number.POSITIVE_INFINITY,
): void {
  if (typeof value === "number" && value < min)
    throw new ValueError(`${tooSmall}, but got ${value}`);
  requireInteger(subject, value, min, max, ValueError);
}

/**
 * Throws a TypeError unless `args` is a list of arguments, or missing. A string would be spread
 * into its characters.
 */
export function checkArgs(subject: string, args: unknown): void {
  const isList = typeof args === "object" && hasMethod(args, Symbol.iterator);
  requireThat(
    isList || isMissing(args),
    subject,
    "an array",
    args,
    "write [value] for one argument",
  );
}

/** Checks the options of a `shutdown`. As a listener, it may also get a signal's name, an event or an error. */
export function checkShutdown<T>(
  caller: string,
  options: T,
  known: Known<T>,
  defaultFlag: boolean,
): void {
  // Python's flag does no harm if it asks for the default.
  if (options === defaultFlag) return;
  const type = typeof options;
  if (
    options === null ||
    type === "boolean" ||
    type === "number" ||
    type === "function" ||
    temporalTagOf(options) ||
    options?.constructor === Object
  )
    requireOptions(caller, options, known);
  else warnOfCancel(caller, options);
}
