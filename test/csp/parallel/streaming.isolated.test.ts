// Async generator functions on workers. The same generator on this thread is the oracle.

import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { Readable, Writable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { threadId } from "node:worker_threads";
import * as fc from "fast-check";
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";
import {
  AtomicInt32,
  CannotCrossError,
  GOMAXPROCS,
  type SharedChan,
  ShutdownError,
  SimulatedWorldError,
  sharedChan,
  shutdown,
  transfer,
  WorkerDiedError,
} from "../../../src/csp/parallel/index.ts";
import { map } from "../../../src/csp/pipeline/index.ts";
import {
  background,
  Canceled,
  DeadlineExceeded,
  withCancel,
  withTimeout,
} from "../../../src/index.ts";
import { simulate } from "../../../src/testing/index.ts";
import { collectGarbage } from "../../runtime/garbage.ts";
import {
  type Block,
  bounce,
  count,
  doubled,
  exit,
  exitAfterOne,
  interpret,
  interpretHere,
  range,
  returnFunction,
  returnsGenerator,
  type Statement,
  stall,
  stallFromWorker,
  startCount,
  whereItRuns,
  yieldFunction,
  yieldsData,
} from "./streaming-functions.ts";

beforeAll(() => {
  GOMAXPROCS(1);
});
afterAll(shutdown);

const DONE = { value: undefined, done: true };
const PATIENT = { timeout: 30_000 };
/** For tests that end workers, and so have to start new ones. */
const SLOW = { tags: "slow-platform" };

async function collect<T>(values: AsyncIterable<T>): Promise<T[]> {
  const all: T[] = [];
  for await (const value of values) all.push(value);
  return all;
}

function drain(log: SharedChan<string>): string[] {
  return Array.from({ length: log.len }, () => log.tryRecv() as string);
}

describe("a generator on a worker", () => {
  const { block } = fc.letrec<{ block: Block; statement: Statement }>((tie) => ({
    block: fc.array(tie("statement"), { maxLength: 3 }),
    statement: fc.oneof(
      { maxDepth: 2 },
      fc.record({
        is: fc.constantFrom("yield", "yield", "yield", "await", "return", "throw"),
        value: fc.nat(9),
      }),
      fc.record({
        is: fc.constant("try"),
        body: tie("block"),
        catches: fc.option(tie("block"), { nil: undefined }),
        last: tie("block"),
      }),
    ) as fc.Arbitrary<Statement>,
  }));
  const method = fc.constantFrom("next", "next", "next", "return", "throw");
  /** The steps of a group are requested together, without waiting for each other. */
  const groups = fc.array(fc.array(method, { minLength: 1, maxLength: 3 }), { minLength: 3 });
  type Method = "next" | "return" | "throw";

  async function transcript(run: typeof interpretHere, body: Block, steps: Method[][]) {
    const log = sharedChan<string>(1024);
    const generator = run(body, log);
    const seen: unknown[] = [];
    const take = (name: Method, n: number) => {
      const given = name === "throw" ? new SyntaxError(`given ${n}`) : 100 + n;
      return generator[name](given).catch((error) => [String(error), error === given]);
    };
    for (const group of steps) seen.push(await Promise.all(group.map(take)), drain(log));
    await collect(generator).catch(() => {});
    return seen;
  }

  it.each([
    ["called plainly", interpret],
    ["called by until", (...args) => interpret.until(background(), ...args)],
  ] as [string, typeof interpretHere][])("takes the same steps as here, %s", async (_, run) => {
    const law = fc.property(block, groups, async (body, steps) => {
      expect(await transcript(run, body, steps)).toEqual(
        await transcript(interpretHere, body, steps),
      );
    });
    await fc.assert(law, { numRuns: 200 });
  });

  it("runs on another thread, under its own name", async () => {
    expect(await collect(whereItRuns())).toEqual([expect.toSatisfy((id) => id !== threadId)]);
    expect([count.name, whereItRuns.name]).toEqual([
      "count",
      "function 4 of streaming-functions.js",
    ]);
  });

  it("does not run ahead of the loop, which waits for its finally when it is left", async () => {
    const state = new AtomicInt32();
    for await (const n of count(state)) {
      await collect(range(3)); // gives the only worker time to run ahead
      expect(state.load()).toBe(n);
      if (n === 3) break;
    }
    expect(state.load()).toBe(-1);
  });

  it("can be called from a worker", async () => {
    expect(await collect(doubled(3))).toEqual([0, 2, 4]);
  });

  it("is refused in a simulation", async () => {
    const error = await simulate(1, () => collect(range(1)).catch((thrown: unknown) => thrown));
    expect(error).toEqual(new SimulatedWorldError("range"));
  });

  it("is ended once it has been dropped", SLOW, async () => {
    const state = new AtomicInt32();
    await count(state).next();
    await expect.poll(() => collectGarbage().then(() => state.load()), PATIENT).toBe(-1);
  });
});

describe("values", () => {
  it.each([16, 1 << 20])("of %i bytes are transferred in both directions", async (bytes) => {
    const [first, second] = [new Uint8Array(bytes).fill(1), new Uint8Array(bytes).fill(2)];
    const ends = (array: unknown) => [(array as Uint8Array).length, (array as Uint8Array).at(-1)];
    const generator = bounce(transfer(first, [first.buffer]));
    expect(first.length).toBe(bytes);
    expect(ends((await generator.next()).value)).toEqual([bytes, 1]);
    expect((await generator.next(transfer(second, [second.buffer]))).value).toBe(0);
    expect([first.length, second.length]).toEqual([0, 0]);
    expect(ends((await generator.next()).value)).toEqual([bytes, 2]);
  });

  it("that cannot cross make the yield throw, or fail the last step if they are returned", async () => {
    expect(await collect(yieldFunction(true))).toEqual(["CannotCrossError"]);
    await expect(collect(yieldFunction(false))).rejects.toThrow("value.callback");
    await expect(collect(returnFunction())).rejects.toMatchObject({ name: "CannotCrossError" });
  });

  it("that cannot cross are refused as arguments", async () => {
    await expect(range((() => {}) as never).next()).rejects.toThrow(CannotCrossError);
  });

  it("that cannot cross end the generator if they are passed to next", async () => {
    const state = new AtomicInt32();
    const generator = count(state);
    await generator.next();
    await expect(generator.next(() => {})).rejects.toThrow(CannotCrossError);
    expect([state.load(), await generator.next()]).toEqual([-1, DONE]);
  });

  it("that cannot cross can still be thrown into the generator", async () => {
    const [state, thrown] = [new AtomicInt32(), Symbol("stop")];
    const generator = count(state);
    await generator.next();
    await expect(generator.throw(thrown)).rejects.toBe(thrown);
    expect(state.load()).toBe(-1);
  });
});

describe.each(["awaits", "computes"] as const)("while the generator %s", (how) => {
  it("a context that it was given ends the caller's wait, after its finally", async () => {
    const [[ctx, cancel], log] = [withCancel(background()), sharedChan<string>(2)];
    const values = collect(stall(how, log, ctx));
    await log.recv();
    cancel();
    await expect(values).rejects.toBe(Canceled);
    expect(drain(log)).toEqual(["finally"]);
  });

  it("until ends the caller's wait without its help, and frees the worker's place", async () => {
    const [[ctx, cancel], log] = [withCancel(background()), sharedChan<string>(2)];
    const values = collect(stall.until(ctx, how, log, background()));
    await log.recv();
    cancel();
    await expect(values).rejects.toBe(Canceled);
    expect(await collect(range.until(background(), 2))).toEqual([0, 1]);
    expect(drain(log)).toEqual([]);
  });

  it("shutdown ends the caller's wait", SLOW, async () => {
    const log = sharedChan<string>(2);
    const values = collect(stall(how, log, background())).catch((error: unknown) => error);
    await log.recv();
    await shutdown();
    expect(await values).toEqual(new ShutdownError("stall"));
  });
});

describe("until", SLOW, () => {
  it("fails the next step of a suspended generator, but lets the loop be left", async () => {
    for (const leaves of [false, true]) {
      const [ctx, cancel] = withCancel(background());
      const generator = range.until(ctx, 9);
      await generator.next();
      cancel();
      if (leaves) expect(await generator.return()).toEqual(DONE);
      else await expect(generator.next()).rejects.toBe(Canceled);
    }
  });

  it("cancels a generator that waits for its turn, or has not been started", async () => {
    const [[ctx, cancel], state] = [withCancel(background()), new AtomicInt32()];
    const running = range.until(background(), 9);
    await running.next();
    const queued = count.until(ctx, state).next();
    cancel();
    await expect(queued).rejects.toBe(Canceled);
    await expect(count.until(ctx, state).next()).rejects.toBe(Canceled);
    await running.return();
    expect(state.load()).toBe(0);
  });

  it("refuses what is not a context", async () => {
    await expect(range.until(undefined as never, 1).next()).rejects.toMatchObject({
      name: "NotACancelError",
    });
  });

  it("works from a worker", async () => {
    const [[ctx, cancel], log] = [withCancel(background()), sharedChan<string>(2)];
    const values = collect(stallFromWorker(log, ctx, background()));
    await log.recv();
    cancel();
    await expect(values).rejects.toBe(Canceled);
  });
});

describe("a worker that dies", SLOW, () => {
  it("fails the step for which the caller waits", async () => {
    await expect(collect(exitAfterOne())).rejects.toThrow(
      /died while it ran exitAfterOne: .*status 3/,
    );
  });

  it.each(["next", "return"] as const)(
    "fails a later %s, and then the generator is done",
    async (name) => {
      const generator = range(9);
      await generator.next();
      await expect(exit()).rejects.toThrow(WorkerDiedError);
      await expect(generator[name]()).rejects.toThrow(/died while it ran range/);
      expect(await generator.next()).toEqual(DONE);
    },
  );

  it("ends the generators that it was reading", async () => {
    const [[ctx, cancel], state] = [withCancel(background()), new AtomicInt32()];
    expect((await startCount.until(ctx, state).next()).value).toBe(1);
    cancel();
    await expect.poll(() => state.load(), PATIENT).toBe(-1);
  });
});

describe("a generator works with", () => {
  it("Readable.from, and a stream's error keeps its identity", async () => {
    expect(await Readable.from(range(3)).toArray()).toEqual([0, 1, 2]);
    const [state, full] = [new AtomicInt32(), new (class Full extends Error {})()];
    const source = Readable.from(count(state));
    const closed = new Promise((resolve) => source.once("close", resolve));
    const sink = new Writable({ objectMode: true, write: (_value, _encoding, done) => done(full) });
    await expect(pipeline(source, sink)).rejects.toBe(full);
    await closed;
    expect(state.load()).toBe(-1);
  });

  it("pipelines, which stop it when they are left", async () => {
    expect(await map(range(3), (n) => -n - 1, { limit: 2 })).toEqual([-1, -2, -3]);
    const state = new AtomicInt32();
    for await (const n of map(count(state), (value) => value, { limit: 2 })) if (n === 3) break;
    await expect.poll(() => state.load(), PATIENT).toBe(-1);
  });

  it("a shutdown right after a pipeline that has left it in the middle of a read", async () => {
    const [[ctx, cancel], log] = [withCancel(background()), sharedChan<string>(2)];
    const dropped = Promise.withResolvers<unknown>();
    subscribe("goroutine-kit:suppressed", dropped.resolve);
    onTestFinished(() => void unsubscribe("goroutine-kit:suppressed", dropped.resolve));
    const values = collect(map(stall("computes", log, background()), (n) => n, { limit: 2 }, ctx));
    await log.recv();
    cancel();
    await expect(values).rejects.toBe(Canceled);
    await shutdown();
    expect(await dropped.promise).toEqual({ error: new ShutdownError("stall") });
    expect(process.exitCode).toBeUndefined();
  });

  it("fake timers, which also decide its deadline", async () => {
    await shutdown();
    vi.useFakeTimers();
    onTestFinished(() => void vi.useRealTimers());
    expect(await collect(range(3))).toEqual([0, 1, 2]);
    const [[ctx], log] = [withTimeout(background(), 60_000), sharedChan<string>(2)];
    const values = collect(stall("computes", log, ctx)).catch((error: unknown) => error);
    await log.recv();
    await vi.advanceTimersByTimeAsync(60_000);
    expect(await values).toBe(DeadlineExceeded);
  });
});

it.each([
  ["returns an async generator", returnsGenerator, /parallel: .* only returns .* async function\*/],
  ["is a plain generator of data", yieldsData, /yielded 1: .* async function\*/],
])("advises async function* for a function that %s", async (_, fn, advice) => {
  const text = expect.stringMatching(advice);
  await expect(fn()).rejects.toMatchObject({ message: text, stack: text });
});
