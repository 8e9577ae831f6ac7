// excepthook: the cases of CPython's test_threading for errors that escape threads.

import { afterEach, beforeEach, describe, expect, it } from "vitest";
import {
  type ExceptHookArgs,
  excepthook,
  NotCallableError,
  SystemExit,
  setExcepthook,
  Thread,
} from "../../src/threading/index.ts";
import { captureStderr } from "./capture-stderr.ts";

let stderr: () => string;

beforeEach(() => {
  stderr = captureStderr();
});

afterEach(() => {
  setExcepthook(excepthook);
});

class FailingThread extends Thread {
  readonly #error: unknown;
  constructor(error: unknown) {
    super({ name: "excepthook thread" });
    this.#error = error;
  }
  override run(): never {
    throw this.#error;
  }
}

async function runToEnd(thread: Thread): Promise<void> {
  thread.start();
  await thread.join();
}

describe("an error that escapes a thread", () => {
  it("is written to standard error with the thread's name, the frames and the message", async () => {
    await runToEnd(new FailingThread(new RangeError("run failed")));
    const lines = stderr().trimEnd().split("\n");
    expect(lines[0]).toBe("Exception in thread excepthook thread:");
    expect(lines[1]).toBe("Traceback (most recent call first):");
    expect(lines[2]).toContain("excepthook.test.ts");
    expect(lines.at(-1)).toBe("RangeError: run failed");
  });

  it("is reported if it is thrown after an await", async () => {
    await runToEnd(
      new Thread({
        target: async () => {
          await Promise.resolve();
          throw new RangeError("later");
        },
      }),
    );
    expect(stderr()).toContain("RangeError: later");
  });

  it("is reported after its cause", async () => {
    const cause = new TypeError("the cause");
    await runToEnd(new FailingThread(new RangeError("the effect", { cause })));
    const text = stderr();
    expect(text.indexOf("TypeError: the cause")).toBeGreaterThan(0);
    expect(text.indexOf("The above exception was the direct cause")).toBeGreaterThan(
      text.indexOf("TypeError: the cause"),
    );
    expect(text.trimEnd().endsWith("RangeError: the effect")).toBe(true);
  });

  it("is reported without the source of a cause method", async () => {
    const error = new RangeError("saving", { cause: () => "the source" });
    await runToEnd(new FailingThread(error));
    expect(stderr()).toContain("RangeError: saving");
    expect(stderr()).not.toContain("the source");
  });

  it("is reported once if it is its own cause", async () => {
    const error = new RangeError("in a circle");
    error.cause = error;
    await runToEnd(new FailingThread(error));
    expect(stderr().match(/in a circle/g)).toHaveLength(1);
  });

  it.each([
    ["undefined", undefined, "thrown: undefined"],
    ["a string", "oops", "thrown: oops"],
    ["an object without a prototype", Object.create(null), "thrown: {}"],
  ])("is reported if it is %s", async (_, thrown, text) => {
    await runToEnd(new FailingThread(thrown));
    expect(stderr()).toBe(`Exception in thread excepthook thread:\n${text}\n`);
  });

  it("ends the thread and wakes its joiners, but not the process", async () => {
    const thread = new FailingThread(new Error("run failed"));
    await runToEnd(thread);
    expect(thread.isAlive()).toBe(false);
  });

  it("is ignored if it is a SystemExit", async () => {
    await runToEnd(new FailingThread(new SystemExit(1)));
    expect(stderr()).toBe("");
  });
});

describe("a custom excepthook", () => {
  it("is called with all arguments while the thread is alive, and replaces the report", async () => {
    const calls: (ExceptHookArgs & { alive: boolean })[] = [];
    const error = new RangeError("run failed");
    const thread = new FailingThread(error);
    expect(setExcepthook((args) => calls.push({ ...args, alive: thread.isAlive() }))).toBe(
      excepthook,
    );
    await runToEnd(thread);
    expect(calls).toHaveLength(1);
    expect(calls[0]).toMatchObject({ excType: RangeError, excValue: error, alive: true });
    expect(calls[0]?.excTraceback).toContain("excepthook.test.ts");
    expect(calls[0]?.thread).toBe(thread);
    expect(stderr()).toBe("");
  });

  it("has its own error reported", async () => {
    setExcepthook(() => {
      throw new TypeError("hook failed");
    });
    await runToEnd(new FailingThread(new RangeError("run failed")));
    const text = stderr();
    expect(text.startsWith("Exception in threading.excepthook:\n")).toBe(true);
    expect(text).toContain("TypeError: hook failed");
    expect(text).not.toContain("run failed");
  });

  it("can be replaced by the default one", async () => {
    const hook = () => {};
    setExcepthook(hook);
    expect(setExcepthook(excepthook)).toBe(hook);
    await runToEnd(new FailingThread(new RangeError("run failed")));
    expect(stderr()).toContain("RangeError: run failed");
  });

  it("must be a function", () => {
    expect(() => setExcepthook(null as never)).toThrow(NotCallableError);
  });
});

describe("the default excepthook", () => {
  it("reports an error of an unknown thread", () => {
    const excValue = new RangeError("bug");
    excepthook({ excType: RangeError, excValue, excTraceback: undefined, thread: undefined });
    expect(stderr()).toContain("Exception in thread (unknown):\n");
    expect(stderr()).toContain("RangeError: bug");
  });
});
