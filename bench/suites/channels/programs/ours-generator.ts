/** goroutine-kit's generator goroutines: `yield* send(ch, v)`, `yield* recv(ch)`. */

import { type Cancel, type Chan, chan, go, Mutex, type Parked, WaitGroup } from "goroutine-kit";
import { Gosched, lock, recv, select, send, wait } from "goroutine-kit/gen";
import { allStarted } from "../../../harness/program.ts";
import { withContext } from "../context.ts";
import { mixedUse } from "../mixed-use.ts";
import { open } from "../open.ts";
import type { ProgramSet, Search } from "../program-set.ts";
import { CASES, type Channels } from "../select-cases.ts";
import { CONTENDERS } from "../workload.ts";

export type Goroutine<Result> = Generator<Parked, Result, unknown>;

/**
 * Runs the main goroutine of a program until it calls `done`. The program does not return its answer, because that
 * would need a wrapping generator, whose `yield*` would add to the cost of every wait.
 */
export function run(program: (done: (answer: number) => void) => Goroutine<void>): Promise<number> {
  return new Promise((resolve) => {
    go(program, resolve);
  });
}

function pingPongUnder(cancel: Cancel, size: number): Promise<number> {
  return run(function* (done) {
    const ping = chan<number>();
    const pong = chan<number>();
    go(function* () {
      for (let i = 0; i < size; i++) yield* send(pong, open(yield* recv(ping, cancel)) + 1, cancel);
    });
    let sum = 0;
    for (let i = 0; i < size; i++) {
      yield* send(ping, i, cancel);
      sum += open(yield* recv(pong, cancel));
    }
    done(sum);
  });
}

function oneSenderEach(channels: Channels, size: number): void {
  for (const [first, channel] of channels.entries()) {
    go(function* () {
      for (let i = first; i < size; i += channels.length) yield* send(channel, i);
    });
  }
}

function oneSenderInTurn(channels: Channels, size: number): void {
  go(function* () {
    for (let i = 0; i < size;) {
      for (const channel of channels) yield* send(channel, i++);
    }
  });
}

/** The server builds its cases in every iteration. The buffers always have room, so `trySend` cannot fail. */
const forSelect = (size: number, width: 2 | 15): Promise<number> =>
  run(function* (done) {
    const channels = Array.from({ length: width }, () => chan<number>(1));
    const requests = channels[width >> 1] as Chan<number>;
    const casesOf = CASES[width];
    const replies = chan<number>(1);
    go(function* () {
      for (let i = 0; i < size; i++) {
        const { value } = yield* select(casesOf(channels));
        replies.trySend(open(value));
      }
    });
    let sum = 0;
    for (let i = 0; i < size; i++) {
      requests.trySend(i);
      sum += open(yield* recv(replies));
    }
    done(sum);
  });

/** Starts goroutines, and waits for them after each `group`. */
const spawn = (size: number, group: number = size): Promise<number> =>
  run(function* (done) {
    const all = new WaitGroup();
    let sum = 0;
    // oxlint-disable-next-line require-yield -- a generator goroutine is what is measured.
    function* add(i: number): Goroutine<void> {
      sum += i;
      all.done();
    }
    for (let first = 0; first < size; first += group) {
      for (let i = first; i < first + group; i++) {
        all.add(1);
        go(add, i);
      }
      yield* wait(all);
    }
    done(sum);
  });

function* count(out: Chan<number>, search: Search): Goroutine<void> {
  for (let n = 2; !search.ended; n++) yield* send(out, n);
}

function* filter(
  numbers: Chan<number>,
  out: Chan<number>,
  prime: number,
  search: Search,
): Goroutine<void> {
  while (!search.ended) {
    const n = open(yield* recv(numbers));
    if (n % prime !== 0) yield* send(out, n);
  }
}

