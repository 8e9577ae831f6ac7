/**
 * Notices a custom transport that turns bytes into something else, as JSON does. The replicas would apply different
 * commands, so the node fails before it stores or acknowledges the message.
 *
 * A command that is text or a list proves nothing by itself, since in memory any value can be proposed. But every term
 * begins with a no-op, whose data is always bytes.
 */

import { type Entry, isBytes, type Message } from "../rules/index.ts";
import { type CommandRoute, declaresLimit, serializes } from "./commands.ts";

/** @throws {TypeError} if the message has lost bytes that the node needs. */
export function requireBytesKept(message: Message, route: CommandRoute): void {
  if (!hasLostBytes(message, route)) return;
  throw new TypeError(
    "Raft: the transport delivered an entry or snapshot that is no longer a Uint8Array. " +
      "JSON does not preserve a Uint8Array: encode the bytes, for example as base64, and decode them on arrival.",
  );
}

function hasLostBytes(message: Message, route: CommandRoute): boolean {
  if (message.kind === "snapshotChunk") return !isBytes(message.data);
  if (message.kind !== "append") return false;
  for (const entry of message.entries)
    if (!isBytes(entry.data) && isLost(entry, route)) return true;
  return false;
}

/** Judges an entry whose data is not bytes. */
function isLost({ kind, data }: Entry, route: CommandRoute): boolean {
  if (kind === "configuration") return true;
  if (kind === "command") return serializes(route) || isJsonOfBytes(data);
  // A transport may neglect the data of a no-op, which only a storage that serializes looks at. But
  // if it has encoded that data and not decoded it, it does the same to commands.
  return declaresLimit(route.storage) || typeof data === "string" || Array.isArray(data);
}

/** Recognizes the JSON forms of a Uint8Array, `{}` and `{"0":42}`, and of a Buffer, `{"type":"Buffer","data":[42]}`. */
function isJsonOfBytes(value: unknown): boolean {
  if (value?.constructor !== Object) return false;
  const { 0: first, type } = value as Record<string, unknown>;
  return typeof first === "number" || type === "Buffer" || Object.keys(value).length === 0;
}
