// Invalid arguments to channels, select and go. Each throws its own class of error, with Go's message if there is
// one, before any state changes. Methods that return a promise reject; operations throw at `yield*`.

import { describe, expect, it } from "vitest";
import { recv, recvOk, select, send, sleep } from "../../src/gen.ts";
import {
  CapacityError,
  CaseError,
  type Chan,
  CloseOfClosedError,
  CloseOfNilError,
  chan,
  close,
  type GoroutineBody,
  Gosched,
  go,
  main,
  NoCasesError,
  NotACancelError,
  NotAChannelError,
  NotAFunctionError,
  NumGoroutine,
  type Operation,
  type PanicError,
  SendOnClosedError,
  select as selectAsync,
  sleep as sleepAsync,
  trySelect,
  YieldError,
} from "../../src/index.ts";
import { simulate } from "../../src/testing/index.ts";

const SEED = 1;

/** Returns what an operation throws in a generator goroutine. */
function caughtFrom(operation: () => Operation<unknown>): Promise<unknown> {
  return simulate(SEED, function* () {
    try {
      yield* operation();
    } catch (error) {
      return error;
    }
    return undefined;
  });
}

/** Runs a goroutine and returns the error that escapes it. */
async function panicOf(goroutine: () => GoroutineBody): Promise<unknown> {
  const error = await simulate(SEED, async () => {
    go(goroutine);
    await chan().recv();
  }).catch((panic: PanicError) => panic.cause);
  return error;
}

function closed(): Chan<number> {
  const ch = chan<number>(1);
  ch.trySend(7);
  ch.close();
  return ch;
}

const drained = { value: undefined, ok: false };

describe("chan", () => {
  it.each([
    [-1, "-1"],
    [0.5, "0.5"],
    [Number.NaN, "NaN"],
    [Number.POSITIVE_INFINITY, "Infinity"],
    [Number.NEGATIVE_INFINITY, "-Infinity"],
    [2 ** 32, "4294967296"],
    [Number.MAX_SAFE_INTEGER, "9007199254740991"],
    ["3", 'the string "3"'],
    [3n, "3n"],
    [null, "null"],
    [[], "an array"],
  ])("rejects the capacity %o with Go's message and the permitted range", (capacity, shown) => {
    const make = () => chan(capacity as number);
    expect(make).toThrow(CapacityError);
    expect(make).toThrow(RangeError);
    expect(make).toThrow(
      `makechan: size out of range: capacity must be an integer from 0 to 4294967295, but got ${shown}`,
    );
  });

  it("accepts a capacity of 2 ** 32 - 1 without allocating the buffer", () => {
    const ch = chan<number>(2 ** 32 - 1);
    expect(ch.trySend(1)).toBe(true);
    expect([ch.len, ch.cap]).toEqual([1, 2 ** 32 - 1]);
  });
});

describe("a send on a closed channel", () => {
  const message = "send on closed channel";

  it("rejects without putting its value into the buffer", async () => {
    const ch = closed();
    await expect(ch.send(8)).rejects.toThrow(SendOnClosedError);
    await expect(ch.send(8)).rejects.toThrow(message);
    expect(() => ch.trySend(8)).toThrow(SendOnClosedError);
    expect(await ch.recvOk()).toEqual({ value: 7, ok: true });
    expect(await ch.recvOk()).toEqual(drained);
  });

  it("throws an error that a generator goroutine can catch", async () => {
    const ch = closed();
    const caught = await simulate(SEED, function* () {
      try {
        yield* send(ch, 8);
      } catch (error) {
        return [error, yield* recv(ch), yield* recvOk(ch)];
      }
      return [];
    });
    expect(caught).toEqual([new SendOnClosedError(), 7, drained]);
  });

  it("makes a select reject if that case is chosen", async () => {
    const [ch, other] = [closed(), chan<number>()];
    await expect(selectAsync({ sent: send(ch, 8), got: recv(other) })).rejects.toThrow(message);
    expect(() => trySelect({ sent: send(ch, 8) })).toThrow(SendOnClosedError);
    expect(await caughtFrom(() => select({ sent: send(ch, 8) }))).toBeInstanceOf(SendOnClosedError);
  });

  it("rejects if it was waiting at the close, and the buffer stays", async () => {
    const ch = chan<number>(1);
    await ch.send(1);
    const waiting = [ch.send(2), selectAsync({ sent: send(ch, 3) })];
    ch.close();
    for (const promise of waiting) await expect(promise).rejects.toThrow(SendOnClosedError);
    expect(await ch.recv()).toBe(1);
    expect(await ch.recvOk()).toEqual(drained);
  });
});

