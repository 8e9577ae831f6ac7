// Waiting for the values and errors of channels and promises.

import type { RecvChan } from "../../../src/index.ts";

/** Lets promise jobs, streams and goroutines run until none can continue. */
export const settle = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

/** Returns the reason of a promise that rejects, or undefined. */
export const errorOf = (promise: Promise<unknown>): Promise<unknown> =>
  promise.then(
    () => undefined,
    (error: unknown) => error,
  );

/** Receives all values until the channel is closed. */
export async function drain<T>(ch: RecvChan<T>): Promise<T[]> {
  const all: T[] = [];
  for await (const value of ch) all.push(value);
  return all;
}
