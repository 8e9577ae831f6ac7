/**
 * js-csp 1.0: `yield put(ch, v)` and `yield take(ch)` in generators, `alts` for select. Goroutines resume by
 * setImmediate, so each yield takes one iteration of the event loop.
 */

import csp, { type AltResult, type Channel, type Instruction } from "js-csp";
import { allStarted, cannot } from "../../../harness/program.ts";
import type { ProgramSet, Search } from "../program-set.ts";

export type Goroutine<Result> = Generator<Instruction, Result, never>;

/** At most this many goroutines can wait on a channel, so more are spread over several. */
const MAX_QUEUE_SIZE = 1024;

/** Runs the main goroutine of a program to its end. */
export function run(start: () => Goroutine<number>): Promise<number> {
  return new Promise((resolve) => {
    csp.go(function* (): Goroutine<void> {
      resolve(yield* start());
    });
  });
}

function oneSenderEach(channels: readonly Channel<number>[], size: number): void {
  for (const [first, channel] of channels.entries()) {
    csp.go(function* (): Goroutine<void> {
      for (let i = first; i < size; i += channels.length) yield csp.put(channel, i);
    });
  }
}

function oneSenderInTurn(channels: readonly Channel<number>[], size: number): void {
  csp.go(function* (): Goroutine<void> {
    for (let i = 0; i < size;) {
      for (const channel of channels) yield csp.put(channel, i++);
    }
  });
}

function spawn(size: number): Promise<number> {
  return run(function* () {
    let sum = 0;
    const ends: Channel<unknown>[] = [];
    for (let i = 0; i < size; i++) {
      ends.push(
        // oxlint-disable-next-line require-yield -- js-csp starts nothing but generators.
        csp.go(function* (): Goroutine<void> {
          sum += i;
        }),
      );
    }
    for (const end of ends) yield csp.take(end);
    return sum;
  });
}

function* count(out: Channel<number>, search: Search): Goroutine<void> {
  for (let n = 2; !search.ended; n++) yield csp.put(out, n);
}

function* filter(
  numbers: Channel<number>,
  out: Channel<number>,
  prime: number,
  search: Search,
): Goroutine<void> {
  while (!search.ended) {
    const n: number = yield csp.take(numbers);
    if (n % prime !== 0) yield csp.put(out, n);
  }
}

export const programSet: ProgramSet = {
  pingPong: (size) =>
    run(function* () {
      const ping = csp.chan<number>();
      const pong = csp.chan<number>();
      csp.go(function* (): Goroutine<void> {
        for (let i = 0; i < size; i++) {
          const value: number = yield csp.take(ping);
          yield csp.put(pong, value + 1);
        }
      });
      let sum = 0;
      for (let i = 0; i < size; i++) {
        yield csp.put(ping, i);
        const value: number = yield csp.take(pong);
        sum += value;
      }
      return sum;
    }),

  stream: (size, capacity) =>
    run(function* () {
      const numbers = csp.chan<number>(capacity);
      csp.go(function* (): Goroutine<void> {
        for (let i = 0; i < size; i++) yield csp.put(numbers, i);
      });
      let sum = 0;
      for (let i = 0; i < size; i++) {
        const value: number = yield csp.take(numbers);
        sum += value;
      }
      return sum;
    }),

  selecting: (size, width, senders) =>
    run(function* () {
      const channels = Array.from({ length: width }, () => csp.chan<number>());
      (senders === "each" ? oneSenderEach : oneSenderInTurn)(channels, size);
      let sum = 0;
      for (let i = 0; i < size; i++) {
        const result: AltResult<number> = yield csp.alts(channels);
        sum += result.value;
      }
      return sum;
    }),
  spawn,

  sieve: (size) =>
    run(function* () {
      const search: Search = { ended: false };
      let numbers = csp.chan<number>();
      csp.go(count, [numbers, search]);
      let sum = 0;
      for (let i = 0; i < size; i++) {
        const prime: number = yield csp.take(numbers);
        sum += prime;
        const passed = csp.chan<number>();
        csp.go(filter, [numbers, passed, prime, search]);
        numbers = passed;
      }
      search.ended = true;
      return sum;
    }),
  mutexUncontended: cannot("js-csp has no mutex"),
  mutexContended: cannot("js-csp has no mutex"),

  park: async (size) => {
    const channels: Channel<number>[] = [];
    let started = 0;
    let sum = 0;
    let woken = 0;
    let channel = csp.chan<number>();
    for (let i = 0; i < size; i++) {
      if (i % MAX_QUEUE_SIZE === 0) channel = csp.chan();
      channels.push(channel);
      csp.go(
        function* (parkedOn: Channel<number>): Goroutine<void> {
          started++;
          const value: number = yield csp.take(parkedOn);
          sum += value;
          woken++;
        },
        [channel],
      );
    }
    await allStarted(() => started, size);
    return async () => {
      csp.go(function* (): Goroutine<void> {
        for (const [i, parkedOn] of channels.entries()) yield csp.put(parkedOn, i);
      });
      await allStarted(() => woken, size);
      return sum;
    };
  },

  pingPongUntil: (stop) =>
    run(function* () {
      const ping = csp.chan<number>();
      const pong = csp.chan<number>();
      csp.go(function* (): Goroutine<void> {
        for (;;) {
          const value: number = yield csp.take(ping);
          yield csp.put(pong, value + 1);
        }
      });
      let wrong = 0;
      for (let i = 0; !stop(); i++) {
        yield csp.put(ping, i);
        const value: number = yield csp.take(pong);
        if (value !== i + 1) wrong++;
      }
      return wrong;
    }),
};
