// Go's test/chan/nonblock.go: non-blocking operations that meet blocked goroutines, for values of several types.

import { expect } from "vitest";
import {
  type Chan,
  type RecvChan,
  recv,
  type SendChan,
  SendOnClosedError,
  send,
  trySelect,
} from "../../../src/index.ts";
import { op } from "../../runtime/kinds.ts";
import { type Case, either, letOthersRun } from "../kinds.ts";
import { chan } from "../primitives.ts";

// The value that the receiver gets and the one that the sender sends, for Go's int32, int64, bool and string.
const values: readonly (readonly [unknown, unknown])[] = [
  [123, 234],
  [123_456n, 234_567n],
  [true, false],
  ["hello", "hello again"],
];

const receiver = either(function* (
  c: RecvChan<unknown>,
  value: unknown,
  strobe: SendChan<boolean>,
) {
  expect(yield* op.recv(c)).toBe(value);
  yield* op.send(strobe, true);
});

const sender = either(function* (c: SendChan<unknown>, value: unknown, strobe: SendChan<boolean>) {
  yield* op.send(c, value);
  yield* op.send(strobe, true);
});

function expectNothingToReceive(c: Chan<unknown>): void {
  expect(c.tryRecv()).toBe(undefined);
  expect(c.tryRecvOk()).toBe(undefined);
  expect(trySelect({ got: recv(c) })).toBe(undefined);
}

function expectNoRoomToSend(c: Chan<unknown>): void {
  expect(c.trySend(0)).toBe(false);
  expect(trySelect({ sent: send(c, 0) })).toBe(undefined);
}

function checkWithoutGoroutines(): void {
  const unbuffered = chan<unknown>();
  expectNothingToReceive(unbuffered);
  expectNoRoomToSend(unbuffered);

  const buffered = chan<unknown>(2);
  expectNothingToReceive(buffered);
  expect(buffered.trySend(1)).toBe(true);
  expect(trySelect({ sent: send(buffered, 2) })).toEqual({
    case: "sent",
    value: undefined,
    ok: true,
  });
  expectNoRoomToSend(buffered);
  expect(buffered.tryRecv()).toBe(1);
  expect(trySelect({ got: recv(buffered) })).toEqual({ case: "got", value: 2, ok: true });
  expectNothingToReceive(buffered);

  for (const closed of [chan<unknown>(), chan<unknown>(1)]) {
    closed.close();
    expect(closed.tryRecv()).toBe(undefined);
    expect(closed.tryRecvOk()).toEqual({ value: undefined, ok: false });
    expect(trySelect({ got: recv(closed) })).toEqual({
      case: "got",
      value: undefined,
      ok: false,
    });
    expect(() => closed.trySend(1)).toThrow(SendOnClosedError);
    expect(() => trySelect({ sent: send(closed, 1) })).toThrow(SendOnClosedError);
  }
}

export const nonblock: Case = {
  name: "nonblock",
  title: "non-blocking operations on empty, full and closed channels return at once",
  main: either(function* (t) {
    checkWithoutGoroutines();
    const strobe = chan<boolean>();
    for (const capacity of [0, 1]) {
      for (const [received, sent] of values) {
        const c = chan<unknown>(capacity);
        expectNothingToReceive(c);

        t.go(receiver, c, received, strobe);
        while (!c.trySend(received)) yield* letOthersRun(t);
        yield* op.recv(strobe);

        t.go(sender, c, sent, strobe);
        if (capacity > 0) yield* op.recv(strobe);
        let got = trySelect({ value: recv(c) });
        for (; got === undefined; got = trySelect({ value: recv(c) })) yield* letOthersRun(t);
        expect(got.value).toBe(sent);
        if (capacity === 0) yield* op.recv(strobe);
      }
    }
  }),
};
