/**
 * Operations yielded by generator goroutines that complete at once.
 *
 * Invariant: each run makes its own channels, since benny tries all cases at once before it measures them.
 */

import { chan, go, type Parked } from "goroutine-kit";
import { Gosched, recv, select, send } from "goroutine-kit/gen";
import type { Case } from "./case.ts";

function inGoroutine(body: (count: number) => Generator<Parked, number, unknown>): Case {
  return (count) =>
    new Promise((resolve) => {
      go(function* () {
        resolve(yield* body(count));
      });
    });
}

export const generatorCases: Record<string, Case> = {
  "yield* send + yield* recv, ready": inGoroutine(function* (count) {
    const buffered = chan<number>(16);
    let done = 0;
    for (let i = 0; i < count; i++) {
      yield* send(buffered, i);
      if ((yield* recv(buffered)) === i) done++;
    }
    return done;
  }),
  "trySend + yield* recv, ready": inGoroutine(function* (count) {
    const buffered = chan<number>(16);
    let done = 0;
    for (let i = 0; i < count; i++) {
      buffered.trySend(i);
      if ((yield* recv(buffered)) === i) done++;
    }
    return done;
  }),
  "trySend + yield* select over 2, one ready": inGoroutine(function* (count) {
    const buffered = chan<number>(16);
    const empty = chan<number>();
    let done = 0;
    for (let i = 0; i < count; i++) {
      buffered.trySend(i);
      const event = yield* select({ value: recv(buffered), nothing: recv(empty) });
      if (event.value === i) done++;
    }
    return done;
  }),
  "trySend + yield* select over 2, cases made once": inGoroutine(function* (count) {
    const buffered = chan<number>(16);
    const empty = chan<number>();
    const cases = { value: recv(buffered), nothing: recv(empty) };
    let done = 0;
    for (let i = 0; i < count; i++) {
      buffered.trySend(i);
      const event = yield* select(cases);
      if (event.value === i) done++;
    }
    return done;
  }),
  "yield* Gosched": inGoroutine(function* (count) {
    for (let i = 0; i < count; i++) yield* Gosched();
    return count;
  }),
};
