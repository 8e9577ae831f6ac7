// The real pool with model threads and virtual time: random sequences of calls and faults, and the time limits of imports.

import * as fc from "fast-check";
import { afterEach, describe, expect, it, vi } from "vitest";
import { thePool } from "../../../src/csp/parallel/pool/pool.ts";
import { configureWorkers } from "../../../src/csp/parallel/pool/settings.ts";
import type { Call, PoolWorker } from "../../../src/csp/parallel/pool/worker.ts";
import { addressOf, declare, THREW } from "../../../src/workers/index.ts";
import {
  type Ending,
  type Job,
  type ModelThread,
  moduleOf,
  pack,
  type SetUp,
  world,
} from "./model-threads.ts";

vi.mock("../../../src/workers/calls/call-thread.ts", async () => ({
  CallThread: (await import("./model-threads.ts")).ModelThread,
}));
vi.mock("../../../src/workers/platform/keep-alive.ts", async (original) => ({
  ...(await original()),
  // Rare checks make the hours pass quickly.
  laterIfAlive: (ms: number, alarm: () => void) => world.later(Math.max(ms, 500), alarm),
}));
vi.mock("../../../src/runtime/platform/tasks.ts", async (original) => ({
  ...(await original()),
  macrotask: (task: () => void) => world.later(0, task),
}));
performance.now = () => world.nowMs;
configureWorkers({ onError() {} });

const HOUR_MS = 3_600_000;
const pool = thePool();

/** Declares a module with two functions, and returns the first. */
function declared(name: string): number {
  const add = () =>
    addressOf(
      pool.agent.heap,
      declare(`model:${name}`, () => {}),
    );
  const first = add();
  world.modules.set(first, first).set(add(), first);
  return first;
}
const [A, B] = [declared("a"), declared("b"), declared("c")];
const FUNCTIONS = [...world.modules.keys()];

/** The workers, each with its thread. */
const workers = new Map<PoolWorker, ModelThread>();
/** The calls in the order of their first offers, each with its scheduler and module. */
const offered = new Map<Call, string>();
const startWorker = pool.startWorker.bind(pool);
pool.startWorker = (isDedicated) => {
  const worker = startWorker(isDedicated);
  workers.set(worker, world.threads.at(-1) as ModelThread);
  const offer = worker.offer.bind(worker);
  worker.offer = (call) => {
    offered.set(call, `${isDedicated} ${moduleOf(call.fn)}`);
    offer(call);
  };
  endsOf(worker.ended.then(() => workers.delete(worker)));
  return worker;
};

/** The ends that a call or a promise has had: "ok", or an error. */
type Ends = string[];

const unsettled = (all: Ends[]): number => all.filter(({ length }) => length !== 1).length;

// To the pool, a goroutine is a call without a result, and a generator is one in the background.
const KINDS = ["call", "goroutine", "generator", "until"] as const;

function call(fn: number, kind: (typeof KINDS)[number] = "call", job: Job = { ms: 1 }) {
  const ends: Ends = [];
  const cancel = pool[kind === "until" ? "dispatchDedicated" : "dispatch"](
    fn,
    pack(pool.agent, job),
    {
      name: kind,
      wantsResult: kind !== "goroutine",
      isBackground: kind === "generator",
      answered: (answer) => ends.push(answer.kind === THREW ? "down" : "ok"),
      failed: (error) => ends.push(String(error)),
    },
  );
  return { ends, cancel };
}

function endsOf(promise: Promise<unknown>): Ends {
  const ends: Ends = [];
  promise.then(
    () => ends.push("ok"),
    (error) => ends.push(String(error)),
  );
  return ends;
}

function endStuckThreads(): void {
  world.ending = 0;
  for (const thread of world.threads) if (thread.isStuck) thread.die();
}

