// ProcessPoolExecutor: the cases that need worker threads. The others are in executors.isolated.test.ts.

import { afterAll, describe, expect, it } from "vitest";
import {
  BrokenExecutor,
  BrokenProcessPool,
  NotCallableError,
} from "../../../src/threading/index.ts";
import {
  CannotCrossError,
  NotPortableError,
  ProcessPoolExecutor,
} from "../../../src/threading/os/index.ts";
import { captureStderr } from "../capture-stderr.ts";
import * as calls from "./calls.ts";
import { initializeLate } from "./slow-initializer.ts";
import { exitAbruptly } from "./targets.ts";

// Shared by the tests that do not shut it down, because workers take a while to start.
const pool = new ProcessPoolExecutor({ maxWorkers: 2 });
afterAll(() => pool.shutdown());

describe("a ProcessPoolExecutor", () => {
  it("throws the error of a call, with its cause and stack", async () => {
    const error = await pool.submit(calls.fail, "bad operand").exception();
    expect(error).toBeInstanceOf(TypeError);
    expect(error).toMatchObject({ message: "bad operand", cause: { message: "because" } });
    expect((error as Error).stack).toContain("calls.ts");
    const unsupported = await pool.submit(calls.returnFunction).exception();
    expect(unsupported).toMatchObject({ name: "CannotCrossError" });
  });

  it("shares a signal without goroutine-kit/parallel", async () => {
    const { signal } = new AbortController();
    expect(await pool.submit(calls.resolveTo, signal).result()).toBe(signal);
  });

  it("rejects a function or argument that cannot be sent", () => {
    expect(() => pool.submit("f" as never)).toThrow(NotCallableError);
    expect(() => pool.submit(() => 1)).toThrow(NotPortableError);
    expect(() => pool.submit(calls.resolveTo, () => {})).toThrow(CannotCrossError);
  });
});

describe("the initializer of a ProcessPoolExecutor", { tags: "slow-platform" }, () => {
  it("calls the initializer first, even if its module takes longer to import", async () => {
    await using own = new ProcessPoolExecutor({ maxWorkers: 1, initializer: initializeLate });
    expect(await own.submit(calls.initializerArgument).result()).toBe("late");
  });

  it("test_initializer: breaks the pool if it fails", async () => {
    const stderr = captureStderr();
    const own = new ProcessPoolExecutor({ maxWorkers: 1, initializer: calls.failToInitialize });
    const future = own.submit(calls.multiply, 1, 1);
    await expect(future.result()).rejects.toThrow(BrokenProcessPool);
    expect(() => own.submit(calls.multiply, 1, 1)).toThrow(BrokenProcessPool);
    await own.shutdown();
    expect(stderr()).toMatch(/^Exception in initializer:.*Error: no such database/s);
  });
});

describe("the end of a ProcessPoolExecutor", { tags: "slow-platform" }, () => {
  it("test_killed_child: is broken when a worker ends abruptly", async () => {
    const own = new ProcessPoolExecutor({ maxWorkers: 1 });
    const futures = [own.submit(exitAbruptly), own.submit(calls.multiply, 6, 7)];
    for (const future of futures) await expect(future.result()).rejects.toThrow(BrokenProcessPool);
    await expect(futures[0]?.result()).rejects.toThrow(
      "A process in the process pool was terminated abruptly",
    );
    expect(() => own.submit(calls.multiply, 2, 8)).toThrow(BrokenExecutor);
    await own.shutdown();
  });
});
