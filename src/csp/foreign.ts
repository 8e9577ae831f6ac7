/**
 * Lets `recv`, `send` and `recvOk` accept foreign channels: those that are not instances of `Channel`, such as the
 * channels shared between threads and the streams of a pipeline.
 *
 * Invariant: a foreign channel has the property FOREIGN and makes its own cases. This folder knows nothing
 * else about it.
 */

import { nameForCopies } from "../runtime/copies.ts";
import type { Cancel } from "../runtime/waits/cancel.ts";
import type { Operation } from "../runtime/waits/operation.ts";
import type { Case } from "./case.ts";
import type { Received } from "./chan-types.ts";

/** Marks a foreign channel; its value is true. */
export const FOREIGN: unique symbol = Symbol.for(nameForCopies("foreign channel"));

export interface ForeignChannel<T> {
  readonly [FOREIGN]: true;
  receiveCase(): Case<T | undefined>;
  sendCase(value: T): Case<void>;
  receiveOkOperation(cancel?: Cancel): Operation<Received<T>>;
}

/** Reports whether `ch` is a foreign channel. */
export function isForeign<T>(ch: unknown): ch is ForeignChannel<T> {
  return typeof ch === "object" && ch !== null && FOREIGN in ch;
}