async function reset(): Promise<void> {
  world.afterEvent = () => {};
  endStuckThreads();
  await Promise.all([pool.shutdown(), world.pass(HOUR_MS)]);
  world.threads = [];
  offered.clear();
  world.setUps.clear();
  pool.processors = 1;
}
pool.processors = 1;
afterEach(reset);

const anyStep = fc.record({
  action: fc.constantFrom(
    ...(["call", "call", "call", "call", "call", "burst", "setUp", "setUp", "setUp"] as const),
    ...(["warmUp", "cancel", "kill", "recycle", "resize", "ending"] as const),
  ),
  fn: fc.constantFrom(...FUNCTIONS),
  kind: fc.constantFrom(...KINDS),
  job: fc.record({
    ms: fc.constantFrom(1, 50, 20_000),
    nested: fc.constantFrom(undefined, undefined, A),
  }),
  setUp: fc.constantFrom<SetUp>(20, 20, 15_000, "fails", "fails", "hangs", "hangs", "kills"),
  ending: fc.constantFrom<Ending>(0, 2000, "stuck"),
  n: fc.nat(5),
  pauseMs: fc.constantFrom(0, 10, 40, 300, 300, 12_000),
});
type Step = typeof anyStep extends fc.Arbitrary<infer T> ? T : never;

/** Plays one sequence, and checks the pool after every event. */
class Run {
  readonly #calls: Ends[] = [];
  /** The warm-ups and recyclings. Unlike calls, they may wait for the end of a thread. */
  readonly #ends: Ends[] = [];
  readonly #reloads: Ends[] = [];
  readonly #cancels: ((reason: unknown) => void)[] = [];
  /** The workers that have had a module while in service, and those whose end the program has caused. */
  readonly #stateful = new Set<PoolWorker>();
  readonly #excused = new Set<PoolWorker>();
  /** The modules that each kind of worker has imported since the last recycling, with the workers that were busy then. */
  readonly #proven = new Map<string, PoolWorker[]>();
  readonly #faulty = new Set<number>();
  #mostProcessors = pool.processors;

  call({ fn, kind, job }: Step): void {
    const { ends, cancel } = call(fn, kind, job);
    this.#calls.push(ends);
    if (typeof cancel === "function") this.#cancels.push(cancel);
  }

  /** More calls than a worker has tickets, to all functions of a module. */
  burst({ fn }: Step): void {
    const functions = FUNCTIONS.filter((each) => moduleOf(each) === moduleOf(fn));
    for (let n = 0; n < 65; n++) for (const each of functions) this.#calls.push(call(each).ends);
  }

  setUp({ fn, setUp }: Step): void {
    world.setUps.set(moduleOf(fn), setUp);
    if (setUp !== 20) this.#faulty.add(moduleOf(fn));
  }

  ending({ ending }: Step): void {
    world.ending = ending;
  }

  warmUp({ fn, kind }: Step): void {
    this.#ends.push(endsOf(pool.warmUp(fn, "f", kind === "until")));
  }

  cancel(): void {
    this.#cancels.pop()?.("cancelled");
    for (const worker of workers.keys()) if (worker.isLeaving) this.#excused.add(worker);
  }

  kill({ n }: Step): void {
    [...workers.values()][n % workers.size]?.die();
  }

  recycle({ n }: Pick<Step, "n">): void {
    this.#excuseAll();
    this.#proven.clear();
    const warmFirst = n % 2 === 1;
    (warmFirst ? this.#reloads : this.#ends).push(endsOf(pool.recycle(warmFirst)));
  }

  resize({ n }: Step): void {
    const processors = 1 + (n % 3);
    if (processors < pool.processors) this.#excuseAll();
    this.#mostProcessors = Math.max(this.#mostProcessors, processors);
    pool.processors = processors;
  }

  #excuseAll(): void {
    for (const worker of workers.keys()) this.#excused.add(worker);
  }

