/** Interoperation with ts-chan: its channels in `select`, and channels of this package in its Select. */

import { chan, Gosched, go, NotAChannelError, recv, select, send, trySelect } from "goroutine-kit";
import { recv as receive } from "goroutine-kit/gen";
import { observe } from "goroutine-kit/observe";
import { type Receiver, recvFrom, sendTo, toTsChan } from "goroutine-kit/ts-chan";
import * as tsChan from "ts-chan";
import { describe, expect, it } from "vitest";
import { uncaught } from "../../testing/uncaught.ts";

// The types of ts-chan that the tests use. TypeScript cannot read its own under nodenext.
interface TsChannel<T> {
  send(value: T): Promise<void>;
  recv(): Promise<IteratorResult<T, undefined>>;
  trySend(value: T): boolean;
  tryRecv(): IteratorResult<T, undefined> | undefined;
  close(): void;
}
interface TsSelect {
  readonly cases: readonly unknown[];
  poll(): number | undefined;
  wait(): Promise<number>;
  recv(selected: unknown): IteratorResult<unknown, undefined>;
}
interface TsChan {
  readonly Chan: new <T>(capacity?: number) => TsChannel<T>;
  readonly Select: new (cases: unknown[]) => TsSelect;
  recv(from: object): unknown;
  send(to: object, value: () => unknown): unknown;
  readonly SendOnClosedChannelError: new () => Error;
  readonly getReceiver: symbol;
}
const {
  getReceiver,
  Chan,
  Select,
  recv: theirRecv,
  send: theirSend,
  SendOnClosedChannelError,
} = tsChan as unknown as TsChan;

describe("select with channels of ts-chan", () => {
  it("receives buffered values", () => {
    const theirs = new Chan<number>(2);
    theirs.trySend(1);
    theirs.trySend(2);
    const cases = { theirs: recvFrom<number>(theirs), ours: recv(chan<number>()) };
    expect(trySelect(cases)).toEqual({ case: "theirs", value: 1, ok: true });
    expect(trySelect(cases)).toEqual({ case: "theirs", value: 2, ok: true });
    expect(trySelect(cases)).toBeUndefined();
  });

  it("waits for the first case and leaves no waiter on the other channel", async () => {
    const theirs = new Chan<number>();
    const ours = chan<string>();
    const first = select({ theirs: recvFrom<number>(theirs), ours: recv(ours) });
    await ours.send("a");
    expect(await first).toEqual({ case: "ours", value: "a", ok: true });
    // A waiter left by the first select would take this value.
    const second = select({ theirs: recvFrom<number>(theirs), ours: recv(ours) });
    await theirs.send(7);
    expect(await second).toEqual({ case: "theirs", value: 7, ok: true });
    expect(ours.trySend("b")).toBe(false);
  });

  it("sends at once, or when the value is received", async () => {
    const theirs = new Chan<number>(1);
    expect(trySelect({ theirs: sendTo(theirs, 1) })).toEqual({
      case: "theirs",
      value: undefined,
      ok: true,
    });
    const blocked = select({ theirs: sendTo(theirs, 2) });
    expect(await theirs.recv()).toMatchObject({ value: 1 });
    expect((await blocked).case).toBe("theirs");
    expect(await theirs.recv()).toMatchObject({ value: 2 });
  });

  it("reports a closed channel", async () => {
    const theirs = new Chan<number>();
    const waiting = select({ theirs: recvFrom<number>(theirs) });
    theirs.close();
    expect(await waiting).toEqual({ case: "theirs", value: undefined, ok: false });
    await expect(select({ theirs: sendTo(theirs, 1) })).rejects.toBeInstanceOf(
      SendOnClosedChannelError,
    );
  });

  it("rejects a waiting send when the channel is closed", async () => {
    const theirs = new Chan<number>();
    const waiting = select({ theirs: sendTo(theirs, 1) });
    theirs.close();
    await expect(waiting).rejects.toBeInstanceOf(SendOnClosedChannelError);
  });

  it("works in generator goroutines", async () => {
    const theirs = new Chan<number>();
    const got = chan<unknown>(3);
    go(function* () {
      yield* send(got, yield* recvFrom<number>(theirs));
      yield* sendTo(theirs, 8);
      yield* send(got, "sent");
    });
    await Gosched();
    await theirs.send(7);
    expect(await got.recv()).toBe(7);
    expect(await theirs.recv()).toMatchObject({ value: 8 });
    expect(await got.recv()).toBe("sent");
  });

  it("chooses fairly between channels of both packages", async () => {
    const theirs = new Chan<number>(200);
    const ours = chan<number>(200);
    for (let i = 0; i < 200; i++) {
      theirs.trySend(i);
      ours.trySend(i);
    }
    const taken = { theirs: 0, ours: 0 };
    for (let i = 0; i < 200; i++) {
      taken[(await select({ theirs: recvFrom<number>(theirs), ours: recv(ours) })).case]++;
    }
    // A fair choice gives fewer than 60 of 200 once in 10^8 runs.
    expect(Math.min(taken.theirs, taken.ours)).toBeGreaterThan(60);
  });
});

