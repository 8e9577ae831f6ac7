/** The limits of a node. They are checked before a command is appended to the log. */

import { isBytes } from "../../raft/rules/index.ts";
import { mustBe, requireInteger } from "../../runtime/errors/arguments.ts";
import { setting } from "../../runtime/errors/describe.ts";
import { KvInputError } from "./errors.ts";
import { consistencies, type KvConsistency } from "./protocol.ts";
import { byteOrderMark, type Condition, type Operation } from "./store/commands.ts";

/** The limits of a node, which should be the same on all nodes of a cluster. */
export interface KvLimits {
  /** The maximum size of a key in UTF-8, in bytes. Default: 1,024. No key can exceed 65,535. */
  readonly maxKeyBytes: number;
  /** The maximum size of a value, in bytes. Default: 480 KiB. */
  readonly maxValueBytes: number;
  /**
   * The maximum size of all keys and values, in bytes, plus 256 bytes for each key. Beyond it, keys can only
   * be deleted. Changes in flight count too; a change that fits only without them waits for their outcome.
   * Default: 1 GiB.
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
export function checkKey(key: string, limits: KvLimits): void {
  checkPrefix("the key", key, limits);
  if (key === "") throw new KvInputError("the key is empty");
}

/**
 * Throws KvInputError unless `text` is a string that UTF-8 can encode. Callers in JavaScript can pass
 * anything.
 */
export function checkText(what: string, text: string): void {
  if (typeof text !== "string") throw new KvInputError(mustBe(what, "a string", text));
  const at = text.search(/\p{Surrogate}/u);
  if (at < 0) return;
  const excerpt = JSON.stringify(text.slice(Math.max(0, at - 40), at + 40));
  throw new KvInputError(`${what}, ${excerpt}, contains a lone surrogate`);
}

/** Throws KvInputError unless it is one of `consistencies`. */
export function checkConsistency(consistency: KvConsistency): void {
  checkChoice("consistency", consistency, consistencies);
}

/** Throws KvInputError if the key, value or condition is invalid. */
export function checkOperation(operation: Operation, limits: KvLimits): void {
  checkKey(operation.key, limits);
  checkChoice("the kind of operation", operation.kind, ["set", "delete"]);
  if (operation.condition !== null) checkCondition(operation.condition, limits);
  if (operation.kind === "delete") return;
  checkValue("the value", operation.value, limits);
  // The stored format treats a leading mark specially (`writtenKey`). Such keys in old data can still be deleted.
  if (operation.key.startsWith(byteOrderMark))
    throw new KvInputError(
      `the key starts with a byte order mark (U+FEFF) before ${JSON.stringify(operation.key.slice(1, 80))}; remove the mark`,
    );
}

function checkCondition(condition: Condition, limits: KvLimits): void {
  checkChoice("the kind of condition", condition?.kind, ["version", "value", "absent"]);
  if (condition.kind === "value") checkValue("the expected value", condition.value, limits);
  if (condition.kind === "version") checkVersion(condition.version);
}

function checkChoice(what: string, choice: unknown, choices: readonly unknown[]): void {
  if (!choices.includes(choice))
    throw new KvInputError(mustBe(what, `one of ${choices.join(", ")}`, setting(choice)));
}

/** Throws KvInputError unless a key could start with this text. */
export function checkPrefix(what: string, prefix: string, { maxKeyBytes }: KvLimits): void {
  checkText(what, prefix);
  const bytes = Buffer.byteLength(prefix);
  if (bytes > maxKeyBytes)
    throw new KvInputError(`${what} of ${bytes} bytes exceeds the limit of ${maxKeyBytes}`);
}

/** Throws KvInputError unless it is a non-negative integer. */
export function checkVersion(version: number): void {
  requireInteger("version", version, 0, undefined, KvInputError);
}

function checkValue(what: string, value: Uint8Array, { maxValueBytes }: KvLimits): void {
  if (!isBytes(value)) throw new KvInputError(mustBe(what, "a string or a Uint8Array", value));
  if (value.length > maxValueBytes)
    throw new KvInputError(
      `${what} of ${value.length} bytes exceeds the limit of ${maxValueBytes}`,
    );
}
