/**
 * Client sessions (Raft paper 8, thesis 6.3), which execute each command once, even if it is in the log
 * several times. They are part of the replicated state machine: all functions are deterministic, and all
 * nodes call them in log order.
 *
 * Invariants:
 * - A command is executed at most once. It is not executed again while its response is stored, after the
 *   client has acknowledged it, or after its session has expired.
 * - The id of a session is the log index of the entry that registered it, so ids are never reused.
 * - Sessions are sorted by their last use. If there are too many, the least recently used one expires, the
 *   same on all nodes.
 */

import { requireInteger } from "../../../runtime/errors/arguments.ts";
import { OptionError } from "../errors.ts";

interface Session<Response> {
  /** The responses that the client has not acknowledged, by serial number. */
  readonly responses: Map<number, Response>;
  /** The client has received the responses to all lower serial numbers. */
  firstUnacknowledged: number;
}

export interface Sessions<Response> {
  readonly maxSessions: number;
  readonly maxResponses: number;
  /** Sorted by last use, the least recent first. */
  readonly byId: Map<number, Session<Response>>;
}

/**
 * Identifies a command of a session. The client increments `serial` for each new command, but not for a
 * retry.
 */
export interface SessionCommand {
  readonly session: number;
  readonly serial: number;
  /** The lowest serial number whose response the client has not received. */
  readonly firstUnacknowledged: number;
}

/**
 * The decision about a command:
 * - execute: execute it, then call `respond`.
 * - repeated: return the stored response.
 * - expired: reject it, because the session no longer exists.
 * - acknowledged: reject it, because the client has already received the response.
 * - crowded: reject it, because the session already has maxResponses unacknowledged responses.
 */
export type Admission<Response> =
  | { readonly kind: "execute" }
  | { readonly kind: "repeated"; readonly response: Response }
  | { readonly kind: "expired" | "acknowledged" | "crowded" };

/**
 * Returns an empty set of sessions. The limits must be the same on all nodes.
 *
 * @throws {OptionError} if a limit is not an integer from 1.
 */
export function newSessions<Response>(
  maxSessions: number,
  maxResponses: number,
): Sessions<Response> {
  for (const [name, limit] of Object.entries({ maxSessions, maxResponses }))
    requireInteger(name, limit, 1, undefined, OptionError);
  return { maxSessions, maxResponses, byId: new Map() };
}

/** Registers a session by the entry at `index`, which becomes its id. */
export function registerSession<Response>(sessions: Sessions<Response>, index: number): number {
  sessions.byId.set(index, { responses: new Map(), firstUnacknowledged: 0 });
  if (sessions.byId.size > sessions.maxSessions) {
    const [oldest] = sessions.byId.keys();
    if (oldest !== undefined) sessions.byId.delete(oldest);
  }
  return index;
}

/** Decides what to do with a command that is about to be applied. */
export function admitCommand<Response>(
  sessions: Sessions<Response>,
  command: SessionCommand,
): Admission<Response> {
  const session = sessions.byId.get(command.session);
  if (session === undefined) return { kind: "expired" };
  sessions.byId.delete(command.session);
  sessions.byId.set(command.session, session);
  acknowledge(session, command.firstUnacknowledged);
  if (command.serial < session.firstUnacknowledged) return { kind: "acknowledged" };
  if (session.responses.has(command.serial))
    return { kind: "repeated", response: session.responses.get(command.serial) as Response };
  return { kind: session.responses.size < sessions.maxResponses ? "execute" : "crowded" };
}

/** Stores the response to a command that was executed. */
export function respond<Response>(
  sessions: Sessions<Response>,
  command: SessionCommand,
  response: Response,
): void {
  sessions.byId.get(command.session)?.responses.set(command.serial, response);
}

function acknowledge<Response>(session: Session<Response>, firstUnacknowledged: number): void {
  if (firstUnacknowledged <= session.firstUnacknowledged) return;
  session.firstUnacknowledged = firstUnacknowledged;
  for (const serial of session.responses.keys())
    if (serial < firstUnacknowledged) session.responses.delete(serial);
}
