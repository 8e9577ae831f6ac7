// errgroup, after golang.org/x/sync/errgroup's errgroup_test.go. Go distinguishes errors and panics; here
// both are what a goroutine of the group throws. It may also return an Error.

import { describe, expect, it } from "vitest";
import * as gen from "../../../src/gen.ts";
import {
  background,
  Canceled,
  cause,
  chan,
  errgroup,
  Goexit,
  Gosched,
  LimitError,
  LimitInUseError,
  NotAFunctionError,
  recv,
  sleep,
  trySelect,
} from "../../../src/index.ts";
import { simulate } from "../../../src/testing/index.ts";
import { thrownBy } from "../../runtime/steps.ts";
import { thenable } from "../../runtime/thenable.ts";
import { kinds, type Operations, parked } from "./kinds.ts";

const { goInGroup } = gen;
const err1 = new Error("errgroup_test: 1");
const err2 = new Error("errgroup_test: 2");

/** Functions of the goroutine's kind that fail with `error`, by throwing and by returning it. */
const waysToFail: readonly (readonly [
  way: string,
  fn: (w: Operations, error: Error | undefined) => errgroup.MemberFunction,
])[] = [
  [
    "throw",
    (w, error) =>
      w.fn(function* (w) {
        yield* w.gosched();
        if (error !== undefined) throw error;
      }),
  ],
  [
    "return",
    (w, error) =>
      w.fn(function* (w) {
        yield* w.gosched();
        return error;
      }),
  ],
];