export const programSet: ProgramSet = {
  pingPong: (size) =>
    run(function* (done) {
      const ping = chan<number>();
      const pong = chan<number>();
      go(function* () {
        for (let i = 0; i < size; i++) yield* send(pong, open(yield* recv(ping)) + 1);
      });
      let sum = 0;
      for (let i = 0; i < size; i++) {
        yield* send(ping, i);
        sum += open(yield* recv(pong));
      }
      done(sum);
    }),

  stream: (size, capacity) =>
    run(function* (done) {
      const numbers = chan<number>(capacity);
      go(function* () {
        for (let i = 0; i < size; i++) yield* send(numbers, i);
      });
      let sum = 0;
      for (let i = 0; i < size; i++) sum += open(yield* recv(numbers));
      done(sum);
    }),

  selecting: (size, width, senders) =>
    run(function* (done) {
      const channels = Array.from({ length: width }, () => chan<number>());
      (senders === "each" ? oneSenderEach : oneSenderInTurn)(channels, size);
      const cases = CASES[width](channels);
      let sum = 0;
      for (let i = 0; i < size; i++) {
        const { value } = yield* select(cases);
        sum += open(value);
      }
      done(sum);
    }),
  spawn,

  sieve: (size) =>
    run(function* (done) {
      const search: Search = { ended: false };
      let numbers = chan<number>();
      go(count, numbers, search);
      let sum = 0;
      for (let i = 0; i < size; i++) {
        const prime = open(yield* recv(numbers));
        sum += prime;
        const passed = chan<number>();
        go(filter, numbers, passed, prime, search);
        numbers = passed;
      }
      search.ended = true;
      done(sum);
    }),

  mutexUncontended: (size) =>
    run(function* (done) {
      const mutex = new Mutex();
      let counter = 0;
      for (let i = 0; i < size; i++) {
        yield* lock(mutex);
        counter++;
        mutex.unlock();
      }
      done(counter);
    }),

  mutexContended: (size) =>
    run(function* (done) {
      const all = new WaitGroup();
      const mutex = new Mutex();
      let counter = 0;
      for (let c = 0; c < CONTENDERS; c++) {
        all.add(1);
        go(function* () {
          for (let i = 0; i < size / CONTENDERS; i++) {
            yield* lock(mutex);
            const read = counter;
            yield* Gosched();
            counter = read + 1;
            mutex.unlock();
          }
          all.done();
        });
      }
      yield* wait(all);
      done(counter);
    }),

  park: async (size) => {
    const numbers = chan<number>();
    let started = 0;
    let woken = 0;
    let sum = 0;
    function* receive(): Goroutine<void> {
      started++;
      const received = open(yield* recv(numbers));
      sum += received;
      woken++;
    }
    for (let i = 0; i < size; i++) go(receive);
    await allStarted(() => started, size);
    return async () => {
      go(function* () {
        for (let i = 0; i < size; i++) yield* send(numbers, i);
      });
      await allStarted(() => woken, size);
      return sum;
    };
  },

  pingPongUntil: (stop) =>
    run(function* (done) {
      const ping = chan<number>();
      const pong = chan<number>();
      go(function* () {
        for (let n = yield* recv(ping); n !== undefined; n = yield* recv(ping)) {
          yield* send(pong, n + 1);
        }
      });
      let wrong = 0;
      for (let i = 0; !stop(); i++) {
        yield* send(ping, i);
        if (open(yield* recv(pong)) !== i + 1) wrong++;
      }
      ping.close();
      done(wrong);
    }),
  pingPongWithContext: (size) => withContext((ctx) => pingPongUnder(ctx, size)),
  pingPongWithSignal: (size) => pingPongUnder(new AbortController().signal, size),

  request: (size) =>
    run(function* (done) {
      const requests = chan<{ n: number; reply: Chan<number> }>();
      go(function* () {
        for (let next = yield* recv(requests); next !== undefined; next = yield* recv(requests))
          yield* send(next.reply, next.n + 1);
      });
      let sum = 0;
      for (let n = 0; n < size; n++) {
        const reply = chan<number>(1);
        yield* send(requests, { n, reply });
        sum += open(yield* recv(reply));
      }
      requests.close();
      done(sum);
    }),
  forSelect: (size, width) => mixedUse().then(() => forSelect(size, width)),
  spawnInGroups: spawn,
};
