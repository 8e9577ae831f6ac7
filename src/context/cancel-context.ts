/**
 * A context that can be cancelled: Go's `cancelCtx`.
 *
 * Invariants:
 * - It ends once; `err` and `cause` do not change after that.
 * - No user code sees a tree partly ended. First every context in it is ended, parents before children, and its done
 *   channel closed, which runs no user code yet. Then the signals are aborted, whose listeners run at once.
 * - An ended context has no children and no parents.
 * - Parents refer to a child weakly, so that a context that was dropped without being cancelled can be collected. The
 *   reference is strong while anything depends on the end of the child: a wait that it cancels, a wait for its done
 *   channel that has aged (runtime/aging.ts; younger ones are held by their queues), or its AbortSignal, which may
 *   have listeners. (A done channel and a CancelSignal refer to their context.)
 * - Contexts of several copies of this package form one tree, so members that one context uses of another are not
 *   private.
 */

import { chan } from "../csp/chan.ts";
import { type Chan, type RecvChan } from "../csp/directions.ts";
import { CancelSignal, ownCancelSignal } from "../runtime/cancel.ts";
import { allowManyListeners } from "../runtime/platform/host.ts";
import { beforeAging } from "../runtime/waiter.ts";
import type { Context } from "./context.ts";
import { DerivedContext, innermost } from "./derived-context.ts";
import { Canceled, removeStacksSoon } from "./errors.ts";

/** Cancels a context. Only the first call has an effect. `using` calls it at the end of the block. */
export type CancelFunc = (() => void) & Disposable;

/** As CancelFunc, with the cause that `cause(ctx)` returns from then on; `Canceled` if it is null or undefined. */
export type CancelCauseFunc = ((cause?: unknown) => void) & Disposable;

/** The reference of parents to a child: strong while there are more calls of `hold` than of `release`. */
class ChildRef {
  readonly #weak: WeakRef<CancelContext>;
  #strong: CancelContext | null = null;
  #holds = 0;

  constructor(child: CancelContext) {
    this.#weak = new WeakRef(child);
  }

  get isStrong(): boolean {
    return this.#strong !== null;
  }

  /** Returns whether the reference was weak. */
  hold(child: CancelContext): boolean {
    this.#strong = child;
    return this.#holds++ === 0;
  }

  /** Returns whether the reference has become weak. */
  release(): boolean {
    if (--this.#holds > 0) return false;
    this.#strong = null;
    return true;
  }

  get child(): CancelContext | undefined {
    return this.#strong ?? this.#weak.deref();
  }
}

const FIRST_SWEEP = 64;

/** The children of a context, in the order in which they were made. */
class Children {
  readonly #refs = new Set<ChildRef>();
  #sweepAt = FIRST_SWEEP;

  add(ref: ChildRef): void {
    if (this.#refs.size >= this.#sweepAt) this.#sweep();
    this.#refs.add(ref);
  }

  remove(ref: ChildRef): void {
    this.#refs.delete(ref);
  }

  list(): CancelContext[] {
    const live: CancelContext[] = [];
    for (const { child } of this.#refs) {
      if (child !== undefined) live.push(child);
    }
    return live;
  }

  // Removes the references to collected contexts. Runs when the number has doubled: O(1) amortized.
  #sweep(): void {
    for (const ref of this.#refs) {
      if (ref.child === undefined) this.#refs.delete(ref);
    }
    this.#sweepAt = Math.max(FIRST_SWEEP, this.#refs.size * 2);
  }
}

// The done channel of contexts that ended before `done` was called.
const closedDone: Chan<never> = chan<never>();
closedDone.close();

/** Keeps a context alive as long as its done channel. */
const contextOfDone = new WeakMap<object, CancelContext>();
beforeAging(({ on }) => contextOfDone.get(on)?.hold());

/** Keeps a loose context alive as long as its AbortSignal. */
const contextOfSignal = new WeakMap<AbortSignal, CancelContext>();

const NO_PARENTS: readonly CancelContext[] = [];

export class CancelContext extends DerivedContext {
  #err: Error | undefined = undefined;
  #cause: unknown = undefined;
  #done: Chan<never> | null = null;
  #controller: AbortController | null = null;
  #cancelSignal: ContextSignal | null = null;
  #atEnd: (() => void)[] | null = null;
  #children: Children | null = null;
  #cancelParents: readonly CancelContext[] = NO_PARENTS;
  #ref: ChildRef | null = null;

  get children(): Children | null {
    return this.#children;
  }

  set children(children: Children | null) {
    this.#children = children;
  }

  /** The contexts whose end ends this one: `parent` or the nearest one above it, and at most one more. */
  get cancelParents(): readonly CancelContext[] {
    return this.#cancelParents;
  }

  /** The reference that they hold to this context. */
  get ref(): ChildRef | null {
    return this.#ref;
  }