describe.each(kinds)("errgroup in $name goroutines", ({ run }) => {
  describe.each(waysToFail)("whose members %s their errors", (_way, fn) => {
    it.each([[[]], [[undefined]], [[err1]], [[err1, undefined]], [[err1, undefined, err2]]])(
      "TestZeroGroup: wait throws the first error of %j, each time",
      (errors) =>
        run(function* (w) {
          const group = new errgroup.Group();
          let first: Error | undefined;
          for (const error of errors) {
            yield* w.member(group, fn(w, error));
            first ??= error;
            expect(yield* thrownBy(w.wait(group))).toBe(first);
          }
          expect(yield* thrownBy(w.wait(group))).toBe(first);
        }),
    );

    it.each([[[]], [[undefined]], [[err1]], [[err1, undefined]]])(
      "TestWithContext, TestCancelCause: the context is cancelled after wait, errors %j",
      (errors) =>
        run(function* (w) {
          const [group, ctx] = errgroup.withContext(background());
          for (const error of errors) expect(group.tryGo(fn(w, error))).toBe(true);
          const first = errors.find((error) => error !== undefined);
          expect(yield* thrownBy(w.wait(group))).toBe(first);
          expect(trySelect({ done: recv(ctx.done()) })).toBeDefined();
          expect(ctx.err()).toBeInstanceOf(Error);
          expect(cause(ctx)).toBe(first ?? ctx.err());
        }),
    );
  });

  it("TestWithContext: the first error cancels the context of the others at once", () =>
    run(function* (w) {
      const [group, ctx] = errgroup.withContext(background());
      const never = chan<never>();
      const stopped = chan<unknown>(1);
      group.tryGo(
        w.fn(function* (w) {
          try {
            yield* w.recv(never, ctx);
          } catch (error) {
            yield* w.send(stopped, error);
            throw error;
          }
        }),
      );
      group.tryGo(() => err1);
      expect(yield* thrownBy(w.wait(group))).toBe(err1);
      expect(yield* w.recv(stopped)).toBeDefined();
    }));

  it("TestTryGo: starts goroutines up to the limit", () =>
    run(function* (w) {
      const group = new errgroup.Group();
      const n = 42;
      const ch = chan<number>();
      const fn = w.fn(function* (w) {
        yield* w.send(ch, 1);
      });
      function* receive(count: number) {
        let sum = 0;
        for (let i = 0; i < count; i++) sum += (yield* w.recv(ch)) ?? 0;
        return sum;
      }
      group.setLimit(n);
      for (let i = 0; i < n; i++) expect(group.tryGo(fn)).toBe(true);
      expect(group.tryGo(fn)).toBe(false);
      expect(yield* receive(n)).toBe(n);
      yield* w.wait(group);

      expect(group.tryGo(fn)).toBe(true);
      yield* receive(1);
      yield* w.wait(group);

      group.setLimit(1);
      expect(group.tryGo(fn)).toBe(true);
      expect(group.tryGo(fn)).toBe(false);
      yield* receive(1);
      yield* w.wait(group);

      group.setLimit(0);
      for (let i = 0; i < 100; i++) expect(group.tryGo(fn)).toBe(false);
      yield* w.wait(group);
    }));

  it("TestGoLimit: go waits while the limit is reached", () =>
    run(function* (w) {
      const limit = 10;
      const group = new errgroup.Group();
      group.setLimit(limit);
      const gate = chan<never>();
      let active = 0;
      let most = 0;
      let calls = 0;
      // Opens the gate once the limit is reached and one more goroutine waits to start.
      w.go(function* (w) {
        yield* parked(w, group);
        while (active < limit) yield* w.gosched();
        gate.close();
      });
      for (let i = 0; i < 100; i++) {
        yield* w.member(
          group,
          w.fn(function* (w) {
            calls++;
            most = Math.max(most, ++active);
            yield* w.recv(gate);
            yield* w.gosched();
            active--;
          }),
        );
      }
      yield* w.wait(group);
      expect({ calls, most }).toEqual({ calls: 100, most: limit });
    }));

  it("callers waiting in go are served in order, and wait includes them", () =>
    run(function* (w) {
      const group = new errgroup.Group();
      const gate = chan<never>();
      const log: number[] = [];
      const started = chan<boolean>();
      group.setLimit(1);
      const member = (i: number) =>
        w.fn(function* (w) {
          log.push(i);
          yield* w.recv(gate);
        });
      yield* w.member(group, member(0));
      for (let i = 1; i <= 3; i++) {
        w.go(function* (w) {
          yield* w.member(group, member(i));
          yield* w.send(started, true);
        });
        yield* parked(w, group, i);
      }
      gate.close();
      yield* w.wait(group);
      expect(log).toEqual([0, 1, 2, 3]);
      for (let i = 1; i <= 3; i++) yield* w.recv(started);
    }));

  it("a member that throws sets the group's error and frees its slot", () =>
    run(function* (w) {
      const [group, ctx] = errgroup.withContext(background());
      const oops: unknown = "oops";
      group.setLimit(1);
      yield* w.member(group, () => {
        throw oops;
      });
      yield* w.member(group, () => {});
      expect(yield* thrownBy(w.wait(group))).toBe("oops");
      expect(cause(ctx)).toBe("oops");
    }));

  it("a member that calls Goexit ends without an error", () =>
    run(function* (w) {
      const group = new errgroup.Group();
      group.setLimit(1);
      let unwound = 0;
      for (let i = 0; i < 3; i++) {
        yield* w.member(
          group,
          w.fn(function* (w) {
            try {
              yield* w.gosched();
              Goexit();
            } finally {
              unwound++;
            }
          }),
        );
      }
      yield* w.wait(group);
      expect(unwound).toBe(3);
    }));

  it("a call of go that is cancelled while it waits starts nothing", () =>
    run(function* (w) {
      const group = new errgroup.Group();
      const controller = new AbortController();
      const gate = chan<never>();
      const outcomes = chan<unknown>();
      let calls = 0;
      group.setLimit(1);
      group.tryGo(
        w.fn(function* (w) {
          yield* w.recv(gate);
        }),
      );
      w.go(function* (w) {
        try {
          yield* w.member(group, () => void calls++, controller.signal);
        } catch (error) {
          yield* w.send(outcomes, error);
        }
      });
      yield* parked(w, group);
      controller.abort("gave up");
      expect(yield* w.recv(outcomes)).toBe("gave up");
      gate.close();
      yield* w.wait(group);
      expect(calls).toBe(0);
      expect(group.tryGo(() => {})).toBe(true);
    }));

  it("a cancelled wait does not affect the group or its context", () =>
    run(function* (w) {
      const [group, ctx] = errgroup.withContext(background());
      const controller = new AbortController();
      const gate = chan<never>();
      const outcomes = chan<unknown>();
      group.tryGo(
        w.fn(function* (w) {
          yield* w.recv(gate);
        }),
      );
      w.go(function* (w) {
        try {
          yield* w.wait(group, controller.signal);
        } catch (error) {
          yield* w.send(outcomes, error);
        }
      });
      for (let i = 0; i < 20; i++) yield* w.gosched();
      controller.abort("gave up");
      expect(yield* w.recv(outcomes)).toBe("gave up");
      expect(ctx.err()).toBeUndefined();
      gate.close();
      yield* w.wait(group);
      expect(ctx.err()).toBe(Canceled);
    }));

  it("a higher limit admits waiting callers", () =>
    run(function* (w) {
      const group = new errgroup.Group();
      const done = chan<boolean>();
      group.setLimit(0);
      for (let i = 1; i <= 2; i++) {
        w.go(function* (w) {
          yield* w.member(group, () => {});
          yield* w.send(done, true);
        });
        yield* parked(w, group, i);
      }
      group.setLimit(-1);
      yield* w.recv(done);
      expect(yield* w.recv(done)).toBe(true);
    }));
});

