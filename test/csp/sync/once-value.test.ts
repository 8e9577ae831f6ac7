// onceFunc, onceValue and onceValues, after Go's sync/oncefunc_test.go.

import { describe, expect, expectTypeOf, it } from "vitest";
import { Gosched, type Operation } from "../../../src/gen.ts";
import {
  Goexit,
  go,
  OnceWithinItselfError,
  onceFunc,
  onceValue,
  onceValues,
  WaitGroup,
} from "../../../src/index.ts";
import { collectGarbage } from "../../runtime/garbage.ts";

const makers = [
  ["onceFunc", onceFunc],
  ["onceValue", onceValue],
  ["onceValues", onceValues],
] as unknown as readonly (readonly [string, (fn: () => unknown) => () => unknown])[];

describe("plain functions", () => {
  it("TestOnceFunc: calls the function only the first time", () => {
    let calls = 0;
    const f = onceFunc(() => void calls++);
    for (let i = 0; i < 10; i++) f();
    expect(calls).toBe(1);
  });

  it("TestOnceValue: returns the first result every time", () => {
    let calls = 0;
    const f = onceValue(() => ++calls);
    expect([f(), f(), f()]).toEqual([1, 1, 1]);
    expectTypeOf(f).toEqualTypeOf<() => number>();
  });

  it("TestOnceValues: returns the first results every time", () => {
    let calls = 0;
    const f = onceValues(() => [++calls, `${calls}`]);
    const [number, text] = f();
    expect([number, text]).toEqual([1, "1"]);
    expect(f()).toEqual([1, "1"]);
    expectTypeOf(number).toEqualTypeOf<number>();
    expectTypeOf(text).toEqualTypeOf<string>();
  });

  it.each(makers)(
    "TestOnceFuncPanic, TestOnceValuePanic, TestOnceValuesPanic: %s",
    (_name, make) => {
      let calls = 0;
      const oops = new Error("oops");
      const f = make(() => {
        calls++;
        throw oops;
      });
      for (let i = 0; i < 3; i++) expect(f).toThrow(oops);
      expect(calls).toBe(1);
    },
  );

  it("TestOnceFuncPanicNil: throws undefined every time if the function threw undefined", () => {
    const nothing: unknown = undefined;
    const f = onceFunc((): void => {
      throw nothing;
    });
    const thrown: unknown[] = [];
    for (let i = 0; i < 2; i++) {
      try {
        f();
      } catch (error) {
        thrown.push(error);
      }
    }
    expect(thrown).toEqual([undefined, undefined]);
  });

  it("TestOnceFuncGoexit: does not call the function a second time", async () => {
    let calls = 0;
    let returned = 0;
    const f = onceFunc((): void => {
      calls++;
      Goexit();
    });
    const wg = new WaitGroup();
    for (let i = 0; i < 2; i++) {
      wg.go(() => {
        f();
        returned++;
      });
    }
    await wg.wait();
    expect({ calls, returned }).toEqual({ calls: 1, returned: 0 });
  });

  it("TestOnceFuncPanicTraceback: the error's stack shows where it was thrown", () => {
    function onceFuncPanic(): void {
      throw new Error("x");
    }
    let stack: string | undefined;
    try {
      onceFunc(onceFuncPanic)();
    } catch (error) {
      stack = (error as Error).stack;
    }
    expect(stack).toContain("onceFuncPanic");
  });

  it.each(makers)("TestOnceXGC: %s releases the function after the call", async (_name, make) => {
    const [f, ref] = (() => {
      const captured = { bytes: new Uint8Array(1024) };
      return [make(() => void captured.bytes.fill(1)), new WeakRef(captured)];
    })();
    f();
    await collectGarbage();
    expect(ref.deref()).toBeUndefined();
    f();
  });

  it.each(makers)("%s throws if the function calls itself through it", (_name, make) => {
    const f: () => unknown = make(() => f());
    expect(f).toThrow(OnceWithinItselfError);
    expect(f).toThrow("sync: anonymous calls itself through its once function");
  });
});

describe("async functions", () => {
  it("share one promise", async () => {
    let calls = 0;
    const f = onceValue(async () => {
      await Promise.resolve();
      return ++calls;
    });
    expect(await Promise.all([f(), f(), f()])).toEqual([1, 1, 1]);
    expectTypeOf(f).toEqualTypeOf<() => Promise<number>>();
    expectTypeOf(onceFunc(async () => 1)).toEqualTypeOf<() => Promise<void>>();
  });

  it("share one error", async () => {
    let calls = 0;
    const oops = new Error("oops");
    const f = onceFunc(async () => {
      calls++;
      throw oops;
    });
    for (let i = 0; i < 3; i++) await expect(f()).rejects.toBe(oops);
    expect(calls).toBe(1);
  });
});

describe("generator functions", () => {
  it("share one outcome, for which later callers wait", async () => {
    let calls = 0;
    const f = onceValue(function* () {
      yield* Gosched();
      calls++;
      yield* Gosched();
      return calls;
    });
    expectTypeOf(f).toEqualTypeOf<() => Operation<number>>();
    const got: number[] = [];
    const wg = new WaitGroup();
    for (let i = 0; i < 3; i++) {
      wg.go(function* () {
        got.push(yield* f());
      });
    }
    await wg.wait();
    wg.go(function* () {
      got.push(yield* f());
    });
    await wg.wait();
    expect(got).toEqual([1, 1, 1, 1]);
  });

  it("share one error", async () => {
    let calls = 0;
    const oops = new Error("oops");
    const f = onceValues(function* () {
      calls++;
      yield* Gosched();
      throw oops;
    });
    const caught: unknown[] = [];
    const wg = new WaitGroup();
    for (let i = 0; i < 3; i++) {
      wg.go(function* () {
        try {
          yield* f();
        } catch (error) {
          caught.push(error);
        }
      });
    }
    await wg.wait();
    expect(caught).toEqual([oops, oops, oops]);
    expect(calls).toBe(1);
  });

  it("include plain functions that return a generator", async () => {
    let calls = 0;
    function* load(n: number) {
      calls++;
      yield* Gosched();
      return n;
    }
    const f = onceValue(() => load(3));
    const got: number[] = [];
    const wg = new WaitGroup();
    for (let i = 0; i < 2; i++) {
      go(function* () {
        got.push(yield* f());
        wg.done();
      });
      wg.add(1);
    }
    await wg.wait();
    expect({ got, calls }).toEqual({ got: [3, 3], calls: 1 });
  });
});

describe("types", () => {
  it("onceValues returns the function's tuple", () => {
    expectTypeOf(onceValues(() => [1, "a"])).toEqualTypeOf<() => [number, string]>();
    const load = onceValues(async (): Promise<[number, string]> => [1, "a"]);
    expectTypeOf(load).toEqualTypeOf<() => Promise<[number, string]>>();
    const steps = onceValues(function* (): Generator<never, [number, string], unknown> {
      yield* [];
      return [1, "a"];
    });
    expectTypeOf(steps).toEqualTypeOf<() => Operation<[number, string]>>();
    expect(steps()).toBe(steps());
  });
});
