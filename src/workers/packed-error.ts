/**
 * Errors that cross between threads. Structured clone would keep only the message and, for standard errors,
 * the class. Here the name, stack, cause and own properties cross too.
 *
 * Invariants:
 * - Errors that programs compare by identity (`err === Canceled`) are the same on every thread.
 * - An error arrives as an instance of its standard class, or as an Error with its name. Its stack is that of
 *   the thread where it was thrown.
 * - Parts that cannot cross are left out or described. They never hide the error.
 */

import { describe } from "../runtime/goroutine.ts";

// Errors that exist once, by name. They are the same on every thread.
const unique: Map<string, unknown> = new Map();

/**
 * Registers an error that exists once. It arrives as itself on every thread that registers it under the same
 * name.
 */
export function registerSentinel(name: string, error: unknown): void {
  unique.set(name, error);
}

/** The error classes that are kept. */
const classes: readonly ErrorConstructor[] = [
  EvalError,
  RangeError,
  ReferenceError,
  SyntaxError,
  TypeError,
  URIError,
];

/** The maximum depth of nested causes. It also ends a cycle of causes. */
const MAX_CAUSE_DEPTH = 16;

type Primitive = string | number | boolean | bigint | null | undefined;

/** A thrown value as plain data. */
export type PackedError =
  | { readonly unique: string }
  | { readonly thrown: unknown }
  | {
      readonly kind: string;
      readonly name: string;
      readonly message: string;
      readonly stack: string;
      readonly own: Readonly<Record<string, Primitive>>;
      readonly causes: readonly PackedError[];
      readonly errors: readonly PackedError[] | null;
    };

/**
 * Packs a thrown value. A value that is not an error must be able to cross; if it is not, use
 * `describeThrown`.
 */
export function packError(thrown: unknown, depth = 0): PackedError {
  for (const [name, error] of unique) if (error === thrown) return { unique: name };
  if (!(thrown instanceof Error)) {
    return { thrown: depth === 0 || isPrimitive(thrown) ? thrown : describe(thrown) };
  }
  const deeper = depth < MAX_CAUSE_DEPTH;
  return {
    kind: kindOf(thrown),
    name: String(thrown.name),
    message: String(thrown.message),
    stack: String(thrown.stack ?? ""),
    own: ownOf(thrown),
    causes: deeper && thrown.cause !== undefined ? [packError(thrown.cause, depth + 1)] : [],
    errors:
      deeper && thrown instanceof AggregateError
        ? thrown.errors.map((error) => packError(error, depth + 1))
        : null,
  };
}

/** Packs a description of a thrown value that cannot cross. */
export function describeThrown(thrown: unknown): PackedError {
  return { thrown: describe(thrown) };
}

/** Unpacks a thrown value. `where` is appended to its stack. */
export function unpackError(packed: PackedError, where: string): unknown {
  if ("unique" in packed) return unique.get(packed.unique) ?? new Error(packed.unique);
  if ("thrown" in packed) return packed.thrown;
  const causes = packed.causes.map((cause) => unpackError(cause, where));
  const options = causes.length > 0 ? { cause: causes[0] } : undefined;
  const errors = packed.errors?.map((error) => unpackError(error, where));
  const error = make(packed.kind, packed.name, packed.message, errors, options);
  Object.assign(error, packed.own);
  hidden(error, "stack", packed.stack === "" ? where : `${packed.stack}\n${where}`);
  if (error.name !== packed.name) hidden(error, "name", packed.name);
  return error;
}

function kindOf(error: Error): string {
  if (typeof DOMException === "function" && error instanceof DOMException) return "DOMException";
  return classes.find((standard) => error instanceof standard)?.name ?? "Error";
}

function make(
  kind: string,
  name: string,
  message: string,
  errors: unknown[] | undefined,
  options: ErrorOptions | undefined,
): Error {
  if (errors !== undefined) return new AggregateError(errors, message, options);
  if (kind === "DOMException") return new DOMException(message, name);
  const standard = classes.find((each) => each.name === kind) ?? Error;
  return new standard(message, options);
}

function ownOf(error: Error): Record<string, Primitive> {
  const own: Record<string, Primitive> = {};
  for (const [key, value] of Object.entries(error)) {
    if (isPrimitive(value) && key !== "__proto__" && key !== "name") own[key] = value;
  }
  return own;
}

function isPrimitive(value: unknown): value is Primitive {
  return value === null || !["object", "function", "symbol"].includes(typeof value);
}

function hidden(error: Error, key: string, value: string): void {
  Object.defineProperty(error, key, { value, configurable: true, writable: true });
}
