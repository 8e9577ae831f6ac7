// Go's context.AfterFunc: TestAfterFuncCalledAfterCancel, ...AfterTimeout, ...Immediately,
// ...NotCalledAfterStop, ...CalledAsynchronously, and the TestCustomContextAfterFunc... of
// afterfunc_test.go.

import { describe, expect, it } from "vitest";
import {
  contextAfterFunc as afterFunc,
  background,
  Canceled,
  chan,
  NilParentError,
  NotAFunctionError,
  sleep,
  withCancel,
  withTimeout,
} from "../../../src/index.ts";
import { inVirtualTime, kinds } from "../time/kinds.ts";
import { WithAfterFunc } from "./wrapped.ts";

const HOUR_MS = 3_600_000;

describe("AfterFunc", () => {
  it.each(kinds)("calls the function in its own goroutine after cancel ($name)", ({ run }) =>
    run(function* (w) {
      const [ctx, cancel] = withCancel(background());
      const steps: string[] = [];
      const called = chan<void>();
      const stop = afterFunc(
        ctx,
        w.fn(function* (w) {
          steps.push("called");
          yield* w.send(called, undefined);
        }),
      );
      yield* w.sleep(10);
      cancel();
      steps.push("cancelled");
      yield* w.recv(called);
      expect(steps).toEqual(["cancelled", "called"]);
      expect(stop()).toBe(false);
    }),
  );

  it.each(kinds)("calls the function after a timeout ($name)", ({ run }) =>
    run(function* (w) {
      const [ctx] = withTimeout(background(), 10);
      const called = chan<string>();
      const call = w.fn(function* (w) {
        yield* w.send(called, "called");
      });
      afterFunc(ctx, call);
      expect(yield* w.recv(called)).toBe("called");
    }),
  );

  it.each(kinds)("calls the function at once if the context is already done ($name)", ({ run }) =>
    run(function* (w) {
      const [ctx, cancel] = withCancel(background());
      cancel();
      const called = chan<string>();
      const call = w.fn(function* (w) {
        yield* w.send(called, "called");
      });
      const stop = afterFunc(ctx, call);
      expect(stop()).toBe(false);
      expect(yield* w.recv(called)).toBe("called");
    }),
  );

  it.each(kinds)(
    "does not call the function after stop, which returns true once ($name)",
    ({ run }) =>
      run(function* (w) {
        const [ctx, cancel] = withCancel(background());
        let calls = 0;
        const stop = afterFunc(ctx, () => void calls++);
        expect([stop(), stop()]).toEqual([true, false]);
        cancel();
        yield* w.sleep(10);
        expect(calls).toBe(0);
      }),
  );

  it.each(kinds)(
    "does not call the function after a block that declares stop with using ($name)",
    ({ run }) =>
      run(function* (w) {
        const [ctx, cancel] = withCancel(background());
        let calls = 0;
        {
          using _stop = afterFunc(ctx, () => void calls++);
        }
        cancel();
        yield* w.sleep(10);
        expect(calls).toBe(0);
      }),
  );

  it.each(kinds)("never calls the function for the background context ($name)", ({ run }) =>
    run(function* (w) {
      let calls = 0;
      const stop = afterFunc(background(), () => void calls++);
      yield* w.sleep(HOUR_MS);
      expect([calls, stop()]).toEqual([0, true]);
    }),
  );

  it("calls the function when the parent of its context is cancelled", async () => {
    const calls: string[] = [];
    await inVirtualTime(1, async () => {
      const [parent, cancel] = withCancel(background());
      afterFunc(withCancel(parent)[0], () => void calls.push("called"));
      cancel();
      await sleep(1);
    });
    expect(calls).toEqual(["called"]);
  });

  it("panics with an error that escapes the function", async () => {
    const oops = new Error("oops");
    const run = inVirtualTime(1, async () => {
      const [ctx] = withTimeout(background(), 1);
      afterFunc(ctx, () => {
        throw oops;
      });
      await chan().recv();
    });
    await expect(run).rejects.toBe(oops);
  });

  it("rejects a value that is not a function, and a nil context", () => {
    expect(() => afterFunc(background(), undefined as never)).toThrow(NotAFunctionError);
    expect(() => afterFunc(null as never, () => {})).toThrow(NilParentError);
  });
});

describe("CustomContextAfterFunc", () => {
  const make = () => new WithAfterFunc(background());

  it.each(kinds)(
    "cancels contexts derived from a parent that has its own afterFunc ($name)",
    ({ run }) =>
      run(function* (w) {
        const parent = make();
        const [canceled] = withCancel(parent);
        const [timed] = withTimeout(parent, HOUR_MS);
        const called = chan<string>();
        const call = w.fn(function* (w) {
          yield* w.send(called, "called");
        });
        afterFunc(parent, call);
        expect(parent.functions.size).toBe(3);
        parent.end(Canceled);
        yield* w.recv(canceled.done());
        yield* w.recv(timed.done());
        expect(yield* w.recv(called)).toBe("called");
        expect([canceled.err(), timed.err()]).toEqual([Canceled, Canceled]);
      }),
  );

  it("removes its function from the parent once the derived context is done", () => {
    const parent = make();
    const [, cancel1] = withCancel(parent);
    const [, cancel2] = withTimeout(parent, HOUR_MS);
    const stop = afterFunc(parent, () => {});
    expect(parent.functions.size).toBe(3);
    cancel1();
    expect(parent.functions.size).toBe(2);
    cancel2();
    expect(parent.functions.size).toBe(1);
    stop();
    expect(parent.functions.size).toBe(0);
  });
});