  override done(): RecvChan<never> {
    if (this.#done === null) {
      if (this.#err !== undefined) return closedDone;
      this.#done = chan<never>();
      contextOfDone.set(this.#done, this);
    }
    return this.#done;
  }

  override err(): Error | undefined {
    return this.#err;
  }

  /** The reason for which it has ended; undefined until then. */
  get cause(): unknown {
    return this.#cause;
  }

  override get signal(): AbortSignal {
    if (this.#controller === null) {
      this.#controller = new AbortController();
      allowManyListeners(this.#controller.signal);
      if (this.#err !== undefined) this.#controller.abort(this.#err);
      else if (this.isLoose) contextOfSignal.set(this.#controller.signal, this);
      else this.hold();
    }
    if (this.#err !== undefined) removeStacksSoon();
    return this.#controller.signal;
  }

  override get [ownCancelSignal](): CancelSignal {
    this.#cancelSignal ??= new ContextSignal(this);
    return this.#cancelSignal;
  }

  override get endsWithParent(): boolean {
    return false;
  }

  protected override knows(key: unknown): boolean {
    return key === innermost;
  }

  protected override own(): unknown {
    return this;
  }

  protected override kind(): string {
    return "WithCancel";
  }

  /** Ends this context when `parent` ends; at once if `parent` has ended. */
  endWith(parent: CancelContext): void {
    if (this.#err !== undefined) return;
    const err = parent.err();
    if (err !== undefined) {
      this.cancel(err, parent.cause);
      return;
    }
    this.#ref ??= new ChildRef(this);
    // Not `push`, which would reserve room for 17.
    const others = this.#cancelParents;
    this.#cancelParents = others.length === 0 ? [parent] : [...others, parent];
    parent.children ??= new Children();
    parent.children.add(this.#ref);
  }

  /** Undoes `endWith(parent)`. */
  leave(parent: CancelContext): void {
    if (this.#ref === null || !this.#cancelParents.includes(parent)) return;
    this.#cancelParents = this.#cancelParents.filter((each) => each !== parent);
    parent.children?.remove(this.#ref);
    if (this.#ref.isStrong) parent.release();
  }

  /** Whether its AbortSignal has been asked for. */
  get hasSignal(): boolean {
    return this.#controller !== null;
  }

  /** True for a context that nobody may ever cancel. Its AbortSignal keeps it alive, instead of its parents. */
  get isLoose(): boolean {
    return false;
  }

  /** Makes the references to this context and to all above it strong until it ends or `release` is called. */
  hold(): void {
    let ctx: CancelContext | undefined = this;
    while (ctx?.ref?.hold(ctx)) {
      ctx.cancelParents[1]?.hold(); // there are at most two
      ctx = ctx.cancelParents[0];
    }
  }

  /** Undoes one call of `hold`. */
  release(): void {
    let ctx: CancelContext | undefined = this;
    while (ctx?.ref?.release()) {
      ctx.cancelParents[1]?.release();
      ctx = ctx.cancelParents[0];
    }
  }

  /**
   * Calls `step` when this context ends; at once if it has ended. Other contexts of the tree may not have ended yet, so
   * `step` may release resources or start a goroutine, but must not run user code.
   */
  atEnd(step: () => void): void {
    if (this.#err !== undefined) {
      step();
      return;
    }
    if (this.#atEnd === null) this.#atEnd = [step];
    else this.#atEnd.push(step);
  }

  /** Ends this context and all below it with `err`, which is also the cause if none is given. */
  cancel(err: Error, cause?: unknown): void {
    if (this.#err !== undefined) return;
    if (this.#children === null) {
      this.end(err, cause ?? err);
      this.announce();
      return;
    }
    const ended: CancelContext[] = [];
    const open: CancelContext[] = [this];
    for (let ctx = open.pop(); ctx !== undefined; ctx = open.pop()) {
      if (ctx.err() !== undefined) continue;
      ended.push(ctx);
      const children = ctx.children?.list() ?? [];
      ctx.end(err, cause ?? err);
      for (const child of children.reverse()) open.push(child);
    }
    for (const ctx of ended) ctx.announce();
  }

  /** The first half of `cancel` for one context. Runs no user code. */
  end(err: Error, cause: unknown): void {
    this.#err = err;
    this.#cause = cause;
    this.#children = null;
    const { ref } = this;
    if (ref !== null) {
      for (const parent of this.#cancelParents) {
        parent.children?.remove(ref);
        if (ref.isStrong) parent.release();
      }
      this.#cancelParents = NO_PARENTS;
      this.#ref = null;
    }
    this.#done?.close();
    const steps = this.#atEnd;
    this.#atEnd = null;
    if (steps !== null) for (const step of steps) step();
  }

  /** The second half of `cancel` for one context: calls the listeners of its signals. */
  announce(): void {
    this.#cancelSignal?.fire();
    if (this.#controller === null) return;
    this.#controller.abort(this.#err);
    removeStacksSoon();
  }
}

/** The CancelSignal of a context. */
class ContextSignal extends CancelSignal {
  readonly #ctx: CancelContext;

  constructor(ctx: CancelContext) {
    super();
    this.#ctx = ctx;
  }

  get aborted(): boolean {
    return this.#ctx.err() !== undefined;
  }

  get reason(): unknown {
    return this.#ctx.err();
  }

  protected override begin(): void {
    this.#ctx.hold();
  }

  protected override end(): void {
    this.#ctx.release();
  }
}

/** Returns the function that cancels `ctx`. */
export function cancelFunc(ctx: CancelContext): CancelFunc {
  const cancel = (() => ctx.cancel(Canceled)) as CancelFunc;
  cancel[Symbol.dispose] = cancel;
  return cancel;
}

/** Returns the innermost CancelContext, of any copy of this package, that `ctx` is or is derived from. */
export function innermostOf(ctx: Context): CancelContext | undefined {
  return (ctx.value(innermost) as CancelContext | null | undefined) ?? undefined;
}

/**
 * Go's `context.Cause`: returns the reason for which `ctx` has ended, or undefined until then. It is the cause that
 * was given to the cancel function of `withCancelCause`, to `withDeadlineCause` or to `withTimeoutCause`, or the reason
 * of the AbortSignal of `contextFromSignal`, whether that ended `ctx` itself or a context above it. If there is none,
 * it is `ctx.err()`.
 */
export function cause(ctx: Context): unknown {
  return innermostOf(ctx)?.cause ?? ctx.err();
}
