/**
 * `map`: calls a function for each value of a source, a limited number at a time, and streams the results.
 *
 * Invariants:
 * - At most `limit` calls are in progress. Each worker is a goroutine that makes one call at a time; another worker
 *   is started when all are busy.
 * - One worker reads the source at a time, so calls are numbered in the order of the source.
 * - In order, at most `2 * limit` values are between the source and the receiver, or any number if all results are
 *   awaited at once.
 * - The first error ends the context of all calls. The stream fails with it once they have ended.
 */

import type { Context } from "../context/index.ts";
import { NotAFunctionError } from "../csp/errors.ts";
import type { Cancel } from "../runtime/cancel.ts";
import type { Parked } from "../runtime/operation.ts";
import { WaitQueue } from "../runtime/waiter.ts";
import { stepsOf } from "../sync/call.ts";
import { withContext } from "../sync/errgroup.ts";
import { Mutex } from "../sync/mutex.ts";
import { lock, wait } from "../sync/operations.ts";
import { ConcurrencyError } from "./errors.ts";
import { InOrder } from "./in-order.ts";
import { readerOf, type Source } from "./source.ts";
import { counted, Stream } from "./stream.ts";

/**
 * The function that `map` calls: async, a generator function or a plain one. `ctx` ends when another call has failed
 * or the results are no longer wanted: pass it to everything that waits, `fetch(url, ctx)` included.
 */
export type Mapper<T, R> = (
  value: T,
  ctx: Context,
) => PromiseLike<R> | Generator<Parked, R, unknown> | R;

/**
 * Calls `fn` for each value of `source`, at most `limit` at a time, and returns the results in the order of the
 * source. Await them all, or take them one by one:
 *
 * ```ts
 * const pages = await map(urls, fetchPage, { limit: 8 });
 * for await (const page of map(urls, fetchPage, { limit: 8 })) show(page);
 * ```
 *
 * If they are taken one by one, `fn` is called at most `2 * limit` values ahead of the receiver. The first error
 * cancels the other calls and, once they have ended, is thrown to the receiver.
 *
 * @param limit a whole number from 1, or Infinity.
 * @param cancel ends the stream: the calls are cancelled, and the results fail with the signal's reason.
 * @throws {ConcurrencyError} if `limit` is neither a whole number from 1 nor Infinity.
 * @throws {SourceError} if `source` is neither a channel nor iterable.
 * @throws {NotAFunctionError} if `fn` is not a function.
 */
export function map<T, R>(
  source: Source<T>,
  fn: Mapper<T, R>,
  { limit }: { readonly limit: number },
  cancel?: Cancel,
): Stream<R> {
  return start("map", source, fn, limit, cancel);
}

/**
 * As `map`, but returns each result as soon as it is ready, in any order. A result that has not been taken counts
 * towards `limit`.
 */
export function mapUnordered<T, R>(
  source: Source<T>,
  fn: Mapper<T, R>,
  { limit }: { readonly limit: number },
  cancel?: Cancel,
): Stream<R> {
  return start("mapUnordered", source, fn, limit, cancel);
}

function start<T, R>(
  word: "map" | "mapUnordered",
  source: Source<T>,
  fn: Mapper<T, R>,
  limit: number,
  cancel: Cancel | undefined,
): Stream<R> {
  if (typeof fn !== "function") throw new NotAFunctionError(word, fn);
  if (!(limit >= 1 && (Number.isSafeInteger(limit) || limit === Number.POSITIVE_INFINITY))) {
    throw new ConcurrencyError(word, limit);
  }
  const reader = readerOf(word, source);
  return new Stream<R>(function* mapping(out, parent) {
    const [group, ctx] = withContext(parent);
    const reading = new Mutex();
    const ordered = word === "map";
    const results = ordered && out.all === null ? new InOrder<R>(out, 2 * limit, ctx) : null;
    if (results !== null) group.tryGo(() => results.send());
    let [workers, idle, count] = [0, 0, 0];
    const startWorker = () => {
      workers++;
      idle++;
      group.tryGo(work);
    };
    function* work() {
      for (;;) {
        if (results?.tryReserve() === false) yield* results.reserve;
        if (!reading.tryLock()) yield* lock(reading, ctx);
        const next = reader.tryNext(ctx) ?? (yield* reader.next(ctx));
        if (!next.ok) break;
        const number = count++;
        const entry = results?.add();
        reading.unlock();
        if (--idle === 0 && workers < limit) startWorker();
        const returned = fn(next.value, ctx);
        const steps = stepsOf(returned, called);
        const result = (steps === null ? returned : yield* steps) as R;
        if (entry !== undefined) results?.settle(entry, result);
        else if (out.all === null) yield* out.emit(result);
        else if (ordered) out.all[number] = result;
        else out.all.push(result);
        idle++;
        if (steps === null) yield* counted;
      }
      reading.unlock();
      results?.end();
    }
    startWorker();
    try {
      yield* wait(group);
    } finally {
      yield* reader.close();
    }
  }, cancel);
}

// Goroutines wait here for the promises of their calls.
const called = new WaitQueue("map", { describe: () => "" });
