/**
 * Notices a custom transport that turns bytes into something else, as JSON does. The replicas would apply different
 * commands, so the node fails before it stores or acknowledges the message.
 *
 * A command that is not bytes proves nothing by itself, since in memory any value can be proposed. But the data of all
 * other entries is always bytes, and every term begins with such an entry.
 */

import { type Entry, isBytes, type Message } from "../rules/index.ts";
import { type CommandRoute, declaresLimit, serializes } from "./commands.ts";

export class BytesCheck {
  readonly #route: CommandRoute;
  /** True once the transport has altered the data of a no-op. It may still take better care of commands. */
  #altersBytes = false;

  constructor(route: CommandRoute) {
    this.#route = route;
  }

  /** @throws {TypeError} if the message has lost bytes that the node needs. */
  check(message: Message): void {
    const hasLost =
      message.kind === "append"
        ? this.#hasLostAny(message.entries)
        : message.kind === "snapshotChunk" && this.#isLost(message.data);
    if (!hasLost) return;
    throw new TypeError(
      "Raft: the transport delivered a command or snapshot that is no longer a Uint8Array. " +
        "JSON does not preserve a Uint8Array: encode the bytes, for example as base64, and decode them on arrival.",
    );
  }

  #hasLostAny(entries: readonly Entry[]): boolean {
    for (const { kind, data } of entries) {
      if (isBytes(data)) continue;
      if (kind === "configuration" || (kind === "command" && this.#isLost(data))) return true;
      if (kind !== "noop") continue;
      // Only a storage that serializes looks at the data of a no-op, and only at its length.
      if (declaresLimit(this.#route.storage) && (data as Uint8Array | undefined)?.length !== 0)
        return true;
      this.#altersBytes ||= data !== undefined && data !== null;
    }
    return false;
  }

  #isLost(data: unknown): boolean {
    if (isBytes(data)) return false;
    return serializes(this.#route) || this.#altersBytes || isJsonOfBytes(data);
  }
}

/** Recognizes the JSON forms of a Uint8Array, `{"0":42}`, and of a Buffer, `{"type":"Buffer","data":[42]}`. */
function isJsonOfBytes(value: unknown): boolean {
  const { 0: first, length, type, data } = Object(value);
  return type === "Buffer"
    ? Array.isArray(data)
    : typeof first === "number" && length === undefined;
}
