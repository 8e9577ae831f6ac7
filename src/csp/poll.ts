/**
 * The outcomes of a receive that does not wait, other than a value. They are symbols, so that
 * polling allocates nothing.
 */

import { nameForCopies } from "../runtime/copies.ts";

/** A receive would block. */
export const EMPTY: unique symbol = Symbol.for(nameForCopies("empty"));
/** The channel is closed and drained. */
export const DRAINED: unique symbol = Symbol.for(nameForCopies("drained"));

export type Polled<T> = T | typeof EMPTY | typeof DRAINED;
