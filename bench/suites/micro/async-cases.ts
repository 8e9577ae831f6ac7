/**
 * Operations awaited by async goroutines that complete at once.
 *
 * Invariant: each run makes its own channels, since benny tries all cases at once before it measures them.
 */

import { chan, Gosched, go, recv, select } from "goroutine-kit";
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
  "await Gosched": inGoroutine(async (count) => {
    for (let i = 0; i < count; i++) await Gosched();
    return count;
  }),
};
