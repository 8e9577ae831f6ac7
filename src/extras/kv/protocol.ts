/**
 * The protocol between clients and nodes. Messages are lists in the same frames that nodes exchange: the id
 * of the request, the kind, and the fields of that kind.
 *
 * Invariants:
 * - Each request gets one response; responses can arrive in any order. A watch gets `watching`, then changes,
 *   until it is refused or ended by `unwatch`. Further `watching` responses tell up to which version there
 *   are no other changes.
 * - Every field that is received is checked here.
 * - New kinds, and new fields of a kind, are added at the end, so that consecutive versions understand each
 *   other.
 */

import {
  NotRunningError,
  OutcomeUnknownError,
  ReadAbandonedError,
  TransferFailedError,
} from "../../raft/node/errors.ts";
import type { ReadConsistency } from "../../raft/node/node.ts";
import { BadInputError, NotLeaderError, RefusedError } from "../../raft/rules/index.ts";
import { AddressError, FrameError } from "../../raft/transport/errors.ts";
import { ListTail } from "../../raft/transport/frames.ts";
import { bytesOf, listOf, textOf, wholeOf } from "../../raft/transport/unpack.ts";
import {
  CutOffError,
  HistoryGoneError,
  KvBusyError,
  KvInputError,
  QuotaError,
  WatchLaggedError,
} from "./errors.ts";
import type { Change, Keys } from "./store/change-feed.ts";
import { entriesOf, type KvAnswer } from "./store/commands.ts";
import type { KvPage } from "./store/store.ts";

/**
 * The consistency of a read. "quorum" is linearizable. "lease" is linearizable as long as the nodes' clocks
 * run at about the same rate. "local" returns the state of the node that is asked, which can be old.
 */
export type KvConsistency = ReadConsistency | "local";

export const consistencies: readonly KvConsistency[] = ["quorum", "lease", "local"];

export type Request = { readonly id: number } & (
  | { readonly kind: "command"; readonly command: Uint8Array }
  | { readonly kind: "get"; readonly key: string; readonly consistency: KvConsistency }
  | {
      readonly kind: "list";
      readonly prefix: string;
      readonly from: string;
      readonly limit: number;
      readonly consistency: KvConsistency;
    }
  | {
      readonly kind: "watch";
      readonly keys: Keys;
      readonly after: number | null;
      /** The cluster that `after` is a version of, if the client knows it. */
      readonly clusterId?: string | undefined;
    }
  | { readonly kind: "unwatch" }
);

export type Response = { readonly id: number } & (
  | { readonly kind: "answer"; readonly answer: KvAnswer }
  | ({ readonly kind: "entries"; readonly version?: number | undefined } & KvPage)
  | { readonly kind: "watching"; readonly version: number; readonly clusterId?: string | undefined }
  | { readonly kind: "change"; readonly change: Change }
  | {
      readonly kind: "refused";
      readonly reason: Refusal["reason"];
      readonly message: string;
      /** The leader's address for this protocol; null if unknown. */
      readonly leader: string | null;
    }
);

const requestKinds = ["command", "get", "list", "watch", "unwatch"] as const;
const responseKinds = ["answer", "entries", "watching", "change", "refused"] as const;
const answerKinds = [
  "done",
  "unmet",
  "opened",
  "expired",
  "acknowledged",
  "crowded",
  "malformed",
] as const;

export function valueOfRequest(request: Request): unknown {
  const head = [request.id, requestKinds.indexOf(request.kind)];
  switch (request.kind) {
    case "command":
      return [...head, request.command];
    case "get":
      return [...head, request.key, consistencies.indexOf(request.consistency)];
    case "list": {
      const { prefix, from, limit, consistency } = request;
      return [...head, prefix, from, limit, consistencies.indexOf(consistency)];
    }
    case "watch": {
      const { keys, after, clusterId = null } = request;
      return "key" in keys
        ? [...head, keys.key, false, after, clusterId]
        : [...head, keys.prefix, true, after, clusterId];
    }
    case "unwatch":
      return head;
  }
}

/** Decodes a request. Throws FrameError if the value is not one. */
export function requestOf(value: unknown): Request {
  const [given, number, first, second, third, fourth] = listOf(value, "request");
  const kind = choiceOf(requestKinds, number, "kind", "kind of request");
  const id = wholeOf(given, "id");
  switch (kind) {
    case "command":
      return { id, kind, command: bytesOf(first) };
    case "get":
      return { id, kind, key: textOf(first), consistency: consistencyOf(second) };
    case "list": {
      const [prefix, from] = [textOf(first), textOf(second)];
      const limit = wholeOf(third, "limit");
      const consistency = consistencyOf(fourth);
      return { id, kind, prefix, from, limit, consistency };
    }
    case "watch": {
      const keys = second === true ? { prefix: textOf(first) } : { key: textOf(first) };
      const after = third === null ? null : wholeOf(third, "version");
      return { id, kind, keys, after, clusterId: clusterIdOf(fourth) };
    }
    case "unwatch":
      return { id, kind };
  }
}

export function valueOfResponse(response: Response): readonly unknown[] {
  const head = [response.id, responseKinds.indexOf(response.kind)];
  switch (response.kind) {
    case "answer":
      return [...head, ...valueOfAnswer(response.answer)];
    case "entries":
      return [
        ...head,
        response.entries.flatMap(({ key, value, version }) => [key, value, version]),
        response.next,
        response.version ?? null,
      ];
    case "watching":
      return [...head, response.version, response.clusterId ?? null];
    case "change": {
      const { key, version, value } = response.change;
      return [...head, key, version, value];
    }
    case "refused": {
      const { reason, message, leader } = response;
      return [...head, refusalReasons.indexOf(reason), message, leader];
    }
  }
}

