// The kinds in which each test of time and context runs (test/runtime/kinds.ts): async functions and generators, in
// virtual time, with several seeds.

import { chan } from "../../../src/index.ts";
import { DeadlockError, type SimulateOptions, TimeLimitError } from "../../../src/testing/index.ts";
import {
  type Body,
  functionOf,
  inVirtualTime,
  type KindOfGoroutine,
  type Operations,
  SEEDS,
} from "../../runtime/kinds.ts";

export { inVirtualTime, type Operations };

/** A kind of goroutine, for `it.each(kinds)("... ($name)", ({ run }) => run(function* (w) { ... }))`. */
export interface Kind {
  readonly name: string;
  /** Runs `body` once for each seed. Rejects with its error, or with that of another goroutine. */
  run(body: Body, options?: SimulateOptions): Promise<void>;
  /** Runs `body` and returns whether a timer is still pending afterwards. */
  leavesTimer(body: Body): Promise<boolean>;
}

function kind(name: string, of: KindOfGoroutine): Kind {
  const fn = (body: Body) => functionOf(body, () => of);
  return {
    name,
    async run(body, options) {
      for (const seed of SEEDS) await inVirtualTime(seed, fn(body), options);
    },
    async leavesTimer(body) {
      const main = fn(function* (w) {
        yield* body(w);
        yield* w.recv(chan());
      });
      const end = await inVirtualTime(1, main, { maxTimeMs: 100 }).catch((error: unknown) => error);
      if (end instanceof TimeLimitError) return true;
      if (end instanceof DeadlockError) return false;
      throw end;
    },
  };
}

export const kinds: readonly Kind[] = [kind("async", "async"), kind("generators", "generator")];
