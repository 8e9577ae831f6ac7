/**
 * The types by which `parallel` tells an async generator function from other functions.
 *
 * Invariant: other functions get the same types and error messages as if generators were not
 * supported. An overload would change the messages, and a condition on the return type would stay
 * unresolved in a generic wrapper. So the condition is on a type parameter of its own, for which
 * nothing is inferred unless the function returns an async iterable.
 */

import type { Checked } from "../crossable.ts";
import type { ParallelGeneratorFunction } from "./streaming.ts";

/** Always `unknown`. The compiler infers from both branches, so `G` becomes the iterator of a function's result. */
export type InfersIterator<G> = [G] extends [unknown]
  ? unknown
  : (...args: never) => { [Symbol.asyncIterator](): G };

/** `Then` if `G` is an async generator, and `Else` for all other types, including `any` and `never`. */
export type IfGenerator<G, Then, Else> = unknown extends G
  ? Else
  : [G] extends [never]
    ? Else
    : [G] extends [AsyncGenerator<unknown, unknown, never>]
      ? Then
      : Else;

/** `Checked` for a function that returns the async generator `G`. */
export type CheckedGenerator<A extends unknown[], G> = [G] extends [
  AsyncGenerator<infer Y, infer R, infer N>,
]
  ? Checked<A, Y> & Checked<[], R> & Checked<[], N>
  : never;

/** The parallel form of a function that returns the async generator `G`. */
export type GeneratorFunctionOf<A extends unknown[], G> = [G] extends [
  AsyncGenerator<infer Y, infer R, infer N>,
]
  ? ParallelGeneratorFunction<A, Y, R, N>
  : never;
