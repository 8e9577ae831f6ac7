/**
 * The checks and copies that keep a command the same on every node.
 *
 * Invariants, if the transport or the storage declares that it serializes commands:
 * - The log holds only commands that both can carry, unless a sole founder sets a limit above its transport's.
 * - Neither the caller of `propose` nor the state machine shares memory with the log.
 * - `apply` gets a plain Uint8Array that fills its buffer, whether it came from a caller, the network or the disk.
 *
 * The key-value store needs only the first, and saves the copies with `sharesCommands`.
 */

import { describe } from "../../runtime/describe.ts";
import { checkOptions, isBytes, membersOf, type RaftOptions } from "../rules/index.ts";
import type { Storage } from "../storage/storage.ts";
import type { Transport } from "../transport/transport.ts";
import type { Proposal } from "./proposals.ts";
import type { Reply } from "./replies.ts";

/** The parts of a node that carry its commands. */
interface Carriers {
  readonly transport: Transport;
  readonly storage: Storage;
  readonly sharesCommands?: boolean | undefined;
}

/** Reports whether the transport or the storage declares that it serializes commands. */
function serializes({ transport, storage }: Carriers): boolean {
  return transport.maxCommandBytes !== undefined || storage.maxCommandBytes !== undefined;
}

/** Reports whether `apply` gets its own copy of each command. */
export function copiesForApply(carriers: Carriers): boolean {
  return serializes(carriers) && !carriers.sharesCommands;
}

/** Returns the options with their size limits lowered to what the transport and the storage can carry. */
export function withCarrierLimits(options: RaftOptions, carriers: Carriers): RaftOptions {
  const { maxCommandBytes, maxAppendBytes } = checkOptions(options);
  const sendable = Math.floor(carriers.transport.maxCommandBytes ?? Number.POSITIVE_INFINITY);
  const storable = Math.floor(carriers.storage.maxCommandBytes ?? Number.POSITIVE_INFINITY);
  // A cluster of one sends nothing, so a limit that its program has chosen may exceed the transport's.
  const ignoresTransport =
    options.maxCommandBytes !== undefined && membersOf(options.bootstrap).length === 1;
  return {
    ...options,
    maxCommandBytes: Math.min(maxCommandBytes, storable, ...(ignoresTransport ? [] : [sendable])),
    maxAppendBytes: Math.min(maxAppendBytes, sendable),
  };
}

/** Returns the proposal to queue, or null if the caller has cancelled or `reply` was rejected for an invalid command. */
export function proposalOf<Answer>(
  command: Uint8Array,
  reply: Reply<Answer>,
  carriers: Carriers,
): Proposal<Answer> | null {
  if (reply.settled) return null;
  try {
    return { command: commandForLog(command, carriers), reply };
  } catch (error) {
    reply.reject(error);
    return null;
  }
}

function commandForLog(command: Uint8Array, carriers: Carriers): Uint8Array {
  if (!serializes(carriers)) return command;
  if (isBytes(command)) return carriers.sharesCommands ? command : new Uint8Array(command);
  // The text of a command may be long or confidential.
  const found = typeof command === "string" ? "a string" : describe(command);
  throw new TypeError(
    `propose: the command is ${found}, not a Uint8Array; encode it first, for example with TextEncoder`,
  );
}
