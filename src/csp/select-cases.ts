/** The cases that a select takes, and the event that it returns. */

import type { Case, CaseResult, OneShotCase, RecvCase, SendCase } from "./case.ts";

/** The cases of a select by name. A nil case (null or undefined) never fires. */
export type Cases = Readonly<
  Record<string, SelectCase<"write recv(channel) or send(channel, value)">>
>;

/** A case, or nil. The parameter has no effect, but TypeScript prints it in the error for anything else. */
type SelectCase<Remedy> =
  RecvCase<unknown> | OneShotCase<unknown> | SendCase | null | undefined | Exclude<Remedy, string>;

/**
 * The event of the case `C` with the name `K`. Its shape depends on the case:
 *
 * - A receive from a channel gives `{ case: K, value: T, ok: true }`, or
 *   `{ case: K, value: undefined, ok: false }` once the channel is closed and drained.
 * - The event of a send has the type `{ case: K }`.
 * - A promise or an AbortSignal gives `{ case: K, value: T, ok: true }`.
 */
export type CaseEvent<K extends string, C> =
  C extends RecvCase<infer T>
    ?
        | { readonly case: K; readonly value: T; readonly ok: true }
        | { readonly case: K; readonly value: undefined; readonly ok: false }
    : C extends SendCase
      ? { readonly case: K }
      : C extends OneShotCase<infer T>
        ? { readonly case: K; readonly value: T; readonly ok: true }
        : never;

/** The cases of a select as an array, for a number of channels that is known only at run time. */
export type CaseList = readonly Cases[string][];

/**
 * The result of a select, such as `{ case: "job", value: "resize", ok: true }`. It is the union of
 * the {@link CaseEvent} of each case, so checking `event.case` narrows the type of `event.value`.
 * An index or a numeric name is given as a string.
 */
export type SelectEvent<C extends Cases | CaseList> =
  { [K in keyof C & string]: CaseEvent<K, NonNullable<C[K]>> }[keyof C & string] | NumericEvent<C>;

type NumericEvent<C> = {
  [K in keyof C & number]: K extends NumericName<C> ? CaseEvent<`${K}`, NonNullable<C[K]>> : never;
}[keyof C & number];

/** The numeric keys of `C` that its string keys do not already cover, as they do in a tuple. */
type NumericName<C> = string extends keyof C
  ? never
  : C extends { readonly length: infer N extends number }
    ? number extends N
      ? number
      : never
    : keyof C & number;

export interface Event extends CaseResult {
  readonly case: string;
}

// Keep this lookup out of the `for...in` loops. There, a single select with numeric names makes V8
// deoptimise the loops over and over, which slows down every later select.
export const caseAt = (cases: Cases, name: string): Case<unknown> | null =>
  (cases[name] ?? null) as Case<unknown> | null;
