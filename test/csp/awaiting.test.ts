/** `yield* awaiting(promise)`, which waits for a promise in a generator goroutine. */

import { runInNewContext } from "node:vm";
import { background, chan, dump, go, type Parked, sleep, withCancel } from "goroutine-kit";
import { awaiting, send } from "goroutine-kit/gen";
import { simulate } from "goroutine-kit/testing";
import { describe, expect, it } from "vitest";
import { thenable } from "../runtime/thenable.ts";

/** Runs `body` in a generator goroutine. Resolves to its result, or to `{ threw }` with its error. */
function outcome(body: () => Generator<Parked, unknown, unknown>): Promise<unknown> {
  return new Promise((resolve) => {
    go(function* () {
      try {
        resolve(yield* body());
      } catch (error) {
        resolve({ threw: error });
      }
    });
  });
}

describe("awaiting", () => {
  it("returns the value of the promise, already resolved or not", async () => {
    const later = new Promise<string>((resolve) => setImmediate(resolve, "later"));
    const got = await outcome(function* () {
      return [yield* awaiting(Promise.resolve(1)), yield* awaiting(later)];
    });
    expect(got).toEqual([1, "later"]);
  });

  it("does not resume the goroutine after the end of its simulation", async () => {
    let settle = () => {};
    const promise = new Promise<void>((resolve) => {
      settle = resolve;
    });
    const log: string[] = [];
    await simulate(
      1,
      async () => {
        go(function* () {
          log.push("waits");
          yield* awaiting(promise);
          log.push("goes on");
        });
        await sleep(1);
      },
      { leaks: "abandon" },
    );
    settle();
    await sleep(1);
    expect(log).toEqual(["waits"]);
  });

  it("throws the reason of a rejected promise", async () => {
    const reason = new Error("no");
    const got = await outcome(function* () {
      return yield* awaiting(Promise.reject(reason));
    });
    expect(got).toEqual({ threw: reason });
  });

  it("throws when its context is cancelled, and ignores the promise from then on", async () => {
    await simulate(1, async () => {
      const got = chan<unknown>();
      const [ctx, cancel] = withCancel(background());
      const first = resolvers<string>();
      const second = resolvers<string>();
      go(function* () {
        try {
          yield* awaiting(first.promise, ctx);
        } catch (error) {
          yield* send(got, error);
        }
        // The first promise must not end this second wait.
        yield* send(got, yield* awaiting(second.promise));
      });
      await sleep(1);
      cancel();
      expect(await got.recv()).toBe(ctx.err());
      await sleep(1);
      first.resolve("first");
      await sleep(1);
      second.resolve("second");
      expect(await got.recv()).toBe("second");
    });
  });

  it("throws at once if its context is already cancelled", async () => {
    const [ctx, cancel] = withCancel(background());
    cancel();
    const got = await outcome(function* () {
      return yield* awaiting(Promise.resolve(1), ctx);
    });
    expect(got).toEqual({ threw: ctx.err() });
  });

  it("waits for a thenable that calls back at once, and again later", async () => {
    const [ctx] = withCancel(background());
    let callBack = (_value: number): void => {};
    const eager = thenable<number>((resolve) => {
      callBack = resolve;
      resolve(1);
    });
    const got = await outcome(function* () {
      const first = yield* awaiting(eager, ctx);
      setImmediate(() => callBack(2));
      return [first, yield* awaiting(new Promise((resolve) => setImmediate(resolve, 3)))];
    });
    expect(got).toEqual([1, 3]);
  });

  it("appears in a goroutine dump as [await]", async () => {
    await simulate(
      1,
      async () => {
        go(function* waits() {
          yield* awaiting(new Promise(() => {}));
        });
        await sleep(1);
        expect(dump()).toMatch(/goroutine \d+ \[await\]: waits/);
      },
      { leaks: "abandon" },
    );
  });
});

function resolvers<T>(): { promise: Promise<T>; resolve: (value: T) => void } {
  let resolve: (value: T) => void = () => {};
  const promise = new Promise<T>((r) => {
    resolve = r;
  });
  return { promise, resolve };
}

it("a generator of another realm runs as a goroutine", async () => {
  const foreign = runInNewContext("(function* (wait, done) { done(yield* wait); })");
  expect(await new Promise((done) => go(foreign, awaiting(Promise.resolve(7)), done))).toBe(7);
});
