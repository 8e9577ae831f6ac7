// Once, after Go's sync/once_test.go.

import { describe, expect, it } from "vitest";
import { SharedOnce } from "../../../src/csp/parallel/index.ts";
import { doOnce, recv } from "../../../src/gen.ts";
import { chan, Goexit, go, NotAFunctionError, Once, WaitGroup } from "../../../src/index.ts";
import { thrownBy } from "../../runtime/steps.ts";
import { localAndShared, parked, waitsOn } from "./kinds.ts";

const onces = localAndShared({ Once }, { Once: SharedOnce });

describe.each(onces)("Once $of in $name goroutines", ({ run, Once }) => {
  it("TestOnce: one of ten callers runs its function, and all return after it", () =>
    run(function* (w) {
      const once = new Once();
      const found = chan<number>();
      let one = 0;
      for (let i = 0; i < 10; i++) {
        w.go(function* (w) {
          yield* w.once(once, () => {
            one++;
          });
          yield* w.send(found, one);
        });
      }
      for (let i = 0; i < 10; i++) expect(yield* w.recv(found)).toBe(1);
      expect(one).toBe(1);
    }));

  it("TestOncePanic: a function that throws counts as called, and only its caller gets the error", () =>
    run(function* (w) {
      const once = new Once();
      const failed = new Error("failed");
      const fail = () => {
        throw failed;
      };
      expect(yield* thrownBy(w.once(once, fail))).toBe(failed);
      let again = false;
      yield* w.once(once, () => {
        again = true;
      });
      expect(again).toBe(false);
    }));

  it("callers that arrive while the function runs wait for it to end", () =>
    run(function* (w) {
      const once = new Once();
      const gate = chan<never>();
      const begun = chan<boolean>();
      const found = chan<string>();
      let state = "not begun";
      for (let i = 0; i < 3; i++) {
        w.go(function* (w) {
          yield* w.once(
            once,
            w.fn(function* (w) {
              state = "begun";
              yield* w.send(begun, true);
              yield* w.recv(gate);
              yield* w.gosched();
              state = "done";
            }),
          );
          yield* w.send(found, state);
        });
      }
      yield* w.recv(begun);
      yield* parked(w, once, 2);
      expect(state).toBe("begun");
      expect(found.tryRecv()).toBeUndefined();
      gate.close();
      for (let i = 0; i < 3; i++) expect(yield* w.recv(found)).toBe("done");
    }));

  it("waiting callers do not get the function's error", () =>
    run(function* (w) {
      const once = new Once();
      const gate = chan<never>();
      const outcomes = chan<unknown>();
      const failed = new Error("failed");
      for (let i = 0; i < 3; i++) {
        w.go(function* (w) {
          try {
            yield* w.once(
              once,
              w.fn(function* (w) {
                yield* w.recv(gate);
                throw failed;
              }),
            );
            yield* w.send(outcomes, "done");
          } catch (error) {
            yield* w.send(outcomes, error);
          }
        });
      }
      yield* parked(w, once, 2);
      gate.close();
      const all = [yield* w.recv(outcomes), yield* w.recv(outcomes), yield* w.recv(outcomes)];
      expect(all.filter((outcome) => outcome === failed)).toHaveLength(1);
      expect(all.filter((outcome) => outcome === "done")).toHaveLength(2);
    }));

  it("Goexit in the function ends its caller, and the function counts as called", () =>
    run(function* (w) {
      const once = new Once();
      const wg = new WaitGroup();
      let wentOn = false;
      wg.go(
        w.fn(function* (w) {
          yield* w.once(once, () => Goexit());
          wentOn = true;
        }),
      );
      yield* w.wait(wg);
      let again = false;
      yield* w.once(once, () => {
        again = true;
      });
      expect({ wentOn, again }).toEqual({ wentOn: false, again: false });
    }));

  const functions: readonly [kind: string, fn: (log: string[]) => () => never][] = [
    ["a plain function", (log) => () => log.push("ended") as never],
    [
      "an async function",
      (log) =>
        (async () => {
          await Promise.resolve();
          log.push("ended");
        }) as () => never,
    ],
    [
      "a generator function",
      (log) =>
        function* () {
          yield* doOnce(new Once(), () => {});
          log.push("ended");
        } as () => never,
    ],
  ];

  it.each(functions)("calls %s", (_kind, fn) =>
    run(function* (w) {
      const log: string[] = [];
      yield* w.once(new Once(), fn(log));
      expect(log).toEqual(["ended"]);
    }),
  );

  it.each([
    ["an async function", (error: Error) => async () => Promise.reject(error)],
    [
      "a generator function",
      (error: Error) =>
        function* () {
          yield* doOnce(new Once(), () => {});
          throw error;
        },
    ],
  ])("throws the error of %s to its caller", (_kind, fn) =>
    run(function* (w) {
      const failed = new Error("failed");
      expect(yield* thrownBy(w.once(new Once(), fn(failed)))).toBe(failed);
    }),
  );

  it("a cancelled caller does not affect the function or the other callers", () =>
    run(function* (w) {
      const once = new Once();
      const gate = chan<never>();
      const controller = new AbortController();
      const outcomes = chan<unknown>();
      const begun = chan<boolean>();
      w.go(function* (w) {
        yield* w.once(
          once,
          w.fn(function* (w) {
            yield* w.send(begun, true);
            yield* w.recv(gate);
          }),
        );
        yield* w.send(outcomes, "done");
      });
      yield* w.recv(begun);
      // The first caller also waits on `once` if its function is of the other kind.
      const before = waitsOn(once);
      w.go(function* (w) {
        try {
          yield* w.once(once, () => {}, controller.signal);
        } catch (error) {
          yield* w.send(outcomes, error);
        }
      });
      yield* parked(w, once, before + 1);
      controller.abort("gave up");
      expect(yield* w.recv(outcomes)).toBe("gave up");
      gate.close();
      expect(yield* w.recv(outcomes)).toBe("done");
    }));

  it("a call that is already cancelled rejects, and calls nothing", () =>
    run(function* (w) {
      const once = new Once();
      let calls = 0;
      const count = () => void calls++;
      expect(yield* thrownBy(w.once(once, count, AbortSignal.abort("no")))).toBe("no");
      yield* w.once(once, count);
      expect(calls).toBe(1);
    }));
});

describe.each([
  { of: "of one thread", Once },
  { of: "that threads share", Once: SharedOnce },
])("Once $of", ({ Once }) => {
  it("calls a plain function before it returns the promise", async () => {
    let calls = 0;
    const once = new Once();
    const done = once.do(() => void calls++);
    expect(calls).toBe(1);
    await done;
  });

  it("rejects a value that is not a function, and can still be used", async () => {
    const once = new Once();
    await expect(once.do(3 as never)).rejects.toThrow(NotAFunctionError);
    expect(() => doOnce(once, 3 as never)).toThrow(NotAFunctionError);
    let calls = 0;
    await once.do(() => void calls++);
    expect(calls).toBe(1);
  });

  it("runs a generator function as a goroutine when an async function calls it", async () => {
    const ch = chan<string>();
    go(async () => {
      await ch.send("hello");
    });
    let heard: string | undefined;
    await new Once().do(function* () {
      heard = yield* recv(ch);
    });
    expect(heard).toBe("hello");
  });
});
