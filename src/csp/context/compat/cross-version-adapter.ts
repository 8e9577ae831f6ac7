/**
 * Lets a context of this version be the parent of one from any other copy of the package, even an old one.
 *
 * Copies before 0.3 expect a parent to have the members `ref`, `children`, `hold` and `release`. A context must not
 * have them itself, because it may be passed to Node as options, and Node would read some of them. So other copies get
 * this adapter instead when they look up the nearest cancellable context.
 *
 * Invariant: a child of such a copy keeps its parent alive no longer than a child of this one would.
 */

import { type CancelSignal, ownCancelSignal } from "../../../runtime/cancellation/cancel.ts";
import type { RecvChan } from "../../chan-types.ts";

/** The members that all versions have. */
export interface CancellableView<Own> {
  /** Missing before 0.3, whose contexts return themselves instead of an adapter. */
  readonly context?: Own;
  readonly cause: unknown;
  done(): RecvChan<never>;
}

interface Adapted {
  readonly endCause: unknown;
  readonly [ownCancelSignal]: CancelSignal;
  done(): RecvChan<never>;
  err(): Error | undefined;
  atEnd(step: () => void): void;
  holdAlive(): void;
  releaseHold(): void;
}

interface OldReleaseChildren {
  list(): { cancel(err: Error | undefined, cause: unknown): void }[];
}

const adapters = new WeakMap<Adapted, CrossVersionAdapter>();

/** Returns the cross-version adapter of `context`, which is the same object each time. */
export function adapterOf(context: Adapted): CancellableView<Adapted> {
  const adapter = adapters.get(context) ?? new CrossVersionAdapter(context);
  adapters.set(context, adapter);
  return adapter;
}

class CrossVersionAdapter implements CancellableView<Adapted> {
  readonly context: Adapted;
  #children: OldReleaseChildren | null = null;

  constructor(context: Adapted) {
    this.context = context;
  }

  get cause(): unknown {
    return this.context.endCause;
  }

  done(): RecvChan<never> {
    return this.context.done();
  }

  err(): Error | undefined {
    return this.context.err();
  }

  get children(): OldReleaseChildren | null {
    return this.#children;
  }

  /** Set once, for the first child that a copy from before 0.3 makes. */
  set children(children: OldReleaseChildren) {
    this.#children = children;
    const cancelAll = (): void => {
      for (const child of children.list()) child.cancel(this.err(), this.cause);
    };
    // Adding the listener now would keep the context alive. Calling `cancelAll` from `atEnd` would run user code, which
    // is forbidden there. So the `atEnd` callback adds the listener, just before the signal fires.
    this.context.atEnd(() => this.context[ownCancelSignal].addEventListener("abort", cancelAll));
  }

  /** The reference through which a child holds and releases its parent. */
  get ref(): this {
    return this;
  }

  /** Returns false, which tells the child that the contexts above are taken care of. */
  hold(): false {
    this.context.holdAlive();
    return false;
  }

  release(): false {
    this.context.releaseHold();
    return false;
  }
}
