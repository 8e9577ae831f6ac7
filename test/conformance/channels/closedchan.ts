// Go's test/closedchan.go: every operation on a closed channel, with an empty buffer and with a value left in it. Each
// operation runs alone, in a select with one case, and in a select with two.

import { expect } from "vitest";
import {
  type Chan,
  CloseOfClosedError,
  CloseOfNilError,
  close,
  type Received,
  recv,
  SendOnClosedError,
  send,
  trySelect,
} from "../../../src/index.ts";
import { op } from "../../runtime/kinds.ts";
import { thrownBy } from "../../runtime/steps.ts";
import { type Both, type Case, either } from "../kinds.ts";
import { chan } from "../primitives.ts";

/** One form of the operations. The non-blocking ones are the same in both kinds of goroutine. */
interface Form {
  readonly send: Both<[Chan<number>, number]>;
  readonly recv: Both<[Chan<number>], Received<number>>;
  trySend(ch: Chan<number>, value: number): boolean;
  /** Returns undefined if the receive would block. */
  tryRecv(ch: Chan<number>): Received<number> | undefined;
}

const dummy = chan<number>();

const forms: readonly Form[] = [
  {
    send: either(function* (ch, value) {
      yield* op.send(ch, value);
    }),
    recv: either(function* (ch) {
      return yield* op.recvOk(ch);
    }),
    trySend: (ch, value) => ch.trySend(value),
    tryRecv: (ch) => ch.tryRecvOk(),
  },
  {
    send: either(function* (ch, value) {
      yield* op.select({ sent: send(ch, value) });
    }),
    recv: either(function* (ch) {
      return yield* op.select({ got: recv(ch) });
    }),
    trySend: (ch, value) => trySelect({ sent: send(ch, value) }) !== undefined,
    tryRecv: (ch) => trySelect({ got: recv(ch) }),
  },
  {
    send: either(function* (ch, value) {
      yield* op.select({ sent: send(ch, value), dummy: recv(dummy) });
    }),
    recv: either(function* (ch) {
      return yield* op.select({ dummy: recv(dummy), got: recv(ch) });
    }),
    trySend: (ch, value) => trySelect({ dummy: recv(dummy), sent: send(ch, value) }) !== undefined,
    tryRecv: (ch) => trySelect({ dummy: recv(dummy), got: recv(ch) }),
  },
];

function closedWithValue(): Chan<number> {
  const ch = chan<number>(2);
  ch.trySend(1);
  ch.close();
  return ch;
}

function closedEmpty(): Chan<number> {
  const ch = chan<number>();
  ch.close();
  return ch;
}

const remaining = { value: 1, ok: true };
const drained = { value: undefined, ok: false };

function checkClosing(): void {
  expect(() => close(null)).toThrow(CloseOfNilError);
  expect(() => close(null)).toThrow("close of nil channel");
  for (const closed of [closedWithValue(), closedEmpty()]) {
    expect(() => closed.close()).toThrow(CloseOfClosedError);
    expect(() => close(closed)).toThrow("close of closed channel");
  }
}

export const closedchan: Case = {
  name: "closedchan",
  title: "receives drain a closed channel, and sends and a second close throw",
  main: either(function* () {
    checkClosing();
    for (const p of forms) {
      expect(p.tryRecv(closedWithValue())).toMatchObject(remaining);
      const buffered = closedWithValue();
      expect(yield* p.recv(buffered)).toMatchObject(remaining);
      for (const closed of [buffered, closedEmpty()]) {
        for (let i = 0; i < 3; i++) {
          expect(yield* p.recv(closed)).toMatchObject(drained);
          expect(p.tryRecv(closed)).toMatchObject(drained);
        }
        expect(() => p.trySend(closed, 2)).toThrow(SendOnClosedError);
        const thrown = yield* thrownBy(p.send(closed, 2));
        expect(thrown).toBeInstanceOf(SendOnClosedError);
        expect(String(thrown)).toContain("send on closed channel");
        // The rejected value is not in the channel.
        expect(yield* p.recv(closed)).toMatchObject(drained);
      }
    }
  }),
};
