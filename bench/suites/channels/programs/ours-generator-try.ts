/**
 * goroutine-kit's generator goroutines, trying first and yielding only if they must: `if (!ch.trySend(v))
 * yield* send(ch, v)`.
 */

import { type Chan, chan, go, Mutex, trySelect, WaitGroup } from "goroutine-kit";
import { Gosched, lock, recv, select, send, wait } from "goroutine-kit/gen";
import { open } from "../open.ts";
import { lacking, type ProgramSet, type Search } from "../program-set.ts";
import { CASES, type Channels } from "../select-cases.ts";
import { CONTENDERS } from "../workload.ts";
import { type Goroutine, run } from "./ours-generator.ts";

function oneSenderEach(channels: Channels, size: number): void {
  for (const [first, channel] of channels.entries()) {
    go(function* () {
      for (let i = first; i < size; i += channels.length) {
        if (!channel.trySend(i)) yield* send(channel, i);
      }
    });
  }
}

function oneSenderInTurn(channels: Channels, size: number): void {
  go(function* () {
    for (let i = 0; i < size; ) {
      for (const channel of channels) {
        if (!channel.trySend(i)) yield* send(channel, i);
        i++;
      }
    }
  });
}

function* count(out: Chan<number>, search: Search): Goroutine<void> {
  for (let n = 2; !search.ended; n++) {
    if (!out.trySend(n)) yield* send(out, n);
  }
}

function* filter(
  numbers: Chan<number>,
  out: Chan<number>,
  prime: number,
  search: Search,
): Goroutine<void> {
  while (!search.ended) {
    const n = open(numbers.tryRecv() ?? (yield* recv(numbers)));
    if (n % prime !== 0 && !out.trySend(n)) yield* send(out, n);
  }
}

export const programSet: ProgramSet = {
  ...lacking("starting, parking and waking have no try operation"),

  pingPong: (size) =>
    run(function* (done) {
      const ping = chan<number>();
      const pong = chan<number>();
      go(function* () {
        for (let i = 0; i < size; i++) {
          const reply = open(ping.tryRecv() ?? (yield* recv(ping))) + 1;
          if (!pong.trySend(reply)) yield* send(pong, reply);
        }
      });
      let sum = 0;
      for (let i = 0; i < size; i++) {
        if (!ping.trySend(i)) yield* send(ping, i);
        sum += open(pong.tryRecv() ?? (yield* recv(pong)));
      }
      done(sum);
    }),

  stream: (size, capacity) =>
    run(function* (done) {
      const numbers = chan<number>(capacity);
      go(function* () {
        for (let i = 0; i < size; i++) {
          if (!numbers.trySend(i)) yield* send(numbers, i);
        }
      });
      let sum = 0;
      for (let i = 0; i < size; i++) sum += open(numbers.tryRecv() ?? (yield* recv(numbers)));
      done(sum);
    }),

  selecting: (size, width, senders) =>
    run(function* (done) {
      const channels = Array.from({ length: width }, () => chan<number>());
      (senders === "each" ? oneSenderEach : oneSenderInTurn)(channels, size);
      const cases = CASES[width](channels);
      let sum = 0;
      for (let i = 0; i < size; i++) {
        const { value } = trySelect(cases) ?? (yield* select(cases));
        sum += open(value);
      }
      done(sum);
    }),

  sieve: (size) =>
    run(function* (done) {
      const search: Search = { ended: false };
      let numbers = chan<number>();
      go(count, numbers, search);
      let sum = 0;
      for (let i = 0; i < size; i++) {
        const prime = open(numbers.tryRecv() ?? (yield* recv(numbers)));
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
        if (!mutex.tryLock()) yield* lock(mutex);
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
            if (!mutex.tryLock()) yield* lock(mutex);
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

  pingPongUntil: (stop) =>
    run(function* (done) {
      const ping = chan<number>();
      const pong = chan<number>();
      go(function* () {
        for (;;) {
          const n = ping.tryRecv() ?? (yield* recv(ping));
          if (n === undefined) return;
          if (!pong.trySend(n + 1)) yield* send(pong, n + 1);
        }
      });
      let wrong = 0;
      for (let i = 0; !stop(); i++) {
        if (!ping.trySend(i)) yield* send(ping, i);
        if (open(pong.tryRecv() ?? (yield* recv(pong))) !== i + 1) wrong++;
      }
      ping.close();
      done(wrong);
    }),
};