  get #isReloading(): boolean {
    return this.#reloads.some(({ length }) => length === 0);
  }

  check(): void {
    if (this.#isReloading) {
      this.#excuseAll();
      this.#proven.clear();
    }
    for (const [worker, thread] of workers) {
      // The pool suspects the modules for which a dead worker was preparing.
      if (!thread.isAlive) for (const { fn } of worker.notStarted()) this.#faulty.add(moduleOf(fn));
      for (const fn of worker.isInService ? thread.loaded : []) {
        if (!worker.canRun(fn)) continue;
        this.#stateful.add(worker);
        const key = `${worker.isDedicated} ${moduleOf(fn)}`;
        if (!this.#proven.has(key))
          this.#proven.set(
            key,
            [...workers.keys()].filter(({ load, imports }) => load + imports.size > 0),
          );
      }
      if (
        thread.isAlive &&
        !worker.isInService &&
        this.#stateful.has(worker) &&
        !this.#excused.has(worker)
      )
        throw new Error("a module has lost its state");
    }
    const standbys = this.#faulty.size + (this.#isReloading ? this.#mostProcessors : 0);
    this.#checkBound(
      this.#mostProcessors,
      standbys,
      (each) => each.duty !== "draining" && !each.isLeaving,
    );
  }

  #checkBound(processors: number, standbys: number, counts: (worker: PoolWorker) => boolean): void {
    const bound = processors * (1 + this.#faulty.size) + standbys;
    for (const isDedicated of [false, true]) {
      const { length } = [...workers.keys()].filter(
        (each) => each.isDedicated === isDedicated && counts(each),
      );
      if (length > bound) throw new Error(`${length} threads exceed the bound of ${bound}`);
    }
  }

  /** A call that was taken back from a worker may be overtaken, so only first offers have an order. */
  #checkOrder(): void {
    const latest = new Map<string, number>();
    for (const [{ order }, key] of offered) {
      if (order < (latest.get(key) ?? 0)) throw new Error("a call has overtaken an older one");
      latest.set(key, order);
    }
  }

  /** Ends the faults. The imports that hang go on hanging. */
  async finish(): Promise<void> {
    world.setUps.clear();
    const hasNoLimit = [...workers].some(([worker, { imports }]) =>
      [...imports].some(
        ([module, { setUp }]) =>
          setUp === "hangs" &&
          worker.isInService &&
          (this.#proven.get(`${worker.isDedicated} ${module}`)?.includes(worker) ?? true),
      ),
    );
    if (hasNoLimit || this.#isReloading) this.recycle({ n: 0 });
    for (let ms = 0; ms < HOUR_MS && unsettled(this.#calls) > 0; ms += 10_000)
      await world.pass(10_000);
    expect(unsettled(this.#calls), "unsettled calls").toBe(0);
    endStuckThreads();
    await world.pass(HOUR_MS);
    expect(unsettled([...this.#calls, ...this.#ends, ...this.#reloads]), "unsettled").toBe(0);
    const fresh = FUNCTIONS.flatMap((fn) => KINDS.map((kind) => call(fn, kind).ends));
    await world.pass(HOUR_MS);
    expect(fresh).toEqual(fresh.map(() => ["ok"]));
    this.#checkBound(pool.processors, 0, () => true);
    this.#checkOrder();
  }
}

it("settles every call, keeps their order and the state of other modules, and bounds its threads", async () => {
  const steps = fc.array(anyStep, { maxLength: 40, size: "max" });
  const property = fc.property(fc.constantFrom(1, 2), steps, async (processors, sequence) => {
    pool.processors = processors;
    const run = new Run();
    world.afterEvent = () => run.check();
    for (const step of sequence) {
      run[step.action](step);
      await world.pass(step.pauseMs);
    }
    await run.finish();
  });
  await fc.assert(property, { plugins: [fc.afterEach(reset)], numRuns: 300 });
});

it("runs a call of until while a surplus worker is stuck in its exit handlers", async () => {
  pool.processors = 2;
  endsOf(pool.warmUp(A, "f", true));
  await world.pass(1000);
  world.ending = "stuck";
  pool.processors = 1;
  const { ends } = call(A, "until");
  await world.pass(5000);
  expect(ends).toEqual(["ok"]);
});

describe("an import", () => {
  /** Makes a call while its module has the given set-up, and lets `ms` pass. */
  async function attempt(fn: number, setUp: SetUp, ms = 1000): Promise<Ends> {
    world.setUps.set(fn, setUp);
    const { ends } = call(fn);
    await world.pass(ms);
    return ends;
  }

  it("has no limit if it is the module's first since a recycling", async () => {
    await attempt(A, 20);
    endsOf(pool.recycle(false));
    expect(await attempt(A, 600_000, HOUR_MS)).toEqual(["ok"]);
    expect(world.threads).toHaveLength(2);
  });

  it("has no limit beside the first either, since one worker may run a migration for all", async () => {
    world.setUps.set(A, 600_000);
    const warmed = endsOf(pool.warmUp(A, "f", false));
    await world.pass(1000);
    pool.processors = 2;
    world.setUps.clear();
    endsOf(pool.warmUp(A, "f", false));
    const calls = [call(A).ends, call(A).ends];
    await world.pass(60_000);
    expect([calls, warmed]).toEqual([[["ok"], ["ok"]], []]);
    await world.pass(HOUR_MS);
    expect([warmed, world.threads.length]).toEqual([["ok"], 2]);
  });

  it("may take four times as long as an earlier one", async () => {
    await attempt(A, 60_000, HOUR_MS);
    world.threads[0]?.die();
    expect(await attempt(A, 230_000, HOUR_MS)).toEqual(["ok"]);
    expect(world.threads).toHaveLength(2);
  });

  it("is not timed while a call computes on its worker", async () => {
    await attempt(A, 20);
    world.threads[0]?.die();
    call(B, "call", { ms: 60_000 });
    await world.pass(100);
    for (const thread of world.threads) thread.isComputing = true;
    expect(await attempt(A, 60_000, HOUR_MS)).toEqual(["ok"]);
    expect(world.threads).toHaveLength(2);
  });

  it("is timed while a call on its worker waits for it", async () => {
    await attempt(A, 20);
    world.threads[0]?.die();
    world.setUps.set(A, "hangs");
    const { ends } = call(B, "call", { ms: 1, nested: A });
    await world.pass(1000);
    world.setUps.clear();
    await world.pass(12_000);
    expect(ends).toEqual(["ok"]);
  });

  it("is retried for 10, 20 and 40 seconds before its calls fail, and then for longer", async () => {
    await attempt(A, "fails");
    const ends = await attempt(A, 75_000, 68_000);
    expect([ends, world.threads.length]).toEqual([[], 4]);
    await world.pass(4000);
    expect(ends).toEqual([expect.stringMatching(/did not import model:a within 40000 ms/)]);
    expect(await attempt(A, 75_000, 76_000)).toEqual(["ok"]);
  });

  it("finishes even if the workers are recycled more often", async () => {
    const ends = await attempt(A, 8000);
    for (let n = 0; n < 30; n++) {
      endsOf(pool.recycle(false));
      await world.pass(1000);
    }
    expect(ends).toEqual(["ok"]);
  });

  it.each([
    ["a retry that the pool has no room for", [A, B]],
    ["a deputy", [B, A]],
  ])("does not compete for a lock with %s", async (_, order) => {
    const owners = () =>
      world.threads.filter(({ isAlive, imports }) => isAlive && imports.get(A)?.setUp === 20);
    world.afterEvent = () => expect(owners().length).toBeLessThan(2);
    for (const fn of order) await attempt(fn, fn === A ? "fails" : 20);
    expect(await attempt(A, 20)).toEqual(["ok"]);
    world.threads.find(({ loaded }) => loaded.has(B))?.die();
    await attempt(B, 20);
    call(A, "call", { ms: 500 });
    expect(await attempt(A, 20)).toEqual(["ok"]);
  });
});
