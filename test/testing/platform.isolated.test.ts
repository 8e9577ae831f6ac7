// Code that knows nothing of this package, in a simulation: the platform's timers, clocks and random numbers.

import { AsyncLocalStorage } from "node:async_hooks";
import Module from "node:module";
import { Readable, Writable } from "node:stream";
import { pipeline } from "node:stream/promises";
import * as timers from "node:timers";
import * as promises from "node:timers/promises";
import { promisify } from "node:util";
import pLimit from "p-limit";
import { describe, expect, it, vi } from "vitest";
import { chan, go, sleep } from "../../src/index.ts";
import {
  allBlocked,
  DeadlockError,
  explore,
  exploreAll,
  external,
  NoSimulationError,
  type Program,
  randomBelow,
  StepLimitError,
  simulate,
} from "../../src/testing/index.ts";

const HOUR_MS = 3_600_000;
const EPOCH_MS = Date.UTC(2000, 0, 1);
const elapsedMs = () => Date.now() - EPOCH_MS;

async function outcomesOf(program: Program<unknown>): Promise<string[]> {
  const [some, all] = [
    await explore(12, program),
    await exploreAll(program, { maxSchedules: 200 }),
  ];
  return [...new Set([...some.outcomes.keys(), ...all.outcomes.keys()])].sort();
}

describe("virtual time", () => {
  it.each<[string, () => Promise<unknown>]>([
    ["setTimeout", () => new Promise((resolve) => setTimeout(resolve, HOUR_MS))],
    ["setInterval", () => new Promise((resolve) => setInterval(resolve, HOUR_MS).unref())],
    ["node:timers", () => new Promise((resolve) => timers.setTimeout(resolve, HOUR_MS))],
    ["promisify", () => promisify(setTimeout)(HOUR_MS)],
    ["the promise of a timeout", () => promises.setTimeout(HOUR_MS)],
    ["an interval iterator", () => promises.setInterval(HOUR_MS)[Symbol.asyncIterator]().next()],
    ["scheduler", () => promises.scheduler.yield().then(() => promises.scheduler.wait(HOUR_MS))],
    [
      "AbortSignal.timeout",
      () =>
        chan()
          .recv(AbortSignal.timeout(HOUR_MS))
          .catch(() => {}),
    ],
  ])("passes for %s", async (_, wait) => {
    expect(await outcomesOf(() => wait().then(elapsedMs))).toEqual([`${HOUR_MS}`]);
  });

  it("is on all clocks", async () => {
    await simulate(0, async () => {
      const read = () => [
        performance.now(),
        Number(process.hrtime.bigint()) / 1e6,
        process.uptime() * 1000,
      ];
      const [before, start] = [read(), process.hrtime()];
      await sleep(1500);
      expect(read()).toEqual(before.map((ms) => ms + 1500));
      expect(process.hrtime(start)).toEqual([1, 5e8]);
      class Day extends Date {}
      const walls = [
        Date.now(),
        +new Date(),
        +new Day(),
        performance.timeOrigin + performance.now(),
      ];
      expect(new Set(walls)).toEqual(new Set([EPOCH_MS + 1500]));
      expect([Date(), +new Date(5)]).toEqual([new Date().toString(), 5]);
      expect(new Date().constructor).toBe(Date);
    });
  });

  it("passes for a loop that polls", async () => {
    await simulate(0, async () => {
      const signal = AbortSignal.timeout(3);
      while (!signal.aborted) await promises.setImmediate();
      while (Date.now() < EPOCH_MS + 10);
      expect(elapsedMs()).toBe(10);
    });
  });
});

it("Math.random follows the seed, and leaves its other choices alone", async () => {
  const draw = (seed: number) => simulate(seed, () => [Math.random(), randomBelow(1e9)]);
  const [number, choice] = await draw(1);
  expect(await draw(1)).toEqual([number, choice]);
  expect((await draw(2))[0]).not.toBe(number);
  expect(await simulate(1, () => randomBelow(1e9))).toBe(choice);
});

