/**
 * The form in which a context that can be cancelled presents itself to other copies of the package, of any version.
 *
 * Copies before 0.3 use the members `ref`, `children`, `hold` and `release` of a parent. A context must not have them
 * itself, since Node would read some as options.
 *
 * Invariant: a child of such a copy keeps its parent alive no longer than a child of this one would.
 */

import { type CancelSignal, ownCancelSignal } from "../../../runtime/cancellation/cancel.ts";
import type { RecvChan } from "../../chan-types.ts";

/** The members that all versions have. */
export interface CancellableView<Own> {
  /** Missing before 0.3, whose contexts present themselves. */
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

/** Returns the one face of `context`. */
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
    // A listener would keep the context alive, and a step must not run user code. So the step adds the listener, just
    // before the signal fires.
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
