// Runs goroutines of the test cases on worker threads. A worker imports this module, and with it all cases in the
// same order, so that an index identifies the same goroutine function on every thread.

import { parallel } from "../../src/csp/parallel/index.ts";
import { go } from "../../src/index.ts";
import type { KindOfGoroutine } from "../runtime/kinds.ts";
import "./cases.ts";
import { type AnyBoth, goAs, pairAt, pairIndex, type T, versionOf } from "./kinds.ts";
import { usePrimitives } from "./primitives.ts";
import { sharedPrimitives } from "./shared-primitives.ts";

usePrimitives(sharedPrimitives);

/** Replaces the case's T among the arguments, because each thread has its own. */
const T_PLACEHOLDER = "the case's T";

const runOnWorker = parallel(
  import.meta.url,
  async function runOnWorker(
    index: number,
    kind: KindOfGoroutine,
    short: boolean,
    args: unknown[],
  ) {
    const t: T = { go: goAs(() => kind), short };
    const ownArgs = args.map((arg) => (arg === T_PLACEHOLDER ? t : arg));
    await new Promise<unknown>((resolve, reject) => {
      const running = versionOf(pairAt(index), kind)(...ownArgs);
      if ("then" in running) return void running.then(resolve, reject);
      go(function* () {
        try {
          resolve(yield* running);
        } catch (error) {
          reject(error);
        }
      });
    });
  },
);

/**
 * Starts a goroutine on a worker and passes its error to `fail`. If the function was created by a running case, which
 * workers do not know, the goroutine starts on this thread.
 */
export function goOnWorker(
  pair: AnyBoth,
  kind: KindOfGoroutine,
  t: T,
  args: unknown[],
  fail: (error: unknown) => void,
): void {
  const index = pairIndex(pair);
  if (index < 0) {
    goAs(() => kind)(pair, ...args);
    return;
  }
  const sentArgs = args.map((arg) => (arg === t ? T_PLACEHOLDER : arg));
  runOnWorker(index, kind, t.short, sentArgs).catch(fail);
}
