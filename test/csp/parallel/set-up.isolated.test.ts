// Modules whose set-up fails or hangs on a worker: how the pool heals, and recycling with warmFirst.

import { subscribe } from "node:diagnostics_channel";
import { setEnvironmentData } from "node:worker_threads";
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import {
  AtomicInt32,
  configureWorkers,
  GOMAXPROCS,
  recycleWorkers,
  type SharedChan,
  ShutdownError,
  sharedChan,
  shutdown,
  WorkerDiedError,
} from "../../../src/csp/parallel/index.ts";
import { chan, go } from "../../../src/index.ts";
import { swapPanicHandler } from "../../../src/runtime/goroutines/panic.ts";
import { late } from "./late-module.ts";
import { act, stay } from "./scheduling-functions.ts";
import { crashLater, type Database, query, report, rows } from "./set-up-module.ts";

const SLOW = { tags: "slow-platform" };
const WARM = { warmFirst: true };
const DOWN = {
  name: "RangeError",
  code: "ECONNREFUSED",
  message: expect.stringMatching(/^the database is down \(thrown while a worker thread imported/),
};
const never = new AbortController().signal;
const setUps = new Int32Array(new SharedArrayBuffer(4));
const released = new Int32Array(new SharedArrayBuffer(4));
let [started, ended] = [0, 0];
subscribe("goroutine-kit:worker:start", () => started++);
subscribe("goroutine-kit:worker:end", () => ended++);

const setDatabase = (state: Database["state"], version = 1): void =>
  setEnvironmentData("database", { state, version, setUps, released } satisfies Database);
const eventually = (read: () => unknown) => expect.poll(read, { timeout: 30_000, interval: 5 });
const healthy = (): Promise<number> => act("return", new AtomicInt32());
const version = async (): Promise<number> => (await query()).version;
const errorOf = (promise: Promise<unknown>): Promise<Error> =>
  promise.then(
    () => expect.unreachable(),
    (error) => error,
  );

function watchErrors() {
  const errors = chan<WorkerDiedError>(100);
  configureWorkers({ onError: (error) => errors.trySend(error) });
  return errors;
}

/** Stops this thread's clock. Returns a function that advances it. */
function stopClock(): (ms: number) => void {
  let nowMs = Math.ceil(performance.now());
  // Spinning threads wait for the clock, so it must creep.
  performance.now = () => (nowMs += 1e-5);
  onTestFinished(() => void Reflect.deleteProperty(performance, "now"));
  return (ms) => void (nowMs += ms);
}

beforeEach(() => {
  GOMAXPROCS(1);
  setDatabase("up");
  [setUps[0], released[0], started, ended] = [0, 0, 0, 0];
});
afterEach(async () => {
  await shutdown();
  configureWorkers({ onError: undefined });
});

describe("a failed import", () => {
  async function inGoroutine(): Promise<void> {
    const versions = sharedChan<number>(1);
    await new Promise((resolve, reject) => {
      const before = swapPanicHandler((_, error) => reject(error));
      onTestFinished(() => void swapPanicHandler(before));
      go(report, versions);
      versions.recv().then(resolve, reject);
    }).finally(() => versions.close());
  }

  const uses = [
    ["a call", {}, () => query()],
    ["a call by until", SLOW, () => query.until(never)],
    ["a generator", SLOW, () => rows().next()],
    ["a goroutine", SLOW, inGoroutine],
    ["a warm-up", SLOW, () => query.warmUp()],
  ] as const;

  for (const [name, options, use] of uses) {
    it(`fails ${name} that met it, and the next runs on a fresh worker`, options, async () => {
      const errors = watchErrors();
      setDatabase("down");
      await expect(use()).rejects.toMatchObject(DOWN);
      setDatabase("up");
      await use();
      await eventually(() => ended).toBe(1);
      expect([started, errors.len]).toEqual([2, 0]);
    });
  }

  it("lets the worker finish its other work", SLOW, async () => {
    const gate = sharedChan<number>();
    setDatabase("down");
    const staying = stay(gate);
    const old = await gate.recv();
    await expect(query()).rejects.toMatchObject(DOWN);
    Atomics.store(released, 0, 1);
    expect((await query()).threadId).not.toBe(old);
    gate.close();
    await expect(staying).resolves.toBeUndefined();
    expect([await healthy(), started, ended]).toEqual([old, 2, 0]);
  });

  it("keeps a worker that serves other modules, and adds a deputy", SLOW, async () => {
    setDatabase("down");
    const worker = await healthy();
    for (let n = 0; n < 2; n++) await expect(query()).rejects.toMatchObject(DOWN);
    expect(await healthy()).toBe(worker);
    setDatabase("up");
    await query();
    await eventually(() => [started, ended]).toEqual([3, 1]);
    expect(await healthy()).toBe(worker);
  });

  it("keeps a worker that is still importing another module", SLOW, async () => {
    setDatabase("down");
    const worker = late();
    await expect(query()).rejects.toMatchObject(DOWN);
    Atomics.store(released, 0, 1);
    expect(await worker).toBe(await late());
    expect([started, ended]).toEqual([1, 0]);
  });

  it.each([
    ["plain calls", () => query(), stay],
    ["until", () => query.until(never), (gate: SharedChan<number>) => stay.until(never, gate)],
  ])("ends no other worker of %s when a retry succeeds", SLOW, async (_, call, occupy) => {
    async function bothWorkers(): Promise<Set<unknown>> {
      const gates = [sharedChan<number>(), sharedChan<number>()];
      const staying = gates.map((gate) => occupy(gate));
      const threads = new Set(await Promise.all(gates.map((gate) => gate.recv())));
      for (const gate of gates) gate.close();
      await Promise.all(staying);
      // One worker may take both calls while the other is still starting.
      return threads.size === 2 ? threads : bothWorkers();
    }
    GOMAXPROCS(2);
    setDatabase("down");
    await expect(call()).rejects.toMatchObject(DOWN);
    const before = await bothWorkers();
    Atomics.store(released, 0, 1);
    await call();
    await eventually(() => [started, ended]).toEqual([4, 2]);
    expect(await bothWorkers()).toEqual(before);
  });

  it("gives a deputy to a worker that lacks a warm module", SLOW, async () => {
    const errors = watchErrors();
    await query.warmUp();
    setDatabase("down");
    await recycleWorkers();
    await errors.recv();
    const gate = sharedChan<number>();
    const staying = stay(gate);
    const busy = await gate.recv();
    Atomics.store(released, 0, 1);
    await query();
    gate.close();
    await staying;
    await eventually(() => started - ended).toBe(2);
    expect(await healthy()).toBe(busy);
    // The first worker, the failed one and the retry.
    expect(setUps[0]).toBe(3);
  });

  it("retries at once after the end of a worker that had the module", SLOW, async () => {
    stopClock();
    const errors = watchErrors();
    await query.warmUp();
    setDatabase("down");
    GOMAXPROCS(2);
    for (let failures = 0; failures < 4; failures++) {
      await errors.recv();
      await query();
    }
    setDatabase("up", 2);
    await crashLater();
    await errors.recv();
    expect(await version()).toBe(2);
  });

  it.each([
    ["plain calls", false, () => query()],
    ["calls by until", true, () => query.until(never)],
  ])("leaves %s to the workers that have the module", SLOW, async (_, until, call) => {
    const errors = watchErrors();
    await query.warmUp({ until });
    const { threadId } = await call();
    setDatabase("down");
    GOMAXPROCS(2);
    expect(await errors.recv()).toMatchObject({ name: "WorkerDiedError", cause: DOWN });
    const results = await Promise.all(Array.from({ length: 300 }, call));
    expect(new Set(results.map((result) => result.threadId))).toEqual(new Set([threadId]));

    setDatabase("up");
    const isShared = async () =>
      (await Promise.all([call(), call()])).some((result) => result.threadId !== threadId);
    await eventually(isShared).toBe(true);
  });

  it("warns once if no call and no onError receives it", SLOW, async () => {
    const warn = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
    onTestFinished(() => warn.mockRestore());
    await query.warmUp();
    setDatabase("down");
    for (const failures of [1, 2]) {
      await recycleWorkers();
      await eventually(() => ended).toBe(2 * failures);
    }
    expect(warn.mock.calls).toEqual([
      [
        expect.stringMatching(/^worker \d+ could not import .*the database is down/),
        { code: "GOROUTINE_KIT_FAILED_IMPORT" },
      ],
    ]);
    expect(started).toBe(5);
  });

  it("costs four threads in 10,000 calls, and none that others use", SLOW, async () => {
    const advance = stopClock();
    setDatabase("down");
    await expect(query()).rejects.toMatchObject(DOWN);
    const worker = await healthy();
    const errors = new Set<Error>();
    for (let n = 0; n < 5000; n++) errors.add(await errorOf(query()));
    const atOnce = Array.from({ length: 5000 }, () => errorOf(query()));
    expect(await healthy()).toBe(worker);
    for (const error of await Promise.all(atOnce)) errors.add(error);
    await expect(query.warmUp()).rejects.toMatchObject(DOWN);
    expect([errors.size, setUps[0], started]).toEqual([10_000, 4, 5]);
    expect([...errors].at(-1)).toMatchObject(DOWN);
    expect([...errors].at(-1)).toBeInstanceOf(RangeError);

    // The pauses are 200 ms and then 210 ms.
    for (const [ms, count] of [
      [150, 4],
      [50, 5],
      [205, 5],
      [5, 6],
    ] as const) {
      advance(ms);
      await expect(query()).rejects.toMatchObject(DOWN);
      expect(setUps[0]).toBe(count);
    }
    expect(await healthy()).toBe(worker);
    Atomics.store(released, 0, 1);
    advance(1000);
    await Promise.all(Array.from({ length: 100 }, () => query()));
  });

  it("has the same bound if it ends the worker", SLOW, async () => {
    stopClock();
    setDatabase("fatal");
    for (let n = 0; n < 100; n++) {
      const error = await errorOf(query());
      expect(error).toBeInstanceOf(WorkerDiedError);
      expect(error.message).toMatch(/imported the module of function 1 of .*status 7/);
    }
    expect(started).toBe(6);
    setDatabase("up");
    await recycleWorkers();
    await query();
  });

  it("lets a call that waits for a retry be cancelled, recycled or shut down", SLOW, async () => {
    setDatabase("down");
    await Promise.all([errorOf(query.until(never)), errorOf(query())]);
    setDatabase("hangs");
    const controller = new AbortController();
    const [cancelled, moved] = [query.until(controller.signal), query.until(never)];
    await act.until(never, "return", new AtomicInt32());
    await eventually(() => setUps[0]).toBe(3);
    controller.abort("enough");
    await expect(cancelled).rejects.toBe("enough");
    setDatabase("up", 2);
    await recycleWorkers();
    expect(await moved).toMatchObject({ version: 2 });

    await shutdown();
    setDatabase("down");
    await errorOf(query());
    setDatabase("hangs");
    const stopped = [errorOf(query()), errorOf(query.warmUp())];
    await eventually(() => setUps[0]).toBe(6);
    await shutdown();
    for (const error of await Promise.all(stopped)) expect(error).toBeInstanceOf(ShutdownError);
    expect(ended).toBe(started);
  });
});

describe("an import that hangs", SLOW, () => {
  it("loses its calls to a recycling, even if it blocks its thread", async () => {
    setDatabase("blocks");
    const waiting = version();
    await eventually(() => setUps[0]).toBe(1);
    setDatabase("up", 2);
    await recycleWorkers();
    expect(await waiting).toBe(2);
  });

  it("is given up on a replacement, which goes on to serve its other modules", async () => {
    const errors = watchErrors();
    await Promise.all([query.warmUp(), act.warmUp()]);
    const advance = stopClock();
    setDatabase("hangs");
    await crashLater();
    await errors.recv();
    await eventually(() => setUps[0]).toBe(2);
    setDatabase("up", 2);
    const hurry = setInterval(() => advance(1000), 20);
    onTestFinished(() => clearInterval(hurry));
    await healthy();
    clearInterval(hurry);
    expect(await version()).toBe(2);
    await recycleWorkers();
  });
});

describe("recycleWorkers with warmFirst", () => {
  /** Starts a reload whose new worker hangs in the set-up of version 2. */
  async function hangingReload(): Promise<{ readonly reloaded: Promise<void> }> {
    await query.warmUp();
    setDatabase("hangs", 2);
    const reloaded = recycleWorkers(WARM);
    await eventually(() => setUps[0]).toBe(2);
    return { reloaded };
  }

  it("serves from the old workers until the new ones are warm", async () => {
    const { reloaded } = await hangingReload();
    expect(await version()).toBe(1);
    Atomics.store(released, 0, 1);
    await reloaded;
    expect([await version(), setUps[0], started, ended]).toEqual([2, 2, 2, 1]);
  });

  it.each([
    ["down", DOWN],
    ["fatal", { name: "WorkerDiedError" }],
  ] as const)("keeps the old workers if the set-up is %s", SLOW, async (state, error) => {
    const errors = watchErrors();
    await Promise.all([query.warmUp(), query.warmUp({ until: true })]);
    const before = [await query(), await query.until(never)];
    setDatabase(state, 2);
    await expect(recycleWorkers(WARM)).rejects.toMatchObject(error);
    expect([await query(), await query.until(never)]).toEqual(before);
    await eventually(() => ended).toBe(2);
    setDatabase("up", 3);
    await recycleWorkers(WARM);
    expect([await query(), await query.until(never)]).toMatchObject([
      { version: 3 },
      { version: 3 },
    ]);
    expect([started, errors.len]).toEqual([6, 0]);
  });

  it("changes neither kind of worker while one kind is not ready", SLOW, async () => {
    await query.warmUp({ until: true });
    await act.warmUp();
    const worker = await healthy();
    setDatabase("down");
    await expect(recycleWorkers(WARM)).rejects.toMatchObject(DOWN);
    expect(await healthy()).toBe(worker);
  });

  it.each([
    ["with", WARM],
    ["without", undefined],
  ])("is rescued from a hang by a recycling %s the option", SLOW, async (_, options) => {
    const { reloaded } = await hangingReload();
    setDatabase("up", 3);
    await Promise.all([reloaded, recycleWorkers(options)]);
    expect(await version()).toBe(3);
    await eventually(() => started - ended).toBe(1);
  });

  it("shares the failure of a later one", SLOW, async () => {
    const { reloaded } = await hangingReload();
    setDatabase("down");
    const errors = await Promise.all([errorOf(reloaded), errorOf(recycleWorkers(WARM))]);
    expect(errors).toMatchObject([DOWN, DOWN]);
    expect(await version()).toBe(1);
  });

  it("rejects at a shutdown, which ends the new workers too", SLOW, async () => {
    const { reloaded } = await hangingReload();
    await Promise.all([expect(reloaded).rejects.toThrow(ShutdownError), shutdown()]);
    expect([started, ended]).toEqual([2, 2]);
  });

  it("follows GOMAXPROCS", SLOW, async () => {
    const { reloaded } = await hangingReload();
    GOMAXPROCS(2);
    // The reload would otherwise end the second old worker before its set-up has been counted.
    await eventually(() => setUps[0]).toBe(3);
    Atomics.store(released, 0, 1);
    await reloaded;
    expect([started, ended]).toEqual([4, 2]);
    await eventually(() => setUps[0]).toBe(4);

    const smaller = recycleWorkers(WARM);
    GOMAXPROCS(1);
    await smaller;
    await eventually(() => started - ended).toBe(1);
  });

  it("outlasts the death of an old worker", SLOW, async () => {
    const errors = watchErrors();
    const { reloaded } = await hangingReload();
    await crashLater();
    await errors.recv();
    Atomics.store(released, 0, 1);
    await reloaded;
    expect([await version(), started - ended]).toEqual([2, 1]);
  });

  it("only recycles if nothing is warm", SLOW, async () => {
    await query();
    setDatabase("down");
    await recycleWorkers(WARM);
    expect([started, ended]).toEqual([1, 1]);
  });

  it("checks its option, but ignores the arguments of a listener", async () => {
    await expect(recycleWorkers({ warmFirst: "yes" as never })).rejects.toThrow(
      "recycleWorkers: warmFirst must be a boolean",
    );
    const listener: (signal: NodeJS.Signals, number: number) => Promise<void> = recycleWorkers;
    await expect(listener("SIGHUP", 1)).resolves.toBeUndefined();
    await expect(Promise.resolve(null).then(recycleWorkers)).resolves.toBeUndefined();
    using warn = vi.spyOn(process, "emitWarning");
    await Promise.resolve({ command: "reload" }).then(recycleWorkers);
    expect(warn).not.toHaveBeenCalled();
  });
});
