/**
 * The form in which a context that can be cancelled presents itself to other copies of the package, of any version.
 *
 * Copies before 0.3 use the members `ref`, `children`, `hold` and `release` of a parent. A context must not have them
 * itself, since Node would read some as options.
 */

import type { RecvChan } from "../csp/directions.ts";
import { type CancelSignal, ownCancelSignal } from "../runtime/cancel.ts";

/** The members that all versions have. */
export interface Innermost<Own> {
  /** Missing before 0.3, whose contexts present themselves. */
  readonly context?: Own;
  readonly cause: unknown;
  done(): RecvChan<never>;
}

interface Faced {
  readonly endCause: unknown;
  readonly [ownCancelSignal]: CancelSignal;
  done(): RecvChan<never>;
  err(): Error | undefined;
}

interface EarlierChildren {
  list(): { cancel(err: Error | undefined, cause: unknown): void }[];
}

const faces = new WeakMap<Faced, Face>();

/** Returns the one face of `context`. */
export function faceOf(context: Faced): Innermost<Faced> {
  const face = faces.get(context) ?? new Face(context);
  faces.set(context, face);
  return face;
}

class Face implements Innermost<Faced> {
  readonly context: Faced;
  readonly ref: null = null;
  #children: EarlierChildren | null = null;

  constructor(context: Faced) {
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

  get children(): EarlierChildren | null {
    return this.#children;
  }

  /** Set once, for the first child of an earlier version. The listener keeps the context alive until it ends. */
  set children(children: EarlierChildren) {
    this.#children = children;
    this.context[ownCancelSignal].addEventListener("abort", () => {
      for (const child of children.list()) child.cancel(this.err(), this.cause);
    });
  }

  hold(): void {
    // The listener holds the context already.
  }

  release(): void {
    // See `hold`.
  }
}