describe("errgroup.withResults", () => {
  const delays = [30, 10, 20, 0];

  it("returns the results in the order of the calls of go", () =>
    simulate(1, async () => {
      const [group, ctx] = errgroup.withResults<number>(background());
      group.setLimit(2);
      for (const ms of delays) {
        await group.go(async () => {
          await sleep(ms, ctx);
          return ms;
        });
      }
      const results: number[] = await group.wait();
      expect(results).toEqual(delays);
    }));

  it("returns the results of functions of every kind", () =>
    simulate(1, function* () {
      const [group] = errgroup.withResults<number | undefined>(background());
      yield* goInGroup(group, function* () {
        yield* gen.sleep(5);
        return 1;
      });
      yield* goInGroup(group, () => 2);
      yield* goInGroup(group, () => Goexit());
      yield* goInGroup(group, () => Promise.resolve(4));
      const results: (number | undefined)[] = yield* gen.wait(group);
      expect(results).toEqual([1, 2, undefined, 4]);
    }));

  it("throws the first error instead of returning results", async () => {
    const [group, ctx] = errgroup.withResults<string>(background());
    await group.go(() => "a");
    await group.go(() => err1);
    await expect(group.wait()).rejects.toBe(err1);
    expect(cause(ctx)).toBe(err1);
  });
});

describe("errgroup", () => {
  it("ends when a member has thrown an object that has no text", async () => {
    const thrown: unknown = Object.create(null);
    const group = new errgroup.Group();
    group.tryGo(() => {
      throw thrown;
    });
    await Gosched();
    expect(await group.wait().catch((error: unknown) => error === thrown)).toBe(true);
  });

  it("ends when the result of a member is a thenable that throws", async () => {
    const group = new errgroup.Group();
    group.tryGo(() =>
      thenable<void>(() => {
        throw err1;
      }),
    );
    await expect(group.wait()).rejects.toBe(err1);
  });

  it("rejects a new limit while goroutines of the group are active", async () => {
    const group = new errgroup.Group();
    const gate = chan<never>();
    for (let i = 0; i < 2; i++) await group.go(() => gate.recv());
    expect(() => group.setLimit(5)).toThrow(LimitInUseError);
    expect(() => group.setLimit(-1)).toThrow(
      "errgroup: modify limit while 2 goroutines in the group are still active",
    );
    gate.close();
    await group.wait();
    group.setLimit(5);
  });

  it.each([0.5, Number.NaN, Number.POSITIVE_INFINITY])("rejects the limit %d", (limit) => {
    const group = new errgroup.Group();
    expect(() => group.setLimit(limit)).toThrow(LimitError);
    expect(group.tryGo(() => {})).toBe(true);
  });

  it("rejects a value that is not a function, and starts nothing", async () => {
    const group = new errgroup.Group();
    await expect(group.go(3 as never)).rejects.toThrow(NotAFunctionError);
    expect(() => group.tryGo(3 as never)).toThrow(NotAFunctionError);
    expect(() => goInGroup(group, 3 as never)).toThrow(NotAFunctionError);
    group.setLimit(1);
  });
});
