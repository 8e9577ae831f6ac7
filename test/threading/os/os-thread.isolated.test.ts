// OsThread: the cases of CPython's test_threading for Thread, on OS threads.

import { threadId } from "node:worker_threads";
import { afterEach, describe, expect, it } from "vitest";
import {
  activeCount,
  type ExceptHookArgs,
  enumerate,
  getIdent,
  NotCallableError,
  RuntimeError,
  setExcepthook,
  sleep,
  Thread,
} from "../../../src/threading/index.ts";
import {
  CannotCrossError,
  NotPortableError,
  OsThread,
  PoisonedLockError,
  portable,
  SharedBarrier,
  SharedBoundedSemaphore,
  SharedEvent,
  SharedLock,
  SharedQueue,
  SharedRLock,
  SharedSemaphore,
  WorkerDiedError,
} from "../../../src/threading/os/index.ts";
import * as targets from "./targets.ts";

/** Replaces the excepthook until the end of the test. Returns the calls that the new one gets. */
function recordErrors(): ExceptHookArgs[] {
  const calls: ExceptHookArgs[] = [];
  previousHook = setExcepthook((args) => calls.push(args));
  return calls;
}
let previousHook: ((args: ExceptHookArgs) => void) | undefined;

afterEach(() => {
  if (previousHook !== undefined) setExcepthook(previousHook);
  previousHook = undefined;
});

describe.each([
  ["a Thread", Thread],
  ["an OsThread", OsThread as typeof Thread],
])("%s", (_, Kind) => {
  it("is a Thread: alive, counted and listed from start to end", {
    tags: "slow-platform",
  }, async () => {
    const event = new SharedEvent();
    const count = activeCount();
    const thread = new Kind({ target: targets.awaitEvent, args: [event] });
    expect(thread).toBeInstanceOf(Thread);
    expect([thread.isAlive(), thread.ident]).toEqual([false, undefined]);
    thread.start();
    expect(thread.isAlive()).toBe(true);
    expect(enumerate()).toContain(thread);
    expect(activeCount()).toBe(count + 1);
    event.set();
    await thread.join();
    expect(thread.isAlive()).toBe(false);
    expect(activeCount()).toBe(count);
  });

  it("is named after its number and its target by default", () => {
    expect(new Kind({ target: targets.fail, args: [""] }).name).toMatch(/^Thread-\d+ \(fail\)$/);
    expect(new Kind({ target: targets.nothing, name: "n" }).name).toBe("n");
  });

  it("can be started only once", { tags: "slow-platform" }, async () => {
    const thread = new Kind({ target: targets.nothing });
    thread.start();
    expect(() => thread.start()).toThrow(RuntimeError);
    expect(() => thread.start()).toThrow("threads can only be started once");
    await thread.join();
    expect(() => thread.start()).toThrow(RuntimeError);
  });

  it("cannot change its daemon status after the start", { tags: "slow-platform" }, async () => {
    const thread = new Kind({ target: targets.nothing, daemon: true });
    expect(thread.daemon).toBe(true);
    thread.start();
    expect(() => {
      thread.daemon = false;
    }).toThrow("cannot set daemon status of active thread");
    await thread.join();
  });

  it("knows its ident, and starts threads with other idents", {
    tags: "slow-platform",
  }, async () => {
    const idents: unknown[] = [getIdent()];
    for (const daemon of [false, true]) {
      const queue = new SharedQueue<unknown>();
      const thread = new Kind({ target: targets.reportIdents, args: [queue], daemon });
      thread.start();
      await thread.join();
      // If the target of an OsThread were a daemon, so would be the threads that it starts, which would end with it.
      expect(queue.getNowait()).toEqual([
        thread.ident,
        thread.ident,
        daemon && !(thread instanceof OsThread),
      ]);
      idents.push(thread.ident, queue.getNowait());
    }
    expect(new Set(idents).size).toBe(5);
  });
});

describe("an OsThread", () => {
  it("runs its target with its arguments, on another OS thread", async () => {
    const seen = recordErrors();
    const queue = new SharedQueue<unknown>();
    const thread = new OsThread({ target: targets.putAll, args: [queue, 1, { two: [2n] }] });
    thread.start();
    await thread.join();
    expect([queue.getNowait(), queue.getNowait()]).toEqual([1, { two: [2n] }]);
    const other = new OsThread({ target: targets.reportThread, args: [queue], name: "other" });
    other.start();
    const [id, name] = (await queue.get()) as [number, string];
    expect(id).not.toBe(threadId);
    expect(name).toBe("other");
    await other.join();
    expect(seen).toEqual([]);
  });

  it("lives while its target waits for an AbortSignal.timeout", {
    tags: "slow-platform",
  }, async () => {
    const seen = recordErrors();
    const thread = new OsThread({ target: targets.timeOut });
    thread.start();
    await thread.join();
    expect(seen).toEqual([]);
  });

  it("can be joined by a blocking thread", { tags: "slow-platform" }, () => {
    const thread = new OsThread({ target: targets.nothing });
    thread.start();
    thread.joinSync();
    expect(thread.isAlive()).toBe(false);
  });

  it("is still alive after a join times out", { tags: "slow-platform" }, async () => {
    const event = new SharedEvent();
    const thread = new OsThread({ target: targets.waitForEvent, args: [event] });
    thread.start();
    thread.joinSync(1);
    expect(thread.isAlive()).toBe(true);
    await thread.join(1);
    expect(thread.isAlive()).toBe(true);
    event.set();
    await thread.join();
  });

  it("cannot be joined before it is started", async () => {
    const thread = new OsThread({ target: targets.nothing });
    await expect(thread.join()).rejects.toThrow("cannot join thread before it is started");
    expect(() => thread.joinSync()).toThrow("cannot join thread before it is started");
  });

  it("requires a target marked by portable", () => {
    expect(() => new OsThread({ target: "work" as never })).toThrow(NotCallableError);
    expect(() => new OsThread({ target: () => {} })).toThrow(NotPortableError);
  });

  it("does not compile with a target whose parameters cannot be sent", () => {
    const { url } = import.meta;
    // @ts-expect-error a function
    expect(portable(url, (callback: () => void) => callback())).toBeTypeOf("function");
    // @ts-expect-error a WeakSet within an object
    expect(portable(url, (deep: { readonly in: WeakSet<object>[] }) => deep)).toBeTypeOf(
      "function",
    );
    expect(portable(url, (lock: SharedLock, n: number) => [lock, n])).toBeTypeOf("function");
  });

  it("rejects an argument that cannot be sent, and does not start", () => {
    const thread = new OsThread({ target: targets.throwValue, args: [() => {}] });
    expect(() => thread.start()).toThrow(CannotCrossError);
    expect([thread.ident, thread.isAlive()]).toEqual([undefined, false]);
  });
});

