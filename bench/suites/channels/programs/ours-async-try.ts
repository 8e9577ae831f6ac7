/**
 * goroutine-kit's async goroutines, trying first and awaiting only if they must: `if (!ch.trySend(v)) await
 * ch.send(v)`.
 */

import { type Chan, chan, Gosched, go, Mutex, select, trySelect, WaitGroup } from "goroutine-kit";
import { open } from "../open.ts";
import { lacking, type ProgramSet, type Search } from "../program-set.ts";
import { CASES, type Channels } from "../select-cases.ts";
import { CONTENDERS } from "../workload.ts";
import { run } from "./ours-async.ts";

function oneSenderEach(channels: Channels, size: number): void {
  for (const [first, channel] of channels.entries()) {
    go(async () => {
      for (let i = first; i < size; i += channels.length) {
        if (!channel.trySend(i)) await channel.send(i);
      }
    });
  }
}

function oneSenderInTurn(channels: Channels, size: number): void {
  go(async () => {
    for (let i = 0; i < size;) {
      for (const channel of channels) {
        if (!channel.trySend(i)) await channel.send(i);
        i++;
      }
    }
  });
}

async function count(out: Chan<number>, search: Search): Promise<void> {
  for (let n = 2; !search.ended; n++) {
    if (!out.trySend(n)) await out.send(n);
  }
}

async function filter(
  numbers: Chan<number>,
  out: Chan<number>,
  prime: number,
  search: Search,
): Promise<void> {
  while (!search.ended) {
    const n = open(numbers.tryRecv() ?? (await numbers.recv()));
    if (n % prime !== 0 && !out.trySend(n)) await out.send(n);
  }
}

export const programSet: ProgramSet = {
  ...lacking("starting, parking and waking have no try operation"),

  pingPong: (size) =>
    run(async () => {
      const ping = chan<number>();
      const pong = chan<number>();
      go(async () => {
        for (let i = 0; i < size; i++) {
          const reply = open(ping.tryRecv() ?? (await ping.recv())) + 1;
          if (!pong.trySend(reply)) await pong.send(reply);
        }
      });
      let sum = 0;
      for (let i = 0; i < size; i++) {
        if (!ping.trySend(i)) await ping.send(i);
        sum += open(pong.tryRecv() ?? (await pong.recv()));
      }
      return sum;
    }),

  stream: (size, capacity) =>
    run(async () => {
      const numbers = chan<number>(capacity);
      go(async () => {
        for (let i = 0; i < size; i++) {
          if (!numbers.trySend(i)) await numbers.send(i);
        }
      });
      let sum = 0;
      for (let i = 0; i < size; i++) sum += open(numbers.tryRecv() ?? (await numbers.recv()));
      return sum;
    }),

  selecting: (size, width, senders) =>
    run(async () => {
      const channels = Array.from({ length: width }, () => chan<number>());
      (senders === "each" ? oneSenderEach : oneSenderInTurn)(channels, size);
      const cases = CASES[width](channels);
      let sum = 0;
      for (let i = 0; i < size; i++) {
        const { value } = trySelect(cases) ?? (await select(cases));
        sum += open(value);
      }
      return sum;
    }),

  sieve: (size) =>
    run(async () => {
      const search: Search = { ended: false };
      let numbers = chan<number>();
      go(count, numbers, search);
      let sum = 0;
      for (let i = 0; i < size; i++) {
        const prime = open(numbers.tryRecv() ?? (await numbers.recv()));
        sum += prime;
        const passed = chan<number>();
        go(filter, numbers, passed, prime, search);
        numbers = passed;
      }
      search.ended = true;
      return sum;
    }),

  mutexUncontended: (size) =>
    run(async () => {
      const mutex = new Mutex();
      let counter = 0;
      for (let i = 0; i < size; i++) {
        if (!mutex.tryLock()) await mutex.lock();
        counter++;
        mutex.unlock();
      }
      return counter;
    }),

  mutexContended: (size) =>
    run(async () => {
      const all = new WaitGroup();
      const mutex = new Mutex();
      let counter = 0;
      for (let c = 0; c < CONTENDERS; c++) {
        all.add(1);
        go(async () => {
          for (let i = 0; i < size / CONTENDERS; i++) {
            if (!mutex.tryLock()) await mutex.lock();
            const read = counter;
            await Gosched();
            counter = read + 1;
            mutex.unlock();
          }
          all.done();
        });
      }
      await all.wait();
      return counter;
    }),

  pingPongUntil: (stop) =>
    run(async () => {
      const ping = chan<number>();
      const pong = chan<number>();
      go(async () => {
        for (;;) {
          const n = ping.tryRecv() ?? (await ping.recv());
          if (n === undefined) return;
          if (!pong.trySend(n + 1)) await pong.send(n + 1);
        }
      });
      let wrong = 0;
      for (let i = 0; !stop(); i++) {
        if (!ping.trySend(i)) await ping.send(i);
        if (open(pong.tryRecv() ?? (await pong.recv())) !== i + 1) wrong++;
      }
      ping.close();
      return wrong;
    }),
};
