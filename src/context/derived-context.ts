/**
 * The base class of contexts derived from a parent, whose methods return what the parent's do. Also the two kinds that
 * cannot be cancelled themselves: Go's `context.WithValue` and `context.WithoutCancel`.
 *
 * Invariants:
 * - Values and deadlines are looked up from the innermost context outwards, without recursion, so the depth is not
 *   limited.
 * - Keys are compared by identity (`Object.is`). A symbol or an object of the module's own cannot collide with another
 *   module's key; a string can.
 * - `withoutCancel` keeps the values of its parent and nothing else: no deadline, no end, no cause.
 * - `signal` is the only enumerable property, so that `{ ...ctx }` is `{ signal }`.
 */

import type { RecvChan } from "../csp/directions.ts";
import { type CancelSignal, ownCancelSignal, signalOf } from "../runtime/cancel.ts";
import { nameForCopies } from "../runtime/copies.ts";
import { type Context, makeSpreadable, NEVER, neverAborted, neverSignal } from "./context.ts";
import { NilKeyError, NilParentError } from "./errors.ts";

/** The key under which a context returns the innermost CancelContext that it is or is derived from. */
export const innermost: unique symbol = Symbol.for(nameForCopies("CancelContext"));

export abstract class DerivedContext implements Context {
  readonly #parent: Context;
  readonly #source: Context;

  /** @param word the name of the function that makes the context, for error messages. */
  constructor(word: string, parent: Context) {
    if (parent === null || parent === undefined) throw new NilParentError(word);
    this.#parent = parent;
    this.#source =
      parent instanceof DerivedContext && parent.endsWithParent ? parent.source : parent;
    makeSpreadable(this);
  }

  get parent(): Context {
    return this.#parent;
  }

  /** The nearest context above this one that does not simply end when its own parent does. */
  get source(): Context {
    return this.#source;
  }

  deadline(): number | undefined {
    let ctx = this.source;
    while (ctx instanceof DerivedContext && !ctx.hasOwnDeadline) ctx = ctx.source;
    return ctx.deadline();
  }

  done(): RecvChan<never> {
    return this.source.done();
  }

  err(): Error | undefined {
    return this.source.err();
  }

  value(key: unknown): unknown {
    let ctx: Context = this;
    while (ctx instanceof DerivedContext) {
      if (ctx.knows(key)) return ctx.own(key);
      ctx = ctx.parent;
    }
    return ctx.value(key);
  }

  get signal(): AbortSignal {
    return this.source.signal;
  }

  get [ownCancelSignal](): CancelSignal {
    return signalOf(this.source);
  }

  toString(): string {
    return `${nameOf(this.parent)}.${this.kind()}`;
  }

  /** Whether it ends exactly when its parent does. */
  get endsWithParent(): boolean {
    return true;
  }

  /** Whether its `deadline` does not depend on the contexts above it. */
  protected get hasOwnDeadline(): boolean {
    return false;
  }

  /** Whether it has a value of its own for `key`. */
  protected knows(_key: unknown): boolean {
    return false;
  }

  /** Its own value for `key`, which it knows. */
  protected own(_key: unknown): unknown {
    return undefined;
  }

  /** Its part of the name, as in Go: `WithCancel`. */
  protected abstract kind(): string;
}

/** The name of a context, or of its class if it has none. */
function nameOf(ctx: Context): string {
  const name = ctx.toString();
  return name === "[object Object]" ? ctx.constructor.name : name;
}

/**
 * Go's `context.WithValue`: returns a context that is like `parent`, except that its `value(key)` is `value`. Use it
 * for data that belongs to a request and passes through many calls, not for optional parameters.
 *
 * @throws {NilKeyError} if `key` is null or undefined.
 * @throws {NilParentError} if `parent` is null or undefined.
 */
export function withValue(parent: Context, key: unknown, value: unknown): Context {
  return new ValueContext(parent, key, value);
}

class ValueContext extends DerivedContext {
  readonly #key: unknown;
  readonly #value: unknown;

  constructor(parent: Context, key: unknown, value: unknown) {
    super("withValue", parent);
    if (key === null || key === undefined) throw new NilKeyError();
    this.#key = key;
    this.#value = value;
  }

  protected override knows(key: unknown): boolean {
    return Object.is(key, this.#key);
  }

  protected override own(): unknown {
    return this.#value;
  }

  protected override kind(): string {
    return `WithValue(${textOf(this.#key)}, ${textOf(this.#value)})`;
  }
}

// As Go's stringify: shows strings, and only the type of other values, since they may be secret.
function textOf(value: unknown): string {
  if (typeof value === "string") return value;
  if (typeof value === "symbol") return value.toString();
  if (value === null || value === undefined) return String(value);
  return typeof value === "object" ? (value.constructor?.name ?? "object") : typeof value;
}

/**
 * Go's `context.WithoutCancel`: returns a context that has the values of `parent` and is not cancelled when `parent`
 * is. For work that should continue after the request that started it.
 *
 * @throws {NilParentError} if `parent` is null or undefined.
 */
export function withoutCancel(parent: Context): Context {
  return new WithoutCancel("withoutCancel", parent);
}

class WithoutCancel extends DerivedContext {
  override deadline(): undefined {
    return undefined;
  }

  override done(): RecvChan<never> {
    return NEVER;
  }

  override err(): undefined {
    return undefined;
  }

  override get signal(): AbortSignal {
    return neverAborted();
  }

  override get [ownCancelSignal](): CancelSignal {
    return neverSignal;
  }

  override get endsWithParent(): boolean {
    return false;
  }

  protected override get hasOwnDeadline(): boolean {
    return true;
  }

  // It has no CancelContext: those above it do not end it.
  protected override knows(key: unknown): boolean {
    return key === innermost;
  }

  protected override kind(): string {
    return "WithoutCancel";
  }
}
