// The controls of the pool: configureWorkers, recycleWorkers and warmUp.

import { subscribe } from "node:diagnostics_channel";
import { BroadcastChannel, setEnvironmentData, Worker } from "node:worker_threads";
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import {
  AtomicInt32,
  configureWorkers,
  GOMAXPROCS,
  recycleWorkers,
  ShutdownError,
  sharedChan,
  shutdown,
  WorkerDiedError,
  workerStats,
} from "../../../src/csp/parallel/index.ts";
import { chan } from "../../../src/index.ts";
import { runProgram } from "../../run-program.ts";
import { inspect, leak, type Setup, useControls, versions } from "./control-functions.ts";
import { unimportable } from "./failing-module.ts";
import { act, startEcho, stay } from "./scheduling-functions.ts";
import { slowToImport } from "./slow-module.ts";

const SLOW = { tags: "slow-platform" };
const never = new AbortController().signal;
const imports = new Int32Array(new SharedArrayBuffer(4));
let started = 0;
subscribe("worker_threads", () => started++);

const setUp = (setup: Partial<Setup>) => setEnvironmentData("setup", { imports, ...setup });
const eventually = (read: () => number) => expect.poll(read, { timeout: 30_000, interval: 5 });
const imported = () => Atomics.load(imports, 0);
const run = (way: string) => runProgram(new URL("./programs/controls.ts", import.meta.url), way);

function watchDeaths() {
  const deaths = chan<WorkerDiedError>(100);
  configureWorkers({ onError: (error) => deaths.trySend(error) });
  return deaths;
}

function rejectOnWorkers(): void {
  const faults = new BroadcastChannel("faults");
  faults.postMessage(null);
  faults.close();
}

beforeEach(() => {
  GOMAXPROCS(1);
  setUp({ version: 1 });
  imports[0] = 0;
  started = 0;
});
afterEach(async () => {
  await shutdown();
  configureWorkers({ resourceLimits: undefined, onError: undefined });
});

describe("workerStats", () => {
  it("starts no thread", () => {
    expect([workerStats(), started]).toEqual([{ workers: 0, running: 0, waiting: 0 }, 0]);
  });

  it("counts the calls of both kinds, wherever they wait", async () => {
    const [state, gate, stop] = [new AtomicInt32(), sharedChan<number>(), new AbortController()];
    const plain = [act("compute", state)];
    const until = [stay.until(never, gate), stay.until(stop.signal, gate).catch(() => {})];
    await gate.recv();
    await eventually(() => state.load()).toBe(-1);
    plain.push(act("return", new AtomicInt32()));
    expect(workerStats()).toEqual({ workers: 2, running: 2, waiting: 2 });
    state.store(0);
    await Promise.all(plain);
    expect(workerStats()).toEqual({ workers: 2, running: 1, waiting: 1 });
    stop.abort();
    expect(workerStats()).toEqual({ workers: 2, running: 1, waiting: 0 });
    gate.close();
    await Promise.all(until);
  });
});