const changeTails: WeakMap<Change, ListTail> = new WeakMap();

/** Returns the frame of a `change` response. The change is encoded once, however many watches send it. */
export function frameOfChange(id: number, change: Change): readonly Uint8Array[] {
  const encode = () => new ListTail(valueOfResponse({ id, kind: "change", change }).slice(1));
  return changeTails.getOrInsertComputed(change, encode).frameAfter(id);
}

function valueOfAnswer(answer: KvAnswer): readonly unknown[] {
  const kind = answerKinds.indexOf(answer.kind);
  switch (answer.kind) {
    case "done":
      return [kind, answer.version, answer.former];
    case "unmet":
      return [kind, answer.version];
    case "opened":
      return [kind, answer.session];
    case "malformed":
      return [kind, answer.reason];
    default:
      return [kind];
  }
}

/** Decodes a response. Throws FrameError if the value is not one. */
export function responseOf(value: unknown): Response {
  const [given, number, first, second, third] = listOf(value, "response");
  const kind = choiceOf(responseKinds, number, "kind", "kind of response");
  const id = wholeOf(given, "id");
  switch (kind) {
    case "answer":
      return { id, kind, answer: answerOf(first, second, third) };
    case "entries":
      return {
        id,
        kind,
        entries: entriesOf(first),
        next: second == null ? null : textOf(second),
        version: third == null ? undefined : wholeOf(third, "version"),
      };
    case "watching":
      return { id, kind, version: wholeOf(first, "version"), clusterId: clusterIdOf(second) };
    case "change": {
      const change = {
        key: textOf(first),
        version: wholeOf(second, "version"),
        value: third === null ? null : bytesOf(third),
      };
      return { id, kind, change };
    }
    case "refused": {
      const reason = choiceOf(refusalReasons, first, "reason");
      const message = textOf(second);
      return { id, kind, reason, message, leader: third === null ? null : textOf(third) };
    }
  }
}

function answerOf(number: unknown, first: unknown, second: unknown): KvAnswer {
  const kind = choiceOf(answerKinds, number, "answer", "kind of answer");
  switch (kind) {
    case "done":
      return { kind, version: wholeOf(first, "version"), former: wholeOf(second, "version") };
    case "unmet":
      return { kind, version: wholeOf(first, "version") };
    case "opened":
      return { kind, session: wholeOf(first, "session") };
    case "malformed":
      return { kind, reason: textOf(first) };
    default:
      return { kind };
  }
}

/** Returns the choice whose number is in a field. Throws FrameError if there is none. */
function choiceOf<T>(choices: readonly T[], value: unknown, field: string, what = field): T {
  const choice = choices[wholeOf(value, field)];
  if (choice === undefined) throw new FrameError(`${String(value)} is not a ${what}`);
  return choice;
}

function consistencyOf(value: unknown): KvConsistency {
  return choiceOf(consistencies, value, "consistency");
}

function clusterIdOf(value: unknown): string | undefined {
  return value == null ? undefined : textOf(value);
}

// ------------------------------------------------------------------------------------------ refusals
//
// The reasons with which a node refuses a request, as sent to clients.

export const refusalReasons = [
  /** Only the leader can do this. Nothing has changed. */
  "notLeader",
  /** The node cannot do this now. Nothing has changed; try again later. */
  "busy",
  /** The change may or may not have been made. With a session, it is safe to send it again. */
  "unknown",
  /** The node is not running, or is cut off. Nothing has changed; try another node. */
  "unavailable",
  /** The request is invalid. Nothing has changed. */
  "input",
  /** Some of the changes that a watch asked for are no longer kept. */
  "gone",
  /** The reader of the watch was too slow. */
  "lagged",
  /** The store is full. Nothing has changed. */
  "quota",
] as const;

export interface Refusal {
  readonly reason: (typeof refusalReasons)[number];
  readonly message: string;
  /** The leader, if the reason is `notLeader` and a leader is known; otherwise null. */
  readonly leader: number | null;
}

/** Returns the refusal for an error. Throws the error itself if it is unexpected, which means a bug. */
export function refusalOf(error: unknown): Refusal {
  if (!(error instanceof Error)) throw error;
  const { message } = error;
  if (error instanceof NotLeaderError)
    return { reason: "notLeader", message, leader: error.leader };
  const reason = reasonOf(error);
  if (reason === null) throw error;
  return { reason, message, leader: null };
}

function reasonOf(error: Error): Refusal["reason"] | null {
  if (error instanceof QuotaError) return "quota";
  const temporary = [ReadAbandonedError, RefusedError, KvBusyError];
  if (temporary.some((kind) => error instanceof kind)) return "busy";
  if (error instanceof OutcomeUnknownError || error instanceof TransferFailedError)
    return "unknown";
  if (error instanceof NotRunningError || error instanceof CutOffError) return "unavailable";
  if (error instanceof HistoryGoneError) return "gone";
  if (error instanceof WatchLaggedError) return "lagged";
  const invalidInput = [BadInputError, KvInputError, AddressError];
  return invalidInput.some((kind) => error instanceof kind) ? "input" : null;
}
