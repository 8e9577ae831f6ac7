/**
 * Counts the stores that the program enters with an AsyncLocalStorage.
 *
 * A generator must keep such a store over its waits. Capturing its async context at every wait would make a round trip of
 * generators half as slow again, and no API tells whether a context has changed. So we wrap `enterWith`, which `withScope`
 * calls too, and a generator captures its context only after a step that has changed the count.
 *
 * Invariant: where entering cannot be counted, the count is NaN, which differs from itself.
 */

import { isolate } from "./async-context.ts";
import { asyncHooks, attempt, isBunOrDeno, node } from "./host.ts";

interface Counter {
  count: number;
}

/** All copies of the package share one wrapper, since Jest loads a copy for each test file. */
const COUNTER = Symbol.for("goroutine-kit/entered-stores");

export const enteredStores: { counter: Counter; isSetUp: boolean } = {
  counter: { count: Number.NaN },
  isSetUp: false,
};

/** Begins to count, if the platform allows that. A program without generators is left alone. */
export function countEnteredStores(): void {
  enteredStores.isSetUp = true;
  if (node === undefined || isBunOrDeno) return;
  attempt(() => {
    const { AsyncLocalStorage } = asyncHooks as NonNullable<typeof asyncHooks>;
    const counter = counterOf(AsyncLocalStorage.prototype);
    const [before, trial] = [counter.count, new AsyncLocalStorage()];
    isolate(() => trial.withScope(true));
    trial.disable();
    if (counter.count !== before) enteredStores.counter = counter;
  });
}

function counterOf(prototype: { enterWith(store: unknown): void; [COUNTER]?: Counter }): Counter {
  if (prototype[COUNTER] !== undefined) return prototype[COUNTER];
  const counter = { count: 0 };
  const original = Reflect.get(prototype, "enterWith");
  prototype.enterWith = function enterWith(store) {
    counter.count = (counter.count + 1) | 0;
    original.call(this, store);
  };
  Object.defineProperty(prototype, COUNTER, { value: counter });
  return counter;
}
