// Explorations of wrong programs: each must fail, or say that it was not complete.
// @module-tag slow-platform

import { randomInt } from "node:crypto";
import * as fc from "fast-check";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { fromAsyncIterable } from "../../src/csp/interop/events.ts";
import { chan, Gosched, go, Mutex, sleep, WaitGroup } from "../../src/index.ts";
import {
  ExploreError,
  explore,
  exploreAll,
  NotRepeatableError,
  type Program,
  randomBelow,
  randomUnit,
  simulate,
  UnhandledRejectionError,
} from "../../src/testing/index.ts";

const stub = async () => {};
const tick = () => new Promise((resolve) => process.nextTick(resolve));

async function together(...bodies: (() => Promise<void>)[]): Promise<void> {
  const group = new WaitGroup();
  for (const body of bodies) group.go(body);
  await group.wait();
}

describe.each<[string, () => Promise<unknown>]>([
  ["an async stub", stub],
  ["a tick", tick],
  ["a microtask", () => new Promise<void>((resolve) => queueMicrotask(resolve))],
  ["an immediate", () => new Promise((resolve) => setImmediate(resolve))],
])("goroutines interleave at the await of %s", (_, query) => {
  it("as in a real run, however few seeds or schedules are tried", async () => {
    async function bank() {
      let balance = 100;
      async function withdraw() {
        if (balance < 80) return;
        await query();
        balance -= 80;
      }
      await together(withdraw, withdraw);
      return balance;
    }
    const { outcomes } = await explore(1, bank);
    expect(await simulate(outcomes.get("-60")?.seed ?? -1, bank)).toBe(-60);
    expect((await exploreAll(bank, { maxSchedules: 1 })).outcomes.has("-60")).toBe(true);
  });

  it("in the middle of a chain of them", async () => {
    async function observed() {
      let [stage, seen] = [0, -1];
      async function advance() {
        for (stage = 1; stage < 4; stage++) await query();
      }
      await together(async () => {
        await Gosched();
        seen = stage;
      }, advance);
      return seen;
    }
    const all = await exploreAll(observed);
    expect(all.complete).toBe(true);
    expect([...all.outcomes.keys()]).toEqual(expect.arrayContaining(["0", "1", "2"]));
    for (const [text, { schedule }] of all.outcomes) {
      const again = await exploreAll(observed, { from: schedule, maxSchedules: 1 });
      expect([...again.outcomes.keys()][0]).toBe(text);
    }
    expect((await explore(300, observed)).outcomes.has("2")).toBe(true);
  });
});

describe("the outcome of a real run", () => {
  const actions = [
    "stub",
    "nested",
    "tick",
    "send",
    "receive",
    "lock",
    "sleep",
    "timeout",
  ] as const;
  const scripts = fc.array(fc.array(fc.constantFrom(...actions), { minLength: 1, maxLength: 3 }), {
    minLength: 2,
    maxLength: 3,
  });

  const programOf = (all: (typeof actions)[number][][]) => async () => {
    const [tokens, mutex] = [chan<number>(20), new Mutex()];
    for (let n = 0; n < 9; n++) tokens.trySend(n);
    const act = {
      stub,
      nested: async () => stub(),
      tick,
      send: () => tokens.send(0),
      receive: () => tokens.recv(),
      lock: () =>
        mutex
          .lock()
          .then(stub)
          .then(() => mutex.unlock()),
      sleep: () => sleep(4),
      timeout: () => new Promise((resolve) => setTimeout(resolve, 4)),
    };
    let log = "";
    await together(
      ...all.map((script, id) => async () => {
        log += id;
        for (const action of script) {
          await act[action]();
          log += id;
        }
      }),
    );
    return log;
  };

  it("is among the explored ones, for generated programs", { tags: "slow-platform" }, async () => {
    const law = fc.property(scripts, async (all) => {
      const program = programOf(all);
      for (const { outcomes } of [
        await explore(1, program),
        await exploreAll(program, { maxSchedules: 1 }),
      ]) {
        // Real runs vary where a busy machine delays a timer or ends a turn. The law is about an undisturbed one.
        let real = await program();
        for (let n = 0; n < 50 && !outcomes.has(real); n++) real = await program();
        expect([...outcomes.keys()]).toContain(real);
      }
    });
    await fc.assert(law, { numRuns: 80 });
  });
});

