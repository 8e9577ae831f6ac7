// The ways to receive all values of a stream. The stream tests run with each of them.

import type { Stream } from "../../../src/csp/pipeline/index.ts";
import * as gen from "../../../src/gen.ts";
import { chan, go, recv, select } from "../../../src/index.ts";

export interface Consumer {
  readonly name: string;
  /** Receives all values of a stream, in order. Rejects with its error. */
  all<T>(stream: Stream<T>): Promise<T[]>;
}

/** Runs a generator goroutine and returns its result. */
export async function inGenerator<T>(body: () => Generator<gen.Parked, T, unknown>): Promise<T> {
  const outcome = chan<{ value: T } | { error: unknown }>(1);
  go(function* () {
    try {
      outcome.trySend({ value: yield* body() });
    } catch (error) {
      outcome.trySend({ error });
    }
  });
  const ended = (await outcome.recv()) as { value: T } | { error: unknown };
  if ("error" in ended) throw ended.error;
  return ended.value;
}

export const consumers: readonly Consumer[] = [
  { name: "awaited as a whole", all: async (stream) => await stream },
  {
    name: "in a for await loop",
    all: async (stream) => {
      const values = [];
      for await (const value of stream) values.push(value);
      return values;
    },
  },
  {
    name: "received by select",
    all: async (stream) => {
      const values = [];
      for (;;) {
        const event = await select({ value: recv(stream), never: null });
        if (!event.ok) return values;
        values.push(event.value);
      }
    },
  },
  {
    name: "received by a generator goroutine",
    all: <T>(stream: Stream<T>) =>
      inGenerator(function* () {
        const values: T[] = [];
        for (let v = yield* gen.recvOk(stream); v.ok; v = yield* gen.recvOk(stream)) {
          values.push(v.value);
        }
        return values;
      }),
  },
  {
    name: "awaited by a generator goroutine",
    all: <T>(stream: Stream<T>) =>
      inGenerator(function* () {
        return yield* gen.awaiting(stream);
      }),
  },
];