describe("close", () => {
  it("throws for a closed channel, and leaves its buffer unchanged", async () => {
    const ch = closed();
    expect(() => ch.close()).toThrow(CloseOfClosedError);
    expect(() => close(ch)).toThrow("close of closed channel");
    expect(await ch.recv()).toBe(7);
  });

  it.each([null, undefined])("throws Go's error for the nil channel %o", (nil) => {
    expect(() => close(nil)).toThrow(CloseOfNilError);
    expect(() => close(nil)).toThrow("close of nil channel");
  });

  it.each([7, "ch", {}, () => {}])("throws for %o, which is not a channel", (value) => {
    expect(() => close(value as never)).toThrow(NotAChannelError);
    expect(() => close(value as never)).toThrow(
      /^close: the first argument must be a channel, but got /,
    );
  });
});

describe("recv, recvOk and send", () => {
  const invalid: readonly (readonly [unknown, string])[] = [
    [7, "7"],
    ["ch", "a string"],
    [{}, "an object"],
    [Promise.resolve(1), "a promise"],
    [chan, "the function chan"],
    [recv(chan()), "an operation"],
  ];

  it.each(invalid)("throw at once for %o, which is not a channel", (ch, shown) => {
    for (const [word, operation] of [
      ["recv", () => recv(ch as never)],
      ["recvOk", () => recvOk(ch as never)],
      ["send", () => send(ch as never, 1)],
    ] as const) {
      if (word === "recv" && ch instanceof Promise) continue; // a case: see one-shot.test.ts
      expect(operation).toThrow(NotAChannelError);
      expect(operation).toThrow(`${word}: the first argument must be a channel, but got ${shown}`);
    }
  });
});

describe("select", () => {
  it("rejects an empty list of cases, which would block forever", async () => {
    await expect(selectAsync({})).rejects.toThrow(NoCasesError);
    expect(() => trySelect({})).toThrow("select: no cases: it would block forever");
    expect(await caughtFrom(() => select({}))).toBeInstanceOf(NoCasesError);
  });

  const invalid: readonly (readonly [string, unknown, string])[] = [
    ["a number", 7, "7"],
    ["a channel", chan(), "a channel"],
    ["a promise", Promise.resolve(1), "a promise"],
    ["another operation", sleep(1), "an operation"],
    ["a function", () => {}, "a function"],
  ];

  it.each(invalid)(
    "rejects %s as a case, names the case, and performs no other case",
    async (_what, invalidCase, shown) => {
      const [full, empty] = [chan<number>(1), chan<number>()];
      await full.send(7);
      const cases = {
        first: recv(full),
        second: recv(empty),
        strange: invalidCase,
        last: send(empty, 1),
      };
      const message = `select: case "strange" must be recv(channel), send(channel, value) or null, but got ${shown}`;
      await expect(selectAsync(cases as never)).rejects.toThrow(CaseError);
      await expect(selectAsync(cases as never)).rejects.toThrow(message);
      expect(() => trySelect(cases as never)).toThrow(message);
      const caught = await caughtFrom(() => select(cases as never));
      expect(caught).toEqual(new CaseError("strange", invalidCase));
      expect([full.len, empty.trySend(1)]).toEqual([1, false]);
    },
  );
});

describe("a generator goroutine", () => {
  const yields: readonly (readonly [string, () => unknown, string])[] = [
    ["a number", () => 7, "7"],
    ["undefined", () => undefined, "undefined"],
    ["a promise", () => chan().recv(), "a promise"],
    ["an operation", () => recv(chan()), "an operation"],
  ];

  it.each(yields)(
    "that yields %s gets an error that says what to write instead",
    async (_what, make, shown) => {
      let cleaned = false;
      const error = await panicOf(function* strange() {
        try {
          yield make() as never;
        } finally {
          cleaned = true;
        }
      });
      expect(error).toBeInstanceOf(YieldError);
      expect((error as Error).message).toBe(
        `a goroutine yielded ${shown}: only operations can be waited for, with yield* (yield* recv(ch), not yield ch.recv())`,
      );
      expect(cleaned).toBe(true);
    },
  );

  it("can catch that error and continue", async () => {
    const got = await simulate(SEED, function* () {
      const ch = chan<number>(1);
      yield* send(ch, 7);
      try {
        yield recv(ch) as never;
      } catch {
        return yield* recv(ch);
      }
      return undefined;
    });
    expect(got).toBe(7);
  });
});

