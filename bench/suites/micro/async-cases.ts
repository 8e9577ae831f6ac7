/**
 * Operations awaited by async goroutines: some complete at once, one has to park.
 *
 * Invariant: each run makes its own channels, since benny tries all cases at once before it measures them.
 */

import { chan, Gosched, go, Mutex, recv, select } from "goroutine-kit";
import { map } from "goroutine-kit/pipeline";
import type { Case } from "./case.ts";

function inGoroutine(body: (count: number) => Promise<number>): Case {
  return (count) =>
    new Promise((resolve) => {
      go(async () => {
        resolve(await body(count));
      });
    });
}

export const asyncCases: Record<string, Case> = {
  "await send + await recv, ready": inGoroutine(async (count) => {
    const buffered = chan<number>(16);
    let done = 0;
    for (let i = 0; i < count; i++) {
      await buffered.send(i);
      if ((await buffered.recv()) === i) done++;
    }
    return done;
  }),
  "trySend + await recv, ready": inGoroutine(async (count) => {
    const buffered = chan<number>(16);
    let done = 0;
    for (let i = 0; i < count; i++) {
      buffered.trySend(i);
      if ((await buffered.recv()) === i) done++;
    }
    return done;
  }),
  "a call of map with limit 8, all awaited": async (count) => {
    const calls = Array.from({ length: count }, (_, i) => i);
    const results = await map(calls, async (i) => i, { limit: 8 });
    return results.filter((result, i) => result === i).length;
  },
  "await recv that parks, woken by trySend": inGoroutine(async (count) => {
    const numbers = chan<number>();
    const echo = chan<number>();
    go(async () => {
      for await (const n of numbers) if (!echo.trySend(n)) await echo.send(n);
    });
    let done = 0;
    for (let i = 0; i < count; i++) {
      if (!numbers.trySend(i)) await numbers.send(i);
      if ((await echo.recv()) === i) done++;
    }
    numbers.close();
    return done;
  }),
  "trySend + await select over 2, one ready": inGoroutine(async (count) => {
    const buffered = chan<number>(16);
    const empty = chan<number>();
    let done = 0;
    for (let i = 0; i < count; i++) {
      buffered.trySend(i);
      const event = await select({ value: recv(buffered), nothing: recv(empty) });
      if (event.value === i) done++;
    }
    return done;
  }),
  "trySend + await select over 2, cases made once": inGoroutine(async (count) => {
    const buffered = chan<number>(16);
    const empty = chan<number>();
    const cases = { value: recv(buffered), nothing: recv(empty) };
    let done = 0;
    for (let i = 0; i < count; i++) {
      buffered.trySend(i);
      const event = await select(cases);
      if (event.value === i) done++;
    }
    return done;
  }),
  "await lock + unlock": inGoroutine(async (count) => {
    const mutex = new Mutex();
    for (let i = 0; i < count; i++) {
      await mutex.lock();
      mutex.unlock();
    }
    return count;
  }),
  "await Gosched": inGoroutine(async (count) => {
    for (let i = 0; i < count; i++) await Gosched();
    return count;
  }),
};
