/**
 * Python's `concurrent.futures.wait` and `as_completed`.
 *
 * Invariants:
 * - A future is observed only during the wait, or from the start of the loop until it is returned, the time runs out, or the
 *   loop ends.
 * - The loop returns each future once: completed ones first, then the others as they complete.
 */

import { now } from "../../runtime/clock.ts";
import { warnOfUnknown } from "../../runtime/options.ts";
import { Empty, TimeoutError, ValueError } from "../errors.ts";
import { Event } from "../event.ts";
import { SimpleQueue } from "../queue/simple-queue.ts";
import { isEndless } from "../timeout.ts";
import {
  type Future,
  hasFailed,
  isCompleted,
  type Observer,
  observe,
  unobserve,
} from "./future.ts";

/** `wait` returns when any future has completed. */
export const FIRST_COMPLETED = "FIRST_COMPLETED";
/** `wait` returns when any call has thrown, or all futures have completed. */
export const FIRST_EXCEPTION = "FIRST_EXCEPTION";
/** `wait` returns when all futures have completed. */
export const ALL_COMPLETED = "ALL_COMPLETED";

/** The condition on which `wait` returns. */
export type ReturnWhen = typeof FIRST_COMPLETED | typeof FIRST_EXCEPTION | typeof ALL_COMPLETED;

/** The options of `wait`. */
export interface WaitOptions {
  /** The time limit, in milliseconds; none by default. */
  readonly timeoutMs?: number | undefined;
  /** ALL_COMPLETED by default. */
  readonly returnWhen?: ReturnWhen | undefined;
}

/** The result of `wait`. Each future is in exactly one of the two sets. */
export interface DoneAndNotDone<F> {
  /** The completed futures: finished, or cancelled if their executor has noticed. */
  readonly done: Set<F>;
  /** All other futures. */
  readonly notDone: Set<F>;
}

/**
 * Waits for futures, which may come from different executors. It throws neither the errors of their calls nor
 * an error when the time runs out: futures that have not completed by then are in `notDone`.
 *
 * @throws {ValueError} (as a rejection) if `returnWhen` is none of the three constants.
 */
export async function wait<F extends Future<unknown>>(
  futures: Iterable<F>,
  options: WaitOptions = {},
): Promise<DoneAndNotDone<F>> {
  warnOfUnknown("wait", options, ["timeoutMs", "returnWhen"]);
  const { timeoutMs, returnWhen = ALL_COMPLETED } = options;
  if (!Object.hasOwn(ENOUGH, returnWhen)) {
    throw new ValueError(`Invalid return condition: ${returnWhen}`);
  }
  const enough = ENOUGH[returnWhen];
  const all = new Set(futures);
  const pending = [...all].filter((future) => !isCompleted(future));
  const failed = [...all].some((future) => isCompleted(future) && hasFailed(future));
  const progress = { total: all.size, pending: pending.length, failed };
  if (!enough(progress)) await untilEnough(pending, progress, enough, timeoutMs);
  const done = new Set([...all].filter(isCompleted));
  return { done, notDone: new Set([...all].filter((future) => !done.has(future))) };
}

/** The progress of a set of futures. */
interface Progress {
  readonly total: number;
  pending: number;
  failed: boolean;
}

type Enough = (progress: Progress) => boolean;

const ENOUGH: Readonly<Record<ReturnWhen, Enough>> = {
  FIRST_COMPLETED: ({ total, pending }) => pending < total || pending === 0,
  FIRST_EXCEPTION: ({ pending, failed }) => failed || pending === 0,
  ALL_COMPLETED: ({ pending }) => pending === 0,
};

async function untilEnough(
  pending: readonly Future<unknown>[],
  progress: Progress,
  enough: Enough,
  timeoutMs: number | undefined,
): Promise<void> {
  const event = new Event();
  const observer = {
    completed(future: Future<unknown>): void {
      progress.pending--;
      progress.failed ||= hasFailed(future);
      if (enough(progress)) event.set();
    },
  };
  for (const future of pending) observe(future, observer);
  await event.wait(timeoutMs);
  for (const future of pending) unobserve(future, observer);
}

/**
 * Returns futures as they complete: `for await (const future of asCompleted(futures))`.
 *
 * @param futures may come from different executors. Duplicates are ignored.
 * @throws {TimeoutError} from the loop, if not all have completed within `timeoutMs` milliseconds of this
 *   call.
 */
export function asCompleted<F extends Future<unknown>>(
  futures: Iterable<F>,
  { timeoutMs }: { readonly timeoutMs?: number | undefined } = {},
): AsyncIterableIterator<F> {
  return take(new Set(futures), isEndless(timeoutMs) ? undefined : now() + timeoutMs);
}

async function* take<F extends Future<unknown>>(
  left: Set<F>,
  endMs: number | undefined,
): AsyncGenerator<F, undefined> {
  const total = left.size;
  const completed = new SimpleQueue<F>();
  const observer: Observer = { completed: (future) => completed.put(future as F) };
  for (const future of left) {
    if (isCompleted(future)) completed.put(future);
    else observe(future, observer);
  }
  try {
    while (left.size > 0) {
      const leftMs = endMs === undefined || !completed.empty() ? undefined : endMs - now();
      const future = await completed.get(leftMs === undefined ? undefined : Math.max(0, leftMs));
      left.delete(future);
      unobserve(future, observer);
      yield future;
    }
  } catch (error) {
    if (!(error instanceof Empty)) throw error;
    throw new TimeoutError(`${left.size} (of ${total}) futures unfinished`);
  } finally {
    for (const future of left) unobserve(future, observer);
  }
}