describe("go and main", () => {
  const invalid: readonly (readonly [unknown, string])[] = [
    [undefined, "undefined"],
    [null, "null"],
    [7, "7"],
    ["fn", "a string"],
    [Promise.resolve(), "a promise"],
    [(function* () {})(), "an object of class Generator"],
    [{}, "an object"],
  ];

  it.each(invalid)("reject %o without starting a goroutine", (value, shown) => {
    const before = NumGoroutine();
    expect(() => go(value as never)).toThrow(NotAFunctionError);
    expect(() => go(value as never)).toThrow(
      new RegExp(`^go: fn must be a function, but got ${shown}($|;)`),
    );
    expect(() => main(value as never)).toThrow(NotAFunctionError);
    expect(() => main(value as never)).toThrow(/^main: /);
    expect(NumGoroutine()).toBe(before);
  });

  it("reject an async generator function, and name it", async () => {
    const error = await panicOf(async function* numbers() {
      yield 1;
    } as never);
    expect(error).toMatchObject({
      name: "AsyncGeneratorError",
      message: "go: numbers is an async generator; a goroutine is an async function or a generator",
    });
  });
});

describe("an operation", () => {
  it("throws without effect when performed outside a generator goroutine", async () => {
    const ch = chan<number>(1);
    await ch.send(7);
    const performed = function* () {
      return yield* recv(ch);
    };
    const refused = { name: "NotInGeneratorError", message: expect.stringContaining("go()") };
    expect(catchError(() => performed().next())).toMatchObject(refused);
    expect(catchError(() => Array.from(recv(ch)))).toMatchObject(refused);
    let inAsync: unknown;
    go(async () => {
      inAsync = catchError(() => performed().next());
    });
    while (inAsync === undefined) await Gosched();
    expect(inAsync).toMatchObject(refused);
    expect(ch.len).toBe(1);
  });

  it("rejects without effect when awaited", async () => {
    const ch = chan<number>(1);
    await ch.send(7);
    const refused = {
      name: "AwaitedOperationError",
      message: expect.stringContaining("await the method of the same name"),
    };
    for (const operation of [recv(ch), recvOk(ch), send(ch, 1), select({ got: recv(ch) })]) {
      const awaited = (async () => await (operation as unknown as Promise<unknown>))();
      await expect(awaited).rejects.toMatchObject(refused);
    }
    expect(ch.len).toBe(1);
  });
});

describe("the cancel argument of a wait", () => {
  const invalid = [null, false, 7, "signal", {}, { signal: 7 }, { signal: null }];

  it.each(invalid)("cannot be %o, and nothing starts to wait", async (cancel) => {
    const [ch, full] = [chan<number>(), chan<number>(1)];
    await full.send(7);
    const refused = new NotACancelError(cancel);
    const never = cancel as never;
    await expect(ch.recv(never)).rejects.toEqual(refused);
    await expect(ch.recvOk(never)).rejects.toEqual(refused);
    await expect(ch.send(1, never)).rejects.toEqual(refused);
    await expect(full.recv(never)).rejects.toEqual(refused);
    await expect(selectAsync({ got: recv(ch) }, never)).rejects.toEqual(refused);
    await expect(sleepAsync(1, never)).rejects.toEqual(refused);
    expect(catchError(() => recv(ch, never))).toEqual(refused);
    expect(await caughtFrom(() => sleep(1, never))).toEqual(refused);
    expect([ch.trySend(1), ch.tryRecvOk(), full.len]).toEqual([false, undefined, 1]);
  });

  it("can be an AbortController", async () => {
    const controller = new AbortController();
    const receiving = chan<number>().recv(controller);
    controller.abort(new Error("enough"));
    await expect(receiving).rejects.toThrow("enough");
  });
});

function catchError(fn: () => unknown): unknown {
  try {
    fn();
  } catch (error) {
    return error;
  }
  return undefined;
}
