/** Warnings about parts of a node that do not fit together. None of them changes what the node does. */

import { warnOnce } from "../../runtime/options.ts";
import { type Entry, isBytes, type Message, type NodeId, type Raft } from "../rules/index.ts";
import { describeConfiguration, inForce } from "../rules/membership/configuration.ts";
import type { Transport } from "../transport/transport.ts";
import { type CommandRoute, declaresLimit, serializes } from "./commands.ts";

/** Warns if `bootstrap` is ignored because the storage has recorded other founders, that is, other initial voters. */
export function warnIfBootstrapIgnored({ options, history, snapshot }: Raft): void {
  const { index, configuration } = inForce(history);
  if (snapshot !== null || index > 0 || options.bootstrap.voters.length === 0) return;
  // A joining node has no founders, and may share the bootstrap of the nodes that founded the cluster.
  if (configuration.voters.length === 0 && !options.bootstrap.voters.includes(options.id)) return;
  const [given, used] = [options.bootstrap, configuration].map(describeConfiguration);
  if (given === used) return;
  warnOnce(
    `Raft: a node ignores its bootstrap (${given}) and uses its storage's founders (${used}). ` +
      "Name the same voters in both, and add learners with changeMembership.",
    "GOROUTINE_KIT_FOUNDERS_DIFFER",
  );
}

/**
 * Asks the transport why it cannot reach a node. A wrapper such as a Proxy may seem to have that method, but call it on the
 * wrong object or return a promise. That counts as no known cause.
 */
export function whyUnreachable(transport: Transport, node: NodeId): string | null {
  try {
    const cause = "whyUnreachable" in transport && transport.whyUnreachable?.(node);
    return typeof cause === "string" ? cause : null;
  } catch {
    return null;
  }
}

/** Warns if the transport has turned the bytes in a message into something else. */
export function warnIfBytesLost(message: Message, route: CommandRoute): void {
  if (!hasLostBytes(message, route)) return;
  warnOnce(
    "Raft: the transport delivered a command or snapshot that is no longer a Uint8Array, so this replica may diverge. " +
      "JSON does not preserve a Uint8Array: encode the bytes, for example as base64, and decode them on arrival.",
    "GOROUTINE_KIT_COMMAND_NOT_BYTES",
  );
}

function hasLostBytes(message: Message, route: CommandRoute): boolean {
  if (message.kind === "snapshotChunk") return isJsonOfBytes(message.data);
  if (message.kind !== "append") return false;
  // A transport encodes all commands alike, so an intact one stands for the whole batch.
  for (const entry of message.entries) {
    const isIntact = isBytes(entry.data);
    if (isIntact && entry.kind === "command") return false;
    if (!isIntact && isUnusable(entry, route)) return true;
  }
  return false;
}

/** Reports whether an entry whose data is not a Uint8Array has lost something that the node needs. */
function isUnusable({ kind, data }: Entry, route: CommandRoute): boolean {
  // Only a storage that serializes looks at the data of a no-op, and only at its length.
  if (kind === "noop") return declaresLimit(route.storage) && data?.length !== 0;
  // Without a declared limit, any value may have been proposed.
  if (!serializes(route)) return isJsonOfBytes(data);
  // The copy for `apply` turns a list of numbers or an ArrayBuffer back into bytes.
  return !Array.isArray(data) && data?.byteLength === undefined;
}

/** Recognizes the JSON forms of a Uint8Array, `{"0":42}`, and of a Buffer, `{"type":"Buffer","data":[42]}`. */
function isJsonOfBytes(value: unknown): boolean {
  const { 0: first, length, type, data } = Object(value);
  return type === "Buffer"
    ? Array.isArray(data)
    : typeof first === "number" && length === undefined;
}
