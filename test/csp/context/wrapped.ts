// Custom implementations of Context, as a user may write them.

import { type Context, chan, go, type RecvChan } from "../../../src/index.ts";

/** Forwards every member to another context. Go's otherContext. */
export class Wrapped implements Context {
  readonly inner: Context;

  constructor(inner: Context) {
    this.inner = inner;
  }

  deadline(): number | undefined {
    return this.inner.deadline();
  }

  done(): RecvChan<never> {
    return this.inner.done();
  }

  err(): Error | undefined {
    return this.inner.err();
  }

  value(key: unknown): unknown {
    return this.inner.value(key);
  }

  get signal(): AbortSignal {
    return this.inner.signal;
  }
}

/** Ends with another context, but has none of its values, so that the library cannot find that context. */
export class Unrelated extends Wrapped {
  override value(): undefined {
    return undefined;
  }
}

/** Has its own done channel, which must be watched in place of the wrapped one's. Go's myDoneCtx. */
export class OwnDone extends Wrapped {
  readonly #done = chan<never>();
  #err: Error | undefined;

  override done(): RecvChan<never> {
    return this.#done;
  }

  override err(): Error | undefined {
    return this.#err;
  }

  end(error: Error): void {
    this.#err = error;
    this.#done.close();
  }
}

/** Has its own afterFunc method. Go's afterFuncContext. */
export class WithAfterFunc extends Wrapped {
  readonly functions = new Set<() => void>();
  // Never closed, so that a test hangs if the library watches it instead of calling afterFunc.
  readonly #done = chan<never>();
  #err: Error | undefined;

  override done(): RecvChan<never> {
    return this.#done;
  }

  override err(): Error | undefined {
    return this.#err;
  }

  afterFunc(f: () => void): () => boolean {
    this.functions.add(f);
    return () => this.functions.delete(f);
  }

  end(error: Error): void {
    this.#err = error;
    for (const f of this.functions) go(f);
    this.functions.clear();
  }
}
