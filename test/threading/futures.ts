// A future in each state, as in CPython's test_concurrent_futures, and the results of iterations.

import { Future } from "../../src/threading/index.ts";

export function pending(): Future<number> {
  return new Future<number>();
}

export function running(): Future<number> {
  const future = new Future<number>();
  future.setRunningOrNotifyCancel();
  return future;
}

export function cancelled(): Future<number> {
  const future = new Future<number>();
  future.cancel();
  return future;
}

export function notified(): Future<number> {
  const future = cancelled();
  future.setRunningOrNotifyCancel();
  return future;
}

/** Its error is given up, so it is not reported. */
export function failed(): Future<number> {
  const future = new Future<number>();
  future.setException(new RangeError("failed"));
  future.cancel();
  return future;
}

export function successful(): Future<number> {
  const future = new Future<number>();
  future.setResult(42);
  return future;
}

/** Returns all values of an iteration, for instance of `map` or `asCompleted`. */
export async function resultsOf<T>(iterable: AsyncIterable<T>): Promise<T[]> {
  const results: T[] = [];
  for await (const result of iterable) results.push(result);
  return results;
}
