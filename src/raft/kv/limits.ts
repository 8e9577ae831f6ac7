/** The limits of a node. They are checked before a command is appended to the log. */

import { KvInputError } from "./errors.ts";
import { consistencies, type KvConsistency } from "./protocol.ts";
import type { Operation } from "./store/commands.ts";

/** The limits of a node, which should be the same on all nodes of a cluster. */
export interface KvLimits {
  /** The maximum size of a key in UTF-8, in bytes. Default: 1,024. */
  readonly maxKeyBytes: number;
  /** The maximum size of a value, in bytes. Default: 480 KiB. */
  readonly maxValueBytes: number;
  /**
   * The maximum size of all keys and values, in bytes, plus 256 bytes for each key. Beyond it, keys can only
   * be deleted. Default: 1 GiB.
   */
  readonly maxStoreBytes: number;
  /**
   * The maximum size of the commands that are not in a finished snapshot yet, in bytes. Beyond it, changes
   * are refused. Default: 1 GiB.
   */
  readonly maxUnsavedBytes: number;
  /** The maximum number of open watches. Default: 10,000. */
  readonly maxWatches: number;
}

/**
 * Two values, one of them in the condition, must fit into a command, which has at most 1 MiB
 * (`maxCommandBytes`).
 */
export const defaultLimits: KvLimits = {
  maxKeyBytes: 1_024,
  maxValueBytes: 480 * 1_024,
  maxStoreBytes: 1 << 30,
  maxUnsavedBytes: 1 << 30,
  maxWatches: 10_000,
};

/** Throws KvInputError if the key is invalid. */
export function checkKey(key: string, { maxKeyBytes }: KvLimits): void {
  checkText("the key", key);
  const bytes = byteLength(key);
  if (bytes === 0) throw new KvInputError("the key is empty");
  if (bytes > maxKeyBytes)
    throw new KvInputError(`the key of ${bytes} bytes exceeds the limit of ${maxKeyBytes}`);
}

/**
 * Throws KvInputError unless `text` is a string that UTF-8 can encode. Callers in JavaScript can pass
 * anything.
 */
export function checkText(what: string, text: string): void {
  if (typeof text !== "string")
    throw new KvInputError(
      `${what} is ${String(text)}, of type ${typeof text}; it must be a string`,
    );
  if (/\p{Surrogate}/u.test(text))
    throw new KvInputError(`${what}, ${JSON.stringify(text)}, contains a lone surrogate`);
}

/** Throws KvInputError unless it is one of `consistencies`. */
export function checkConsistency(consistency: KvConsistency): void {
  if (!consistencies.includes(consistency))
    throw new KvInputError(
      `consistency is ${String(consistency)}; it must be one of ${consistencies.join(", ")}`,
    );
}

/** Throws KvInputError if the key, value or condition is invalid. */
export function checkOperation(operation: Operation, limits: KvLimits): void {
  checkKey(operation.key, limits);
  const { condition } = operation;
  if (operation.kind === "set") checkValue("the value", operation.value, limits);
  if (condition?.kind === "value") checkValue("the expected value", condition.value, limits);
  if (condition?.kind === "version") checkVersion(condition.version);
}

/** Throws KvInputError unless it is a whole number from 0. */
export function checkVersion(version: number): void {
  if (!Number.isSafeInteger(version) || version < 0)
    throw new KvInputError(`version is ${String(version)}, not a whole number from 0`);
}

function checkValue(what: string, value: Uint8Array, { maxValueBytes }: KvLimits): void {
  if (!(value instanceof Uint8Array))
    throw new KvInputError(
      `${what} is ${String(value)}, of type ${typeof value}; it must be a string or a Uint8Array`,
    );
  if (value.length > maxValueBytes)
    throw new KvInputError(
      `${what} of ${value.length} bytes exceeds the limit of ${maxValueBytes}`,
    );
}

const encoder = new TextEncoder();

/** Returns the size in UTF-8. Most keys are ASCII and need not be encoded to know it. */
function byteLength(key: string): number {
  for (let at = 0; at < key.length; at++)
    if (key.charCodeAt(at) > 0x7f) return encoder.encode(key).length;
  return key.length;
}
