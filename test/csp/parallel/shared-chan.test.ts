// Shared channels as Chans: their types, all operations on channels, and their errors.

import {
  type Chan,
  chan,
  close,
  go,
  type RecvChan,
  recv,
  type SendChan,
  SendOnClosedError,
  send,
} from "goroutine-kit";
import * as gen from "goroutine-kit/gen";
import { describe, expect, expectTypeOf, it } from "vitest";
import { type SharedChan, sharedChan } from "../../../src/csp/parallel/index.ts";

describe("the type of a shared channel", () => {
  it("extends Chan, SendChan and RecvChan", () => {
    expectTypeOf<SharedChan<number>>().toExtend<Chan<number>>();
    expectTypeOf<SharedChan<number>>().toExtend<SendChan<number>>();
    expectTypeOf<SharedChan<number>>().toExtend<RecvChan<number>>();
    expectTypeOf(sharedChan<string>).returns.toEqualTypeOf<SharedChan<string>>();
    const ch: Chan<number> = sharedChan<number>(1);
    expect([ch.len, ch.cap]).toEqual([0, 1]);
  });

  it("restricts the values and the direction", () => {
    expectTypeOf<SharedChan<number>>().not.toExtend<SendChan<string>>();
    expectTypeOf<SharedChan<number>>().not.toExtend<RecvChan<string>>();
    const out: SendChan<number> = sharedChan<number>();
    // @ts-expect-error: a SendChan has no recv.
    expectTypeOf(out.recv).toBeNever();
    expect([out.len, out.cap]).toEqual([0, 0]);
  });
});

describe("a shared channel", () => {
  it("supports generator goroutines", async () => {
    const [ch, got] = [sharedChan<number>(), chan<unknown>(3)];
    go(function* () {
      yield* gen.send(got, yield* gen.recv(ch));
      yield* gen.send(got, yield* gen.recvOk(ch));
      yield* gen.send(got, yield* gen.recvOk(ch));
    });
    go(function* () {
      yield* gen.send(ch, 1);
      yield* gen.send(ch, 2);
      close(ch);
    });
    expect(await got.recv()).toBe(1);
    expect(await got.recv()).toEqual({ value: 2, ok: true });
    expect(await got.recv()).toEqual({ value: undefined, ok: false });
  });

  it("neither sends nor receives for a cancelled generator goroutine", async () => {
    const [ch, full, got] = [sharedChan<number>(), sharedChan<number>(), chan<string>(2)];
    const controller = new AbortController();
    const operations = [gen.recv(ch, controller.signal), gen.send(full, 1, controller.signal)];
    for (const operation of operations) {
      go(function* () {
        try {
          yield* operation;
        } catch (error) {
          yield* gen.send(got, (error as Error).message);
        }
      });
    }
    await Promise.resolve();
    controller.abort(new Error("enough"));
    expect([await got.recv(), await got.recv()]).toEqual(["enough", "enough"]);
    expect([ch.trySend(1), full.tryRecv()]).toEqual([false, undefined]);
  });

  it("supports sendSync and recvSync", () => {
    const ch = sharedChan<number>(2);
    ch.sendSync(1);
    ch.sendSync(2);
    expect([ch.recvSync(), ch.recvOkSync()]).toEqual([1, { value: 2, ok: true }]);
    ch.close();
    expect([ch.recvSync(), ch.recvOkSync()]).toEqual([undefined, { value: undefined, ok: false }]);
  });
});

describe.each([
  ["local", chan],
  ["shared", sharedChan],
] as const)("the errors of a %s channel", (_kind, make: <T>(capacity?: number) => Chan<T>) => {
  it("are thrown by a generator's select", async () => {
    const [ch, errors] = [make<number>(), chan<unknown>(1)];
    ch.close();
    go(function* () {
      try {
        yield* gen.select({ only: send(ch, 1), never: recv(chan<number>()) });
      } catch (error) {
        yield* gen.send(errors, error);
      }
    });
    expect(await errors.recv()).toBeInstanceOf(SendOnClosedError);
  });
});