describe("exploreAll is not complete", () => {
  it.each([
    ["Math.random", () => Math.random() < 0.5],
    ["randomUnit", () => randomUnit() < 0.5],
  ])("if the program draws from %s", async (_, program) => {
    expect((await exploreAll(program)).complete).toBe(false);
  });

  it("with stepMs", async () => {
    expect((await exploreAll(() => sleep(5), { stepMs: 1 })).complete).toBe(false);
  });

  it("if the lateness of real timers could decide a race", async () => {
    const against = (timeoutMs: number) => async () => {
      const poll = async () => {
        for (let n = 0; n < 20; n++) await sleep(1);
      };
      await Promise.race([poll(), sleep(timeoutMs)]);
    };
    expect((await exploreAll(against(25))).complete).toBe(false);
    expect((await exploreAll(against(100))).complete).toBe(true);
  });

  it("if it began in the middle", async () => {
    expect((await exploreAll(() => randomBelow(3))).complete).toBe(true);
    expect((await exploreAll(() => randomBelow(3), { from: [1] })).complete).toBe(false);
  });
});

describe("a rejection", () => {
  // Without a listener, Node warns of each handler that comes late.
  const ignore = () => {};
  beforeAll(() => void process.on("rejectionHandled", ignore));
  afterAll(() => void process.off("rejectionHandled", ignore));

  const reason = new Error("no orders");
  const handledAfter = (wait: () => Promise<unknown>) => async () => {
    const orders = Promise.reject(reason);
    await wait();
    await orders.catch(() => {});
  };

  it.each<[string, Program<unknown>]>([
    // oxlint-disable-next-line typescript/no-floating-promises -- nobody may wait for it.
    ["never", () => void Promise.reject(reason)],
    ["after a sleep", handledAfter(() => sleep(1))],
    ["after an immediate", handledAfter(() => new Promise((resolve) => setImmediate(resolve)))],
  ])("fails the run if it is handled %s", async (_, program) => {
    const failure = await explore([7], program).catch((error: unknown) => error);
    expect(failure).toMatchObject({ seed: 7, cause: { seed: 7, cause: reason } });
    expect((failure as Error).cause).toBeInstanceOf(UnhandledRejectionError);
  });

  it("of a source fails the run only if nobody awaits its done", async () => {
    const program = (asks: boolean) => async () => {
      const { done } = fromAsyncIterable({
        [Symbol.asyncIterator]: () => ({ next: () => Promise.reject(reason) }),
      });
      await sleep(1);
      if (asks) await done.catch(() => {});
    };
    await expect(simulate(0, program(false))).rejects.toThrow(UnhandledRejectionError);
    await expect(simulate(0, program(true))).resolves.toBeUndefined();
  });

  it.each([stub, tick, Gosched])("is handled in time after %o", async (wait) => {
    expect((await explore(5, handledAfter(wait))).seeds).toBe(5);
  });
});

describe("a program that does not replay", () => {
  it("does not pass", async () => {
    const program = () => sleep(randomInt(2 ** 30));
    await expect(explore(3, program)).rejects.toThrow(NotRepeatableError);
    await expect(exploreAll(program)).rejects.toThrow(/does not replay.*external\(\)/);
  });

  it("is told so when it fails", async () => {
    let runs = 0;
    const failure = explore(5, () => expect(runs++).not.toBe(2));
    await expect(failure).rejects.toThrow(ExploreError);
    await expect(failure).rejects.toThrow(/does not replay.*external\(\)/);
  });

  it("is noticed by exploreAll if its choices disappear", async () => {
    let runs = 0;
    await expect(exploreAll(() => void (runs++ === 0 && randomBelow(2)))).rejects.toThrow(
      NotRepeatableError,
    );
  });
});

it("a run in the real order ends although goroutines are busy, and leaves none running", async () => {
  let spins = 0;
  const program = async () => {
    go(async () => {
      for (; ; spins++) await Gosched();
    });
    await sleep(5);
  };
  await explore(1, program, { leaks: "abandon", stepMs: 1 });
  await expect(simulate(2e10, program, { maxSteps: 10_000 })).rejects.toThrow("maxSteps");
  const before = spins;
  await new Promise((resolve) => setImmediate(resolve));
  expect(spins).toBe(before);
});