describe("ts-chan's Select with channels of this package", () => {
  it("receives and sends", async () => {
    const source = chan<number>(1);
    const sink = chan<string>();
    const theirSelect = new Select([
      theirRecv(toTsChan(source)),
      theirSend(toTsChan(sink), () => "x"),
    ]);
    expect(theirSelect.poll()).toBeUndefined();
    source.trySend(5);
    expect(await theirSelect.wait()).toBe(0);
    expect(theirSelect.recv(theirSelect.cases[0])).toMatchObject({ value: 5 });
    const waiting = theirSelect.wait();
    expect(await sink.recv()).toBe("x");
    expect(await waiting).toBe(1);
  });

  it("leaves no waiter on the channel of the other case", async () => {
    const a = chan<number>();
    const b = chan<number>();
    const theirSelect = new Select([theirRecv(toTsChan(a)), theirRecv(toTsChan(b))]);
    const waiting = theirSelect.wait();
    await b.send(1);
    expect(await waiting).toBe(1);
    expect(a.trySend(2)).toBe(false);
  });

  it("reports a closed channel", async () => {
    const source = chan<number>();
    const theirSelect = new Select([theirRecv(toTsChan(source))]);
    const waiting = theirSelect.wait();
    source.close();
    expect(await waiting).toBe(0);
    expect(theirSelect.recv(theirSelect.cases[0])).toMatchObject({ done: true });
  });

  it("evaluates the value of a send when a receiver takes it", async () => {
    const sink = chan<number>();
    let evaluated = 0;
    const theirSelect = new Select([theirSend(toTsChan(sink), () => ++evaluated)]);
    const waiting = theirSelect.wait();
    await Gosched();
    expect(evaluated).toBe(0);
    expect(await sink.recv()).toBe(1);
    await waiting;
    expect(evaluated).toBe(1);
  });

  it("evaluates it once for a generator goroutine, even if an observer sees the value", async () => {
    const stop = observe({ passed() {} });
    try {
      const [unbuffered, buffered, got] = [chan<number>(), chan<number>(1), chan<number[]>(1)];
      buffered.trySend(1);
      let value = 1;
      const sending = [unbuffered, buffered].map((ours) => {
        return new Select([theirSend(toTsChan(ours), () => ++value)]).wait();
      });
      await Gosched();
      go(function* () {
        const values: number[] = [];
        for (const ours of [unbuffered, buffered, buffered]) {
          values.push((yield* receive(ours)) as number);
        }
        got.trySend(values);
      });
      expect(await got.recv()).toEqual([2, 1, 3]);
      await Promise.all(sending);
    } finally {
      stop();
    }
  });

  it("throws ts-chan's error for a send on a closed channel", () => {
    const sink = chan<number>();
    sink.close();
    const theirSelect = new Select([theirSend(toTsChan(sink), () => 1)]);
    expect(() => theirSelect.poll()).toThrow(SendOnClosedChannelError);
  });
});

describe("a receiver callback that throws", () => {
  it("causes an uncaught exception and does not block other receivers", async () => {
    const ch = chan<number>();
    const receiver = toTsChan(ch)[getReceiver]?.() as Receiver<number>;
    const failure = new Error("thrown by a callback");
    const fail = () => {
      throw failure;
    };
    receiver.addReceiver(fail);
    receiver.addReceiver(() => fail());
    const others = [ch.recvOk(), ch.recvOk()];
    const errors = await uncaught(2, () => {
      expect(ch.trySend(1)).toBe(true);
      ch.close();
    });
    expect(errors).toEqual([failure, failure]);
    expect(await Promise.all(others)).toEqual(others.map(() => ({ value: undefined, ok: false })));
  });
});

describe("recvFrom, sendTo and toTsChan", () => {
  it("throw for a value that is not a channel", () => {
    expect(() => recvFrom({})).toThrow(NotAChannelError);
    expect(() => sendTo({}, 1)).toThrow(
      "sendTo: the first argument must be a channel of ts-chan, but got an object",
    );
    expect(() => toTsChan({} as never)).toThrow(NotAChannelError);
  });
});

it("a select refuses to wait at both ends of one channel of ts-chan, and leaves it as it was", async () => {
  const channel = new (tsChan as unknown as TsChan).Chan<number>();
  const [from, to] = [recvFrom(channel), sendTo(channel, 1)];
  for (const cases of [
    { from, to },
    { to, from },
  ]) {
    await expect(select(cases)).rejects.toMatchObject({ name: "SelfSelectError" });
  }
  expect([channel.tryRecv(), channel.trySend(2)]).toEqual([undefined, false]);
});
