/** Warnings about parts of a node that do not fit together. None of them changes what the node does. */

import { warnOnce } from "../../runtime/options.ts";
import {
  type Configuration,
  type Entry,
  isBytes,
  type Message,
  type NodeId,
  type Raft,
  type Recovered,
} from "../rules/index.ts";
import { describeConfiguration, inForce } from "../rules/membership/configuration.ts";
import type { Transport } from "../transport/transport.ts";
import { type CommandRoute, declaresLimit, serializes } from "./commands.ts";

/**
 * Bootstraps made from a list of addresses, such as the key-value store's `peers`. Once the members have changed, such a
 * list may name any nodes.
 */
export const addressLists: WeakSet<Configuration> = new WeakSet();

/** Warns if a node that has just started ignores the founders, that is, the initial voters, that it was given. */
export function warnIfFoundersIgnored(
  raft: Raft,
  { founders, givenFounders = [] }: Recovered,
): void {
  const { bootstrap } = raft.options;
  const { index, configuration } = inForce(raft.history);
  if (raft.snapshot === null && index === 0) {
    warnIfBootstrapIgnored(raft);
    return;
  }
  if (index > 0 && addressLists.has(bootstrap)) return;
  const edited = [bootstrap.voters, givenFounders].find((list) => isEdited(list, raft, founders));
  if (edited === undefined) return;
  warnOnce(
    `Raft: a node ignores its list of founders (${edited.join(" ")}) and keeps the members that it has stored ` +
      `(${describeConfiguration(configuration)}). Editing the list adds or removes no node. ` +
      "Restore the original list, and change the membership while the cluster is running.",
    "GOROUTINE_KIT_FOUNDERS_DIFFER",
  );
}

/** Reports whether a list is known to name neither the founders nor the current voters. */
function isEdited(
  list: readonly NodeId[],
  { options, history }: Raft,
  recorded: Recovered["founders"],
): boolean {
  if (list.length === 0) return false;
  const isListed = (nodes: readonly NodeId[]) =>
    nodes.every((node) => list.includes(node)) && list.every((node) => nodes.includes(node));
  // The latest configuration may be uncommitted, in which case the one before it can return.
  const current = history
    .slice(-2)
    .flatMap(({ configuration }) => [configuration.voters, configuration.outgoing]);
  if (current.some(isListed)) return false;
  // All that a node without founders knows about them is that it is not one of them.
  if (recorded?.length === 0) return list.includes(options.id);
  // A snapshot from before the first change of members names the founders, even if the storage does not record them.
  const founders = history.find(({ index }) => index === 0)?.configuration.voters ?? recorded;
  // A node that has joined may have been given the members of that time.
  return founders?.includes(options.id) === true && !isListed(founders);
}

/** Warns if `bootstrap` is ignored because the storage has recorded other founders. */
function warnIfBootstrapIgnored({ options, history }: Raft): void {
  const { configuration } = inForce(history);
  if (options.bootstrap.voters.length === 0) return;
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