describe("configureWorkers", () => {
  it("fails a call that exceeds the limits, and runs the next", SLOW, async () => {
    configureWorkers({ resourceLimits: { maxOldGenerationSizeMb: 48 } });
    const deaths = watchDeaths();
    const [leaking, next] = [leak(), inspect.until(never)];
    await expect(leaking).rejects.toMatchObject({ cause: { code: "ERR_WORKER_OUT_OF_MEMORY" } });
    expect([await next, await inspect()]).toMatchObject([
      { heapMb: 48, youngMb: 16 },
      { heapMb: 48 },
    ]);
    configureWorkers({ resourceLimits: undefined });
    await recycleWorkers();
    expect((await inspect()).heapMb).toBeGreaterThan(48);
    expect(deaths.len).toBe(0);
  });

  it("passes the death of an idle worker to onError", async () => {
    const deaths = watchDeaths();
    await inspect();
    rejectOnWorkers();
    expect(await deaths.recv()).toMatchObject({
      name: "WorkerDiedError",
      cause: { message: "stray" },
    });
    expect(started).toBe(1);
    expect(await inspect()).toMatchObject({ calls: 1 });
  });

  it.each([
    ["is missing", "stray", /died: Error: stray .*pass onError to configureWorkers/],
    ["throws", "rethrow", /Error: from onError/],
  ])("lets the process end if onError %s", SLOW, async (_, way, report) => {
    expect(await run(way)).toMatchObject({ status: 1, stderr: expect.stringMatching(report) });
  });

  it("warns that it cannot limit the workers of workersFrom", SLOW, async () => {
    expect(await run("workersFrom")).toEqual({
      status: 0,
      stdout: "Error: no more threads\n",
      stderr: expect.stringContaining(
        "resourceLimits have no effect on the workers of workersFrom",
      ),
    });
  });

  it.each([
    [undefined, "options must be an object, but got undefined"],
    [{ onError: 1 }, "onError must be a function, but got 1"],
    [{ resourceLimits: 128 }, "resourceLimits must be an object, but got 128"],
    [
      { resourceLimits: { stackSizeMb: "4" } },
      'must be a positive finite number, but got the string "4"',
    ],
    [{ resourceLimits: { stackSizeMb: 0 } }, "resourceLimits.stackSizeMb must be a positive"],
  ])("rejects %j", (options, text) => {
    expect(() => configureWorkers(options as never)).toThrow(text);
  });
});

describe("recycleWorkers", () => {
  it("runs later calls on fresh workers, while a generator finishes on its old one", async () => {
    const generator = versions();
    const seen = [(await generator.next()).value];
    setUp({ version: 2 });
    const recycled = recycleWorkers();
    expect(await inspect()).toMatchObject({ version: 2 });
    expect(await Promise.race([recycled, Promise.resolve("pending")])).toBe("pending");
    for await (const version of generator) seen.push(version);
    expect(seen).toEqual([1, 2, 1]);
    await recycled;
  });

  it("waits for goroutines that have outlived their calls", SLOW, async () => {
    const echo = sharedChan<number>();
    const old = await startEcho.until(never, echo);
    const recycled = recycleWorkers();
    expect((await inspect.until(never)).threadId).not.toBe(old);
    await echo.send(7);
    expect(await echo.recv()).toBe(7);
    await recycled;
  });

  it("moves a backlog to the fresh workers, in order", SLOW, async () => {
    const state = new AtomicInt32();
    const computing = act("compute", state);
    await eventually(() => state.load()).toBe(-1);
    const backlog = Array.from({ length: 200 }, () => inspect());
    const recycled = recycleWorkers();
    state.store(0);
    expect((await Promise.all(backlog)).map(({ calls }) => calls)).toEqual(
      backlog.map((_, n) => n + 1),
    );
    await Promise.all([computing, recycled]);
  });

  it("keeps the limit on calls by until", SLOW, async () => {
    const gate = sharedChan<number>();
    const staying = stay.until(never, gate);
    await gate.recv();
    const rest = [inspect.until(never), recycleWorkers(), inspect.until(never)];
    expect(started).toBe(1);
    gate.close();
    await Promise.all([staying, ...rest]);
    expect(started).toBe(2);
  });

  it("never gives a later call an earlier setting", SLOW, async () => {
    const checks = [1, 2, 3].map(async (version) => {
      setUp({ version });
      const [, seen] = await Promise.all([recycleWorkers(), inspect()]);
      expect(seen.version).toBeGreaterThanOrEqual(version);
    });
    await Promise.all(checks);
  });

  it("does not let an unused worker finish starting", SLOW, async () => {
    const controller = new AbortController();
    const cancelled = inspect.until(controller.signal).catch(() => {});
    const terminate = vi.spyOn(Worker.prototype, "terminate");
    onTestFinished(() => terminate.mockRestore());
    controller.abort();
    await Promise.all([recycleWorkers(), cancelled]);
    expect(terminate).toHaveBeenCalledOnce();
  });

  it("keeps the process alive, which the warm replacements do not", SLOW, async () => {
    expect(await run("recycle")).toEqual({ status: 0, stdout: "finished\nrecycled\n", stderr: "" });
  });
});

