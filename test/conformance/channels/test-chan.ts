// Go's TestChan of runtime/chan_test.go. Checks for each capacity which operations block, the values of a closed
// channel, that close wakes receivers, the order of values, and transfers between many goroutines.

import { expect } from "vitest";
import { type Chan, type Received, type RecvChan, type SendChan } from "../../../src/index.ts";
import { op } from "../../runtime/kinds.ts";
import { type Case, either, untilParked } from "../kinds.ts";
import { chan } from "../primitives.ts";

const receive = either(function* (c: RecvChan<number>, got: SendChan<Received<number>>) {
  const received = yield* op.recvOk(c);
  yield* op.send(got, received);
});

const sendOne = either(function* (c: SendChan<number>, done: SendChan<true>) {
  yield* op.send(c, 0);
  yield* op.send(done, true);
});

const sendUpTo = either(function* (c: SendChan<number>, n: number) {
  for (let i = 0; i < n; i++) yield* op.send(c, i);
});

const tally = either(function* (
  c: RecvChan<number>,
  n: number,
  done: SendChan<Map<number, number>>,
) {
  const times = new Map<number, number>();
  for (let i = 0; i < n; i++) {
    const v = yield* op.recv(c);
    if (v !== undefined) times.set(v, (times.get(v) ?? 0) + 1);
  }
  yield* op.send(done, times);
});

function filled(capacity: number): Chan<number> {
  const c = chan<number>(capacity);
  for (let i = 0; i < capacity; i++) expect(c.trySend(i)).toBe(true);
  return c;
}

function checkSize(capacity: number): void {
  const empty = chan<number>(capacity);
  expect([empty.len, empty.cap]).toEqual([0, capacity]);
  const full = filled(capacity);
  expect([full.len, full.cap]).toEqual([capacity, capacity]);
}

/** The result of a receive from a closed and empty channel. */
const drained = { value: undefined, ok: false };

// P goroutines send L values each, and P receive as many.
const P = 4;
const L = 1000;

export const TestChan: Case = {
  name: "TestChan",
  title: "channels of every capacity block, close, keep order and deliver each value once",
  main: either(function* (t) {
    for (let capacity = 0; capacity <= (t.short ? 2 : 20); capacity++) {
      checkSize(capacity);

      // A receive from an empty channel blocks; tryRecvOk returns undefined.
      const empty = chan<number>(capacity);
      const got = chan<Received<number>>(2);
      t.go(receive, empty, got);
      t.go(receive, empty, got);
      yield* untilParked(t, empty, 2);
      expect(empty.tryRecvOk()).toBe(undefined);
      expect(got.len).toBe(0);
      for (let i = 0; i < 2; i++) yield* op.send(empty, i);
      for (let i = 0; i < 2; i++) expect((yield* op.recv(got))?.ok).toBe(true);

      // A send to a full channel blocks; trySend returns false.
      const full = filled(capacity);
      const sent = chan<true>(1);
      t.go(sendOne, full, sent);
      yield* untilParked(t, full, 1);
      expect(full.trySend(0)).toBe(false);
      expect(sent.len).toBe(0);
      yield* op.recv(full);
      yield* op.recv(sent);

      // A closed channel delivers its remaining values first.
      const closed = filled(capacity);
      closed.close();
      for (let i = 0; i < capacity; i++) expect(yield* op.recv(closed)).toBe(i);
      expect(yield* op.recv(closed)).toBe(undefined);
      expect(yield* op.recvOk(closed)).toEqual(drained);

      // Closing a channel wakes its waiting receivers.
      const closing = chan<number>(capacity);
      t.go(receive, closing, got);
      yield* untilParked(t, closing, 1);
      closing.close();
      expect(yield* op.recv(got)).toEqual(drained);

      // Values arrive in order.
      const c = chan<number>(capacity);
      t.go(sendUpTo, c, 100);
      for (let i = 0; i < 100; i++) expect(yield* op.recv(c)).toBe(i);
      t.go(sendUpTo, c, 100);
      for (let i = 0; i < 100; i++) expect(yield* op.recvOk(c)).toEqual({ value: i, ok: true });

      const each = t.short ? 50 : L;
      const done = chan<Map<number, number>>();
      for (let p = 0; p < P; p++) t.go(sendUpTo, c, each);
      for (let p = 0; p < P; p++) t.go(tally, c, each, done);
      const times = new Array<number>(each).fill(0);
      for (let p = 0; p < P; p++) {
        for (const [v, n] of (yield* op.recv(done)) ?? []) times[v] = (times[v] ?? 0) + n;
      }
      expect(times).toEqual(new Array<number>(each).fill(P));
    }
  }),
};
