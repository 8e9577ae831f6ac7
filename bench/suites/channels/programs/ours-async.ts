/** goroutine-kit's async goroutines, with plain `await ch.send(v)` and `await ch.recv()`. */

import { type Cancel, type Chan, chan, Gosched, go, Mutex, select, WaitGroup } from "goroutine-kit";
import { allStarted } from "../../../harness/program.ts";
import { withContext } from "../context.ts";
import { mixedUse } from "../mixed-use.ts";
import { open } from "../open.ts";
import type { ProgramSet, Search } from "../program-set.ts";
import { CASES, type Channels } from "../select-cases.ts";
import { CONTENDERS } from "../workload.ts";

/** Runs the main goroutine of a program to its end. */
export function run(program: () => Promise<number>): Promise<number> {
  return new Promise((resolve) => {
    go(async () => {
      resolve(await program());
    });
  });
}

function pingPongUnder(cancel: Cancel, size: number): Promise<number> {
  return run(async () => {
    const ping = chan<number>();
    const pong = chan<number>();
    go(async () => {
      for (let i = 0; i < size; i++) await pong.send(open(await ping.recv(cancel)) + 1, cancel);
    });
    let sum = 0;
    for (let i = 0; i < size; i++) {
      await ping.send(i, cancel);
      sum += open(await pong.recv(cancel));
    }
    return sum;
  });
}

function oneSenderEach(channels: Channels, size: number): void {
  for (const [first, channel] of channels.entries()) {
    go(async () => {
      for (let i = first; i < size; i += channels.length) await channel.send(i);
    });
  }
}

function oneSenderInTurn(channels: Channels, size: number): void {
  go(async () => {
    for (let i = 0; i < size;) {
      for (const channel of channels) await channel.send(i++);
    }
  });
}

/** The server builds its cases in every iteration. The buffers always have room, so `trySend` cannot fail. */
const forSelect = (size: number, width: 2 | 15): Promise<number> =>
  run(async () => {
    const channels = Array.from({ length: width }, () => chan<number>(1));
    const requests = channels[width >> 1] as Chan<number>;
    const casesOf = CASES[width];
    const replies = chan<number>(1);
    go(async () => {
      for (let i = 0; i < size; i++) {
        const { value } = await select(casesOf(channels));
        replies.trySend(open(value));
      }
    });
    let sum = 0;
    for (let i = 0; i < size; i++) {
      requests.trySend(i);
      sum += open(await replies.recv());
    }
    return sum;
  });

/** Starts goroutines, and waits for them after each `group`. */
const spawn = (size: number, group: number = size): Promise<number> =>
  run(async () => {
    const all = new WaitGroup();
    let sum = 0;
    const add = async (i: number) => {
      sum += i;
      all.done();
    };
    for (let first = 0; first < size; first += group) {
      for (let i = first; i < first + group; i++) {
        all.add(1);
        go(add, i);
      }
      await all.wait();
    }
    return sum;
  });

async function count(out: Chan<number>, search: Search): Promise<void> {
  for (let n = 2; !search.ended; n++) await out.send(n);
}

async function filter(
  numbers: Chan<number>,
  out: Chan<number>,
  prime: number,
  search: Search,
): Promise<void> {
  while (!search.ended) {
    const n = open(await numbers.recv());
    if (n % prime !== 0) await out.send(n);
  }
}

export const programSet: ProgramSet = {
  pingPong: (size) =>
    run(async () => {
      const ping = chan<number>();
      const pong = chan<number>();
      go(async () => {
        for (let i = 0; i < size; i++) await pong.send(open(await ping.recv()) + 1);
      });
      let sum = 0;
      for (let i = 0; i < size; i++) {
        await ping.send(i);
        sum += open(await pong.recv());
      }
      return sum;
    }),

  stream: (size, capacity) =>
    run(async () => {
      const numbers = chan<number>(capacity);
      go(async () => {
        for (let i = 0; i < size; i++) await numbers.send(i);
      });
      let sum = 0;
      for (let i = 0; i < size; i++) sum += open(await numbers.recv());
      return sum;
    }),

  selecting: (size, width, senders) =>
    run(async () => {
      const channels = Array.from({ length: width }, () => chan<number>());
      (senders === "each" ? oneSenderEach : oneSenderInTurn)(channels, size);
      const cases = CASES[width](channels);
      let sum = 0;
      for (let i = 0; i < size; i++) {
        const { value } = await select(cases);
        sum += open(value);
      }
      return sum;
    }),
  spawn,

  sieve: (size) =>
    run(async () => {
      const search: Search = { ended: false };
      let numbers = chan<number>();
      go(count, numbers, search);
      let sum = 0;
      for (let i = 0; i < size; i++) {
        const prime = open(await numbers.recv());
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
        await mutex.lock();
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
            await mutex.lock();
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

  park: async (size) => {
    const numbers = chan<number>();
    let started = 0;
    let woken = 0;
    let sum = 0;
    const receive = async () => {
      started++;
      const received = open(await numbers.recv());
      sum += received;
      woken++;
    };
    for (let i = 0; i < size; i++) go(receive);
    await allStarted(() => started, size);
    return async () => {
      for (let i = 0; i < size; i++) await numbers.send(i);
      await allStarted(() => woken, size);
      return sum;
    };
  },

  pingPongUntil: (stop) =>
    run(async () => {
      const ping = chan<number>();
      const pong = chan<number>();
      go(async () => {
        for await (const n of ping) await pong.send(n + 1);
      });
      let wrong = 0;
      for (let i = 0; !stop(); i++) {
        await ping.send(i);
        if (open(await pong.recv()) !== i + 1) wrong++;
      }
      ping.close();
      return wrong;
    }),
  pingPongWithContext: (size) => withContext((ctx) => pingPongUnder(ctx, size)),
  pingPongWithSignal: (size) => pingPongUnder(new AbortController().signal, size),

  request: (size) =>
    run(async () => {
      const requests = chan<{ n: number; reply: Chan<number> }>();
      go(async () => {
        for await (const { n, reply } of requests) await reply.send(n + 1);
      });
      let sum = 0;
      for (let n = 0; n < size; n++) {
        const reply = chan<number>(1);
        await requests.send({ n, reply });
        sum += open(await reply.recv());
      }
      requests.close();
      return sum;
    }),
  forSelect: (size, width) => mixedUse().then(() => forSelect(size, width)),
  spawnInGroups: spawn,
};
