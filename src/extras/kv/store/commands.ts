/**
 * The commands in the log of the key-value store, and their answers. The log outlives every version of this
 * package, so the numbers of kinds, operations and conditions never change. New ones are added at the end.
 *
 *   command    kind u8 | fields
 *   open       kind 0
 *   change     kind 1 | session f64 | serial f64 | first unacknowledged f64 | operation
 *   change     kind 2 | operation                                      without a session
 *   member     kind 3 | node f64 | address as UTF-8, empty to forget it
 *   cluster    kind 3 | 0 f64 | id as UTF-8
 *   operation  0 set, 1 delete u8 | condition u8 | key length u16 | key | field of the condition | value
 *   condition  0 none | 1 version f64 | 2 value length u32, value | 3 absent
 *
 * Numbers are little-endian. Whole numbers that can exceed 2^32 are doubles, which are exact up to 2^53. The
 * id of the cluster has the same kind as a member: it is stored as the address of node 0, which does not exist.
 *
 * One leading U+FEFF is not part of the key, so a key that starts with that mark is written with one more. This rule
 * cannot change, since every release must derive the same state from the same log.
 *
 * Invariant: `decodeCommand` returns a command or throws CommandError, whatever the bytes are.
 */

import type { NodeId, SessionCommand } from "../../../raft/rules/index.ts";
import { viewOf, wholeAt } from "../../../raft/storage/record.ts";
import { bytesOf, listOf, textOf, wholeOf } from "../../../raft/transport/unpack.ts";
import { CommandError, KvInputError } from "../errors.ts";

/** A condition for a change: the key has this version, has this value, or is absent. */
export type Condition =
  | { readonly kind: "version"; readonly version: number }
  | { readonly kind: "value"; readonly value: Uint8Array }
  | { readonly kind: "absent" };

/** A change of one key. It is made only if the condition holds; null means no condition. */
export type Operation =
  | {
      readonly kind: "set";
      readonly key: string;
      readonly value: Uint8Array;
      readonly condition: Condition | null;
    }
  | { readonly kind: "delete"; readonly key: string; readonly condition: Condition | null };

export type KvCommand =
  | { readonly kind: "open" }
  | {
      readonly kind: "change";
      readonly session: SessionCommand | null;
      readonly operation: Operation;
    }
  | { readonly kind: "member"; readonly node: NodeId; readonly address: string | null }
  /** Sets the id of the cluster. Only the first such command has an effect. */
  | { readonly kind: "cluster"; readonly id: string };

/** A key and its value. */
export interface KvEntry {
  /** The key. */
  readonly key: string;
  /** The value. */
  readonly value: Uint8Array;
  /** The version: the log index of the command that set the value. */
  readonly version: number;
}

/**
 * The size of an entry as counted towards the quota: the key, the value, and 256 bytes for the memory around
 * them.
 */
export function entryBytes({ key, value }: Pick<KvEntry, "key" | "value">): number {
  return quotaBytes(key, value.length);
}

/** As `entryBytes`, for a value of which only the size is known. */
export function quotaBytes(key: string, valueBytes: number): number {
  return 256 + key.length + valueBytes;
}

/** Decodes a flat list of keys, values and versions from a frame. Throws FrameError if it is not one. */
export function entriesOf(value: unknown): readonly KvEntry[] {
  const flat = listOf(value, "list of entries");
  const entries: KvEntry[] = [];
  for (let at = 0; at < flat.length; at += 3)
    entries.push({
      key: textOf(flat[at]),
      value: bytesOf(flat[at + 1]),
      version: wholeOf(flat[at + 2], "version"),
    });
  return entries;
}

/**
 * The outcome of a change. "done": it was made; `version` is the new version and `former` the previous one.
 * "unmet": its condition did not hold; `version` is the current version. The version of an absent key is 0.
 */
export type KvOutcome =
  | { readonly kind: "done"; readonly version: number; readonly former: number }
  | { readonly kind: "unmet"; readonly version: number };

/** The store's answer to a command. */
export type KvAnswer =
  | KvOutcome
  | { readonly kind: "opened"; readonly session: number }
  /**
   * Not executed, because the session has expired, because the client has acknowledged the answer to this
   * serial number, or because too many answers in the session are unacknowledged.
   */
  | { readonly kind: "expired" | "acknowledged" | "crowded" }
  | { readonly kind: "malformed"; readonly reason: string };

const OPEN = 0;
const CHANGE_IN_SESSION = 1;
const CHANGE = 2;
const MEMBER = 3;
const SESSION_BYTES = 24;
const OPERATION_HEAD_BYTES = 4;

const conditionKinds = [null, "version", "value", "absent"] as const;
const encoder = new TextEncoder();
const decoder = new TextDecoder("utf-8", { fatal: true });

export const byteOrderMark = "\uFEFF";
/** The largest length that the field before a key can hold. */
export const MAX_WRITTEN_KEY_BYTES = 0xffff;

/** Returns the form of a key in an encoded command. Decoding drops one leading byte order mark, so it is doubled. */
export function writtenKey(key: string): string {
  return key.startsWith(byteOrderMark) ? byteOrderMark + key : key;
}

/** Returns the size of an encoded change. */
export function changeLength(session: SessionCommand | null, operation: Operation): number {
  const head = 1 + (session === null ? 0 : SESSION_BYTES) + OPERATION_HEAD_BYTES;
  const value = operation.kind === "set" ? operation.value.length : 0;
  return (
    head +
    Buffer.byteLength(writtenKey(operation.key)) +
    conditionBytes(operation.condition) +
    value
  );
}

