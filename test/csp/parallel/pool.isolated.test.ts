// Parallel functions on the worker pool: their arguments, results and errors.

import { threadId } from "node:worker_threads";
import { afterAll, describe, expect, it } from "vitest";
import { go } from "../../../src/csp/go.ts";
import {
  CannotCrossError,
  GOMAXPROCS,
  sharedChan,
  shutdown,
} from "../../../src/csp/parallel/index.ts";
import { WaitGroup } from "../../../src/csp/sync/index.ts";
import {
  add,
  addOnAnother,
  blockUntilClosed,
  double,
  echo,
  fail,
  increment,
  threadInfo,
  throwValue,
} from "./functions.ts";

afterAll(shutdown);

describe("a parallel function", () => {
  it("resolves to its result, for async functions and generators", async () => {
    expect(await add(2, 3)).toBe(5);
    expect(await double(21)).toBe(42);
  });

  it("runs on another thread", async () => {
    const info = await threadInfo();
    expect(info.isMainThread).toBe(false);
    expect(info.thread).not.toBe(threadId);
  });

  it("rejects with its error, including the name, stack, cause and properties", async () => {
    const error = await fail("no luck").then(
      () => undefined,
      (thrown: unknown) => thrown as Error & { code: string },
    );
    expect(error).toMatchObject({ name: "OddError", message: "no luck", code: "ODD" });
    expect(error?.stack).toContain("functions.ts");
    expect(error?.stack).toMatch(/at worker \d+$/);
    expect(error?.cause).toBeInstanceOf(RangeError);
  });

  it.each([["a string"], [7], [null], [{ a: 1 }]])("rejects with a thrown %j", async (value) => {
    await expect(throwValue(value)).rejects.toEqual(value);
  });

  it("can call another parallel function", { tags: "slow-platform" }, async () => {
    expect(await addOnAnother(41)).toBe(42);
  });

  it("rejects an argument that cannot be sent, with its path", async () => {
    const bad = { deep: [1, () => {}] };
    await expect(echo(bad)).rejects.toThrow(CannotCrossError);
    await expect(echo(bad)).rejects.toMatchObject({ path: expect.stringContaining("deep[1]") });
  });

  it("copies its arguments at the time of the call", async () => {
    const value = { n: 1 };
    const answer = echo(value);
    value.n = 2;
    expect(await answer).toEqual({ n: 1 });
  });

  it("supports 5,000 concurrent calls", { tags: "slow-platform" }, async () => {
    const sums = await Promise.all(Array.from({ length: 5000 }, (_, i) => add(i, 1)));
    expect(sums).toEqual(Array.from({ length: 5000 }, (_, i) => i + 1));
  });
});

describe("WaitGroup.go with a parallel function", () => {
  it("runs it on a worker and waits for it", async () => {
    const [from, to] = [sharedChan<number>(), sharedChan<number>(2)];
    const wg = new WaitGroup();
    wg.go(increment, from, to);
    go(async () => {
      for (let n = 0; n < 100; n++) await from.send(n);
      from.close();
    });
    const got: number[] = [];
    for await (const n of to) got.push(n);
    expect(got).toEqual(Array.from({ length: 100 }, (_, i) => i + 1));
    await wg.wait();
  });
});

describe("GOMAXPROCS", () => {
  it("sets the number of workers and returns the previous one", async () => {
    const before = GOMAXPROCS(3);
    const [arrived, gate] = [sharedChan<number>(3), sharedChan<never>()];
    const calls = [1, 2, 3].map(() => blockUntilClosed(arrived, gate));
    const threads = new Set([await arrived.recv(), await arrived.recv(), await arrived.recv()]);
    expect(threads.size).toBe(3);
    gate.close();
    await Promise.all(calls);
    expect(GOMAXPROCS(before)).toBe(3);
  });
});
