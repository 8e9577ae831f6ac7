// Go's test/chan/fifo.go: a buffer keeps its values in order, and waiting senders and receivers are served in order.
// As in Go's program, a chain of goroutines receives the values of an unbuffered channel one after another.

import { expect } from "vitest";
import { type RecvChan, type SendChan } from "../../../src/index.ts";
import { op } from "../../runtime/kinds.ts";
import { type Case, either, untilParked } from "../kinds.ts";
import { chan } from "../primitives.ts";

const N = 10;

const link = either(function* (
  ch: RecvChan<number>,
  value: number,
  before: RecvChan<number>,
  after: SendChan<number>,
) {
  yield* op.recv(before);
  expect(yield* op.recv(ch)).toBe(value);
  yield* op.send(after, 1);
});

const sendOne = either(function* (ch: SendChan<number>, value: number) {
  yield* op.send(ch, value);
});

const recvOne = either(function* (
  ch: RecvChan<number>,
  place: number,
  got: SendChan<[number, number | undefined]>,
) {
  const value = yield* op.recv(ch);
  yield* op.send(got, [place, value]);
});

export const fifo: Case = {
  name: "fifo",
  title:
    "values, waiting senders and waiting receivers keep their order, with and without a buffer",
  main: either(function* (t) {
    const buffered = chan<number>(N);
    for (let i = 0; i < N; i++) yield* op.send(buffered, i);
    for (let i = 0; i < N; i++) expect(yield* op.recv(buffered)).toBe(i);

    const ch = chan<number>();
    const start = chan<number>();
    let last = start;
    for (let i = 0; i < N; i++) {
      const next = chan<number>();
      t.go(link, ch, i, last, next);
      last = next;
    }
    yield* op.send(start, 0);
    for (let i = 0; i < N; i++) yield* op.send(ch, i);
    yield* op.recv(last);

    for (const capacity of [0, 2]) {
      const full = chan<number>(capacity);
      for (let i = 0; i < capacity; i++) yield* op.send(full, i);
      for (let i = capacity; i < N; i++) {
        t.go(sendOne, full, i);
        yield* untilParked(t, full, i - capacity + 1);
      }
      for (let i = 0; i < N; i++) expect(yield* op.recv(full)).toBe(i);

      const empty = chan<number>(capacity);
      const got = chan<[number, number | undefined]>(N);
      for (let i = 0; i < N; i++) {
        t.go(recvOne, empty, i, got);
        yield* untilParked(t, empty, i + 1);
      }
      for (let i = 0; i < N; i++) yield* op.send(empty, i);
      for (let i = 0; i < N; i++) {
        const [place, value] = (yield* op.recv(got)) ?? [];
        expect(value).toBe(place);
      }
    }
  }),
};