/** Encodes a command. Throws KvInputError if its key is too long for the format. */
export function encodeCommand(command: KvCommand): Uint8Array {
  switch (command.kind) {
    case "open":
      return new Uint8Array([OPEN]);
    case "change":
      return encodeChange(command.session, command.operation);
    case "member":
      return encodeMember(command.node, command.address ?? "");
    case "cluster":
      return encodeMember(0, command.id);
  }
}

function encodeMember(node: number, text: string): Uint8Array {
  const rest = encoder.encode(text);
  const bytes = new Uint8Array(9 + rest.length);
  bytes[0] = MEMBER;
  viewOf(bytes).setFloat64(1, node, true);
  bytes.set(rest, 9);
  return bytes;
}

function encodeChange(session: SessionCommand | null, operation: Operation): Uint8Array {
  const { condition } = operation;
  const key = encoder.encode(writtenKey(operation.key));
  if (key.length > MAX_WRITTEN_KEY_BYTES)
    throw new KvInputError(
      `the key of ${key.length} bytes exceeds the limit of ${MAX_WRITTEN_KEY_BYTES}`,
    );
  const value = operation.kind === "set" ? operation.value : new Uint8Array(0);
  const start = 1 + (session === null ? 0 : SESSION_BYTES);
  const head = start + OPERATION_HEAD_BYTES + key.length;
  const bytes = new Uint8Array(head + conditionBytes(condition) + value.length);
  const view = viewOf(bytes);
  bytes[0] = session === null ? CHANGE : CHANGE_IN_SESSION;
  if (session !== null) {
    view.setFloat64(1, session.session, true);
    view.setFloat64(9, session.serial, true);
    view.setFloat64(17, session.firstUnacknowledged, true);
  }
  bytes[start] = operation.kind === "set" ? 0 : 1;
  bytes[start + 1] = conditionKinds.indexOf(condition?.kind ?? null);
  view.setUint16(start + 2, key.length, true);
  bytes.set(key, start + OPERATION_HEAD_BYTES);
  if (condition?.kind === "version") view.setFloat64(head, condition.version, true);
  if (condition?.kind === "value") {
    view.setUint32(head, condition.value.length, true);
    bytes.set(condition.value, head + 4);
  }
  bytes.set(value, head + conditionBytes(condition));
  return bytes;
}

function conditionBytes(condition: Condition | null): number {
  if (condition === null || condition.kind === "absent") return 0;
  return condition.kind === "version" ? 8 : 4 + condition.value.length;
}

/** Decodes a command. Its values are views of the bytes. Throws CommandError if the bytes are invalid. */
export function decodeCommand(bytes: Uint8Array): KvCommand {
  try {
    return decode(bytes, viewOf(bytes));
  } catch (error) {
    // DataView throws a RangeError beyond its end, and TextDecoder a TypeError for invalid UTF-8.
    if (!(error instanceof RangeError || error instanceof TypeError)) throw error;
    throw new CommandError(`${bytes.length} bytes are not a valid command: ${error.message}`);
  }
}

function decode(bytes: Uint8Array, view: DataView): KvCommand {
  switch (view.getUint8(0)) {
    case OPEN:
      return { kind: "open" };
    case CHANGE_IN_SESSION: {
      const session = {
        session: wholeAt(view, 1),
        serial: wholeAt(view, 9),
        firstUnacknowledged: wholeAt(view, 17),
      };
      return {
        kind: "change",
        session,
        operation: decodeOperation(bytes, view, 1 + SESSION_BYTES),
      };
    }
    case CHANGE:
      return { kind: "change", session: null, operation: decodeOperation(bytes, view, 1) };
    case MEMBER: {
      const [node, text] = [wholeAt(view, 1), decoder.decode(bytes.subarray(9))];
      if (node > 0) return { kind: "member", node, address: text === "" ? null : text };
      if (text === "") throw new CommandError("the id of the cluster is empty");
      return { kind: "cluster", id: text };
    }
    default:
      throw new CommandError(`${view.getUint8(0)} is not a kind of command`);
  }
}

function decodeOperation(bytes: Uint8Array, view: DataView, start: number): Operation {
  const number = view.getUint8(start);
  if (number > 1) throw new CommandError(`${number} is not an operation`);
  const head = start + OPERATION_HEAD_BYTES;
  const end = head + view.getUint16(start + 2, true);
  if (end > bytes.length) throw new CommandError("the key extends beyond the command");
  const key = decoder.decode(bytes.subarray(head, end));
  const condition = decodeCondition(bytes, view, view.getUint8(start + 1), end);
  if (number === 1) return { kind: "delete", key, condition };
  return { kind: "set", key, value: bytes.subarray(end + conditionBytes(condition)), condition };
}

function decodeCondition(
  bytes: Uint8Array,
  view: DataView,
  number: number,
  at: number,
): Condition | null {
  const kind = conditionKinds[number];
  if (kind === undefined) throw new CommandError(`${number} is not a condition`);
  if (kind === null) return null;
  if (kind === "absent") return { kind };
  if (kind === "version") return { kind, version: wholeAt(view, at) };
  const end = at + 4 + view.getUint32(at, true);
  if (end > bytes.length) throw new CommandError("the condition extends beyond the command");
  return { kind, value: bytes.subarray(at + 4, end) };
}