describe("only the real order is explored for", () => {
  type Log = (entry: unknown) => void;
  const jobsAndTicks = (log: Log) => {
    process.nextTick(log, "tick");
    queueMicrotask(() => process.nextTick(log, "later tick"));
    Promise.resolve("job").then(log, log);
  };

  it.each<[string, (log: Log) => unknown]>([
    ["timeouts of equal delay", (log) => [1, 2, 3].map((n) => setTimeout(log, 1, n))],
    ["immediates", (log) => [1, 2, 3].map((n) => setImmediate(log, n))],
    ["jobs and ticks", jobsAndTicks],
    ["jobs and ticks of timeouts", (log) => [1, 2].map(() => setTimeout(jobsAndTicks, 1, log))],
    ["a goroutine and an immediate", (log) => [setImmediate(log, 2), go(() => log(1))]],
    [
      "the immediate of a timeout",
      (log) =>
        promises
          .setTimeout(1)
          .then(() =>
            Promise.all([promises.setTimeout(0, 2).then(log), promises.setImmediate(1).then(log)]),
          ),
    ],
    [
      "cleared timeouts",
      (log) => [
        clearTimeout(+setTimeout(log, 1, 1)),
        setTimeout(log, 1, 2).close().refresh(),
        log(3),
      ],
    ],
    ["a refreshed timeout", (log) => [1, 2].map((n) => setTimeout(log, 1, n))[0]?.refresh()],
    [
      "an aborted timeout",
      (log) =>
        promises
          .setTimeout(HOUR_MS, 0, { signal: AbortSignal.timeout(1) })
          .catch((error) => log([error.name, error.code, error.cause.name])),
    ],
    [
      "invalid arguments",
      (log) => promises.setTimeout(1, 0, { signal: 5 as never }).catch((error) => log(error.code)),
    ],
    [
      "an async context",
      (log) => {
        const storage = new AsyncLocalStorage();
        const read = () => log(storage.getStore());
        for (const n of [1, 2]) storage.run(n, () => [setTimeout(read, 1), process.nextTick(read)]);
        return promises.setTimeout(1).then(() => storage.disable());
      },
    ],
    [
      "a stream",
      (log) =>
        pipeline(
          Readable.from([1, 2, 3]),
          new Writable({
            objectMode: true,
            highWaterMark: 1,
            write: (n, _, done) => void setTimeout(() => [log(n), done()], 1),
          }),
        ),
    ],
    ["p-limit", (log) => pLimit(2).map([1, 2, 3, 4], (n) => promises.setTimeout(1, n).then(log))],
  ])("%s", async (_, start) => {
    const program = async () => {
      const entries: unknown[] = [];
      await start((entry) => entries.push(entry));
      await promises.setTimeout(1);
      await promises.setImmediate();
      return entries.join();
    };
    const fromJob = await Promise.resolve().then(program);
    const fromTick = await new Promise<string>((resolve) =>
      process.nextTick(() => resolve(program())),
    );
    expect(fromJob).not.toBe("");
    expect(await outcomesOf(program)).toEqual([...new Set([fromJob, fromTick])].sort());
  });
});

it("a timeout of 0 and an immediate come in either order, as in Node", async () => {
  const race = () =>
    Promise.race([promises.setTimeout(0, "timeout"), promises.setImmediate("immediate")]);
  expect(await outcomesOf(race)).toEqual(["immediate", "timeout"]);
});

describe("a run fails", () => {
  it.each<[string, (callback: () => void) => unknown]>([
    ["timeout", (callback) => setTimeout(callback)],
    ["tick", (callback) => process.nextTick(callback)],
    ["microtask", (callback) => queueMicrotask(callback)],
  ])("if a %s throws", async (_, queue) => {
    const program = () => {
      queue(() => expect.unreachable("oops"));
      return sleep(5);
    };
    await expect(simulate(3, program)).rejects.toThrow(/oops.*seed 3/s);
  });

  it("if its ticks never end", async () => {
    const spin = () => process.nextTick(spin);
    await expect(simulate(0, spin, { maxSteps: 10 })).rejects.toThrow(StepLimitError);
  });

  it("if a tick throws after the test runner has assigned nextTick", async () => {
    const nextTick: unknown = Reflect.get(process, "nextTick");
    const program = () => {
      Object.assign(process, { nextTick });
      process.nextTick(() => expect.unreachable("oops"));
    };
    await expect(simulate(0, program)).rejects.toThrow("oops");
  });

  it("if only an unreferenced interval is left", async () => {
    const program = () => new Promise(() => setInterval(() => {}, 1000).unref());
    await expect(simulate(0, program)).rejects.toThrow(DeadlockError);
  });
});