describe("an error that escapes the target of an OsThread", { tags: "slow-platform" }, () => {
  it("reaches the excepthook once, with the thread and the stack", async () => {
    const seen = recordErrors();
    const thread = new OsThread({ target: targets.fail, args: ["no such file"] });
    thread.start();
    await thread.join();
    expect(seen).toHaveLength(1);
    const [{ excValue, thread: reported } = {} as ExceptHookArgs] = seen;
    expect(excValue).toMatchObject({ name: "RuntimeError", message: "no such file" });
    expect((excValue as Error).stack).toContain("targets.ts");
    expect(reported).toBe(thread);
  });

  it("may be any value", async () => {
    const seen = recordErrors();
    const threads = [["a", 1], null].map(
      (value) => new OsThread({ target: targets.throwValue, args: [value] }),
    );
    for (const thread of threads) thread.start();
    for (const thread of threads) await thread.join();
    expect(seen.map(({ excValue }) => excValue)).toEqual(expect.arrayContaining([["a", 1], null]));
  });

  it("keeps its name and code if it is a SystemExit", async () => {
    const seen = recordErrors();
    const thread = new OsThread({ target: targets.throwSystemExit });
    thread.start();
    await thread.join();
    expect(seen.map(({ excValue }) => excValue)).toMatchObject([{ name: "SystemExit", code: 3 }]);
  });
});

describe("an OsThread whose worker dies", { tags: "slow-platform" }, () => {
  it.each([
    ["exits", targets.exitAbruptly, "it ended with status 5"],
    ["waits for a promise that cannot settle", targets.neverSettle, "it ended with status"],
  ])("ends, and the excepthook gets the reason: the worker %s", async (_how, target, reason) => {
    const seen = recordErrors();
    const thread = new OsThread({ target });
    thread.start();
    await thread.join();
    expect(thread.isAlive()).toBe(false);
    const errors = seen.map(({ excValue }) => excValue as Error);
    expect(errors).toEqual([expect.any(WorkerDiedError)]);
    expect(errors.map(({ message }) => message)).toEqual([expect.stringContaining(reason)]);
  });
});

describe("when a thread dies", { tags: "slow-platform" }, () => {
  const runUntilDeath = async (thread: Pick<OsThread, "start" | "join">) => {
    const seen = recordErrors();
    thread.start();
    await thread.join();
    expect(seen.map(({ excValue }) => excValue)).toEqual([expect.any(WorkerDiedError)]);
  };

  it.each([
    ["SharedLock", () => new SharedLock()],
    ["SharedRLock", () => new SharedRLock()],
  ])("a %s that it held is poisoned until it is repaired", async (_name, make) => {
    const lock = make();
    await runUntilDeath(new OsThread({ target: targets.exitHolding, args: [lock] }));
    await expect(lock.acquire()).rejects.toThrow(PoisonedLockError);
    expect(await lock.repair()).toBe(true);
    using _ = lock.acquireSync();
    expect(lock.ownerDied).toBe(false);
  });

  it("a SharedBoundedSemaphore gets back its permits, a SharedSemaphore does not", async () => {
    const bounded = new SharedBoundedSemaphore(1);
    await runUntilDeath(new OsThread({ target: targets.exitHolding, args: [bounded] }));
    expect(bounded.tryAcquire()).toBeTruthy();
    const semaphore = new SharedSemaphore(1);
    await runUntilDeath(new OsThread({ target: targets.exitHolding, args: [semaphore] }));
    expect(semaphore.tryAcquire()).toBe(false);
  });

  it("a SharedBarrier at which it waited breaks", async () => {
    const barrier = new SharedBarrier(2);
    const event = new SharedEvent();
    const thread = new OsThread({ target: targets.exitAtBarrier, args: [barrier, event] });
    const seen = recordErrors();
    thread.start();
    while (barrier.nWaiting === 0) await sleep(0);
    event.set();
    await thread.join();
    expect(seen).toHaveLength(1);
    expect(barrier.broken).toBe(true);
  });
});
