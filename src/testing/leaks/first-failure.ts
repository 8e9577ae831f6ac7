/**
 * Makes test runners show the failure that came before a leak.
 *
 * A failed assertion often strands a goroutine. With `await using`, the check then throws too, and
 * the language joins both errors in a SuppressedError, which has no message of its own. A disposer
 * can neither see that the block has failed, nor get hold of the joined error. So this file waits
 * for the runner to receive it, and gives it the assertion's text.
 *
 * Invariants:
 * - Nothing is installed until a disposal has failed.
 * - Only an error that has a LeakError as its `error` is changed, and it keeps its `error` and `suppressed`.
 */

import { isSuppressedError } from "../../runtime/errors/cancel-errors.ts";
import { fullStackOf, messageOf } from "../../runtime/errors/error-text.ts";
import { attempt } from "../../runtime/platform/host.ts";
import { LeakError } from "../errors/errors.ts";
import { onNodeTestError } from "../platform/host.ts";

let isInstalled = false;

/** Call this before a disposal throws a LeakError. */
export function showEarlierFailureFirst(): void {
  if (isInstalled || typeof SuppressedError !== "function") return;
  isInstalled = true;
  onNodeTestError(reword);
  // Vitest has no such event, but this is the first property that it reads of an error.
  Reflect.defineProperty(SuppressedError.prototype, "showDiff", {
    configurable: true,
    get(this: object) {
      reword(this);
      return undefined;
    },
    set(this: object, value: unknown) {
      Object.defineProperty(this, "showDiff", { value, writable: true, configurable: true });
    },
  });
}

const reworded = new WeakSet<object>();

function reword(joined: unknown): void {
  const later: unknown[] = [];
  let first = joined;
  // Other disposals may have failed too.
  for (; isSuppressedError(first) && !later.includes(first.error); first = first.suppressed)
    later.unshift(first.error);
  if (!later.some((error) => error instanceof LeakError) || reworded.has(joined as object)) return;
  reworded.add(joined as object);
  const { message = messageOf(first), actual, expected } = Object(first);
  const then = later.map((error) => `\n\nThen, perhaps as a result: ${messageOf(error)}`).join("");
  const texts = { message: message + then, stack: fullStackOf(first) };
  attempt(() =>
    Object.assign(joined as object, texts, expected !== actual && { actual, expected }),
  );
}