describe("the real platform", () => {
  const properties = () =>
    [
      globalThis,
      timers,
      promises,
      promises.scheduler,
      process,
      process.hrtime,
      Math,
      performance,
      Date,
      Date.prototype,
      AbortSignal,
    ].map((on) => {
      const values = Object.values(Object.getOwnPropertyDescriptors(on)).map(({ value }) => value);
      return [
        ...values.filter((value) => typeof value === "function"),
        promises.setTimeout,
        performance.timeOrigin,
      ];
    });
  const atImport = properties();

  it("is restored after a failure", async () => {
    await expect(explore(2, () => chan().recv())).rejects.toThrow("deadlock");
    expect(properties()).toEqual(atImport.map((each) => expect.arrayContaining(each)));
    expect(Object.hasOwn(performance, "now")).toBe(false);
  });

  it("is restored after a run under fake timers", async () => {
    const real = [setTimeout, timers.setTimeout, promises.setTimeout, Date];
    vi.useFakeTimers();
    const program = () => new Promise((resolve) => setTimeout(resolve, 5)).then(() => Date.now());
    expect(await simulate(0, program).finally(() => vi.useRealTimers())).toBe(EPOCH_MS + 5);
    expect([setTimeout, timers.setTimeout, promises.setTimeout, Date]).toEqual(real);
  });

  it.each<[string, () => unknown]>([
    ["Vitest", () => vi.useFakeTimers()],
    ["node:test", () => process.getBuiltinModule("node:test").mock.timers.enable()],
    ["a spy", () => vi.spyOn(Temporal.Now, "instant")],
  ])("has none of the fakes of %s after a run that fails", async (_, fake) => {
    const functions = () =>
      [globalThis, timers, promises, process, Temporal.Now, Date, AbortSignal]
        .map((on) => Object.values(Object.getOwnPropertyDescriptors(on)).map(({ value }) => value))
        .flat()
        .concat(performance, promises.scheduler.wait);
    const fail = () => Promise.reject(new Error("failed"));
    await simulate(0, () => {});
    await promises.setImmediate();
    const before = new Set(functions());
    await expect(simulate(0, () => (fake(), fail()))).rejects.toThrow("failed");
    await promises.setImmediate();
    expect(functions().filter((each) => typeof each !== "number" && !before.has(each))).toEqual([]);
  });

  it("serves external() after its awaits, and not its siblings", async () => {
    const read = async (ms: number) => {
      await Promise.resolve();
      await promises.setTimeout(ms);
      return new Date().getUTCFullYear() === 2000;
    };
    expect(await outcomesOf(() => Promise.all([external(() => read(1)), read(HOUR_MS)]))).toEqual([
      "[false,true]",
    ]);
  });

  it("serves the program around explorations, which take turns", async () => {
    const order = new Set<string>();
    const program = (name: string) => () =>
      external(() => promises.setTimeout(1)).then(() => void order.add(name));
    const outside = promises
      .setImmediate()
      .then(() => promises.setTimeout(1))
      .then(() => Date.now());
    await Promise.all([
      explore(3, program("a")),
      exploreAll(program("b")),
      simulate(0, program("c")),
    ]);
    expect([...order]).toEqual(["a", "b", "c"]);
    expect(await outside).toBeGreaterThan(EPOCH_MS + HOUR_MS);
  });
});

describe("allBlocked", () => {
  it("waits for all that can run, and not for time", async () => {
    const program = async () => {
      let stage = 0;
      go(async () => {
        await promises.setImmediate();
        await new Promise((resolve) => process.nextTick(resolve));
        stage = 1;
        await promises.setTimeout(10);
        stage = 2;
      });
      await allBlocked();
      const early = [stage, elapsedMs()];
      await sleep(10);
      await allBlocked();
      return [...early, stage, elapsedMs()];
    };
    expect(await outcomesOf(program)).toEqual(["[1,0,2,10]"]);
  });

  it("rejects outside a simulation", async () => {
    await expect(allBlocked()).rejects.toThrow(NoSimulationError);
  });
});

it("a simulation runs where named imports cannot be updated, as on Deno 2.8", async () => {
  // A loop of simulations updates them only once in each turn.
  await promises.setTimeout(1);
  using sync = vi.spyOn(Module, "syncBuiltinESMExports").mockImplementation(() => {
    throw new Error("not implemented");
  });
  await simulate(1, () => sleep(60_000));
  expect(sync).toHaveBeenCalled();
});