describe("warmUp", () => {
  it("imports the module on every worker without calling the function", async () => {
    GOMAXPROCS(2);
    await Promise.all([inspect.warmUp(), inspect.warmUp(), versions.warmUp()]);
    expect(imported()).toBe(2);
    await inspect.warmUp();
    expect(await inspect()).toMatchObject({ calls: 1 });
    expect(started).toBe(2);
  });

  it("does not take a slow module's goroutine for one of an early call", SLOW, async () => {
    await Promise.all([versions.warmUp(), slowToImport.warmUp()]);
    await recycleWorkers();
    const running = versions();
    await running.next();
    await slowToImport();
    await running.return(undefined);
    await expect(recycleWorkers()).resolves.toBeUndefined();
  });

  it("replaces workers that are terminated or recycled, until shutdown", SLOW, async () => {
    await versions.warmUp({ until: true });
    const controller = new AbortController();
    await versions.until(controller.signal).next();
    controller.abort();
    expect(started).toBe(2);
    await eventually(imported).toBe(2);
    await recycleWorkers();
    await eventually(imported).toBe(3);
    GOMAXPROCS(2);
    await eventually(imported).toBe(4);
    await shutdown();
    await recycleWorkers();
    expect(started).toBe(4);
  });

  it(
    "replaces any number of workers that die after a call, but not of unused ones",
    SLOW,
    async () => {
      const deaths = watchDeaths();
      await inspect.warmUp();
      for (const [n, isUsed] of [false, false, true, false, false, false].entries()) {
        await eventually(imported).toBe(n + 1);
        if (isUsed) await inspect();
        rejectOnWorkers();
        await deaths.recv();
      }
      expect(started).toBe(6);
    },
  );

  it("gives up on a module that has begun to crash, and still runs other calls", SLOW, async () => {
    const deaths = watchDeaths();
    await inspect.warmUp();
    setUp({ isFatal: true });
    await recycleWorkers();
    for (let n = 0; n < 3; n++) await deaths.recv();
    expect(started).toBe(4);
    await act("return", new AtomicInt32());
  });

  it("rejects if the import fails or crashes, and keeps nothing warm", SLOW, async () => {
    const deaths = watchDeaths();
    setUp({ isFatal: true });
    await expect(unimportable.warmUp()).rejects.toMatchObject({ code: "EADDRINUSE" });
    await expect(inspect.warmUp()).rejects.toThrow(WorkerDiedError);
    await recycleWorkers();
    expect([started, deaths.len]).toEqual([2, 0]); // the first was retired, and the second died
  });

  it("waits for the fresh workers if it is overtaken by a recycling", SLOW, async () => {
    const warm = inspect.warmUp();
    const fresh = new Int32Array(new SharedArrayBuffer(4));
    setUp({ imports: fresh });
    await Promise.all([warm, recycleWorkers()]);
    expect(fresh[0]).toBe(1);
  });

  it("rejects if it is overtaken by a shutdown", async () => {
    await Promise.all([expect(inspect.warmUp()).rejects.toThrow(ShutdownError), shutdown()]);
    expect(started).toBe(1);
  });

  it("rejects wrong options", async () => {
    await expect(inspect.warmUp(true as never)).rejects.toThrow("options must be an object");
    await expect(inspect.warmUp({ until: never as never })).rejects.toThrow(
      "until must be a boolean",
    );
  });
});

it("refuses the controls on a worker", SLOW, async () => {
  expect(await useControls()).toEqual(
    ["configureWorkers", "recycleWorkers", "warmUp", "workerStats"].map(
      (name) => `OnMainThreadOnlyError: ${name} can only be called on the main thread`,
    ),
  );
});
