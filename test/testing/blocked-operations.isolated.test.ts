// An operation that a plain async function leaves blocked is a leak for all four tools.

import { setImmediate as turn } from "node:timers/promises";
import { describe, expect, it, vi } from "vitest";
import { map } from "../../src/csp/pipeline/index.ts";
import * as kit from "../../src/index.ts";
import { after, chan, Gosched, go, recv, select, sleep } from "../../src/index.ts";
import { explore, exploreAll, LeakError, leakCheck, simulate } from "../../src/testing/index.ts";
import * as py from "../../src/threading/index.ts";
import { blockingOperations, Setup } from "../runtime/blocking-operations.ts";

/** Makes three seconds pass for a `leakCheck`, which would wait that long for a shared object or a running call. */
const skipWait = vi.hoisted(() => {
  const prototype: Performance = Object.getPrototypeOf(performance);
  const now = prototype.now.bind(performance);
  let skippedMs = 0;
  prototype.now = () => now() + skippedMs;
  return () => void (skippedMs += 3000);
});

type Program = () => unknown;

const tools: Record<string, (program: Program) => Promise<unknown>> = {
  async leakCheck(program) {
    const check = leakCheck();
    await program();
    await check.verify();
  },
  simulate: (program) => simulate(1, program),
  explore: (program) => explore(3, program),
  exploreAll: (program) => exploreAll(program, { maxSchedules: 20 }),
};

// oxlint-disable-next-line typescript/no-floating-promises -- nobody may wait for it.
const start = (fn: () => PromiseLike<unknown>) => void fn();
const delay = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));
const daemon = (target: () => unknown) => new py.Thread({ target, daemon: true }).start();

async function drain(values: AsyncIterable<unknown>): Promise<void> {
  for await (const _ of values);
}

/** Returns a pattern for the caller's line in a stack. */
function here(): RegExp {
  const line = /\.test\.ts:(\d+):/.exec(new Error().stack?.split("\n")[2] ?? "")?.[1];
  return new RegExp(`blocked-operations\\.isolated\\.test\\.ts:${line}:`);
}

/** These wait only for time, or for the end of a call that they have started. */
const NEED_NO_PARTNER = ["sleep", "retry", "RateLimiter#wait"];

async function heldLock<L extends py.Lock | py.Condition>(lock: L): Promise<L> {
  await lock.acquire();
  return lock;
}

async function fullQueue(): Promise<py.Queue<number>> {
  const queue = new py.Queue<number>(1);
  await queue.put(1);
  return queue;
}

const withoutCancel: Record<string, () => PromiseLike<unknown>> = {
  send: () => chan().send(1),
  "for await": () => drain(chan()),
  until: () => drain(chan().until(kit.withCancel(kit.background())[0])),
  "select with a timeout": () => select({ got: recv(chan()), late: recv(after(2 ** 30)) }),
  "a stopped ticker": () => {
    const ticker = kit.newTicker(1000);
    ticker.stop();
    return ticker.c.recv();
  },
  "Lock#acquire": async () => (await heldLock(new py.Lock())).acquire(),
  "Condition#wait": async () => (await heldLock(new py.Condition(new py.Lock()))).wait(),
  "Semaphore#acquire": () => new py.Semaphore(0).acquire(),
  "Event#wait": () => new py.Event().wait(),
  "Barrier#wait": () => new py.Barrier(2).wait(),
  "Queue#get": () => new py.Queue().get(),
  "Queue#put": async () => (await fullQueue()).put(2),
  "Queue#join": async () => (await fullQueue()).join(),
  "SimpleQueue#get": () => new py.SimpleQueue().get(),
  "Future#result": () => new py.Future().result(),
};

describe.each(Object.entries(tools))("%s", (tool, run) => {
  /** Returns the LeakError of `program`, or undefined if it passes. */
  async function leakOf(program: Program): Promise<LeakError | undefined> {
    try {
      await run(program);
      return undefined;
    } catch (error) {
      const leak = error instanceof LeakError ? error : (error as Error).cause;
      if (leak instanceof LeakError) return leak;
      throw error;
    }
  }

  // Shared objects cannot be simulated.
  const operations = blockingOperations.filter(
    ([name]) => tool === "leakCheck" || !name.startsWith("Shared"),
  );

  it.each(operations)(
    "judges a blocked %s, and passes once it is cancelled",
    async (name, wait) => {
      const endings: (() => void)[] = [];
      const block = () => {
        const [[ctx, cancel], setup] = [kit.withCancel(kit.background()), new Setup("blocked")];
        wait(ctx, setup).then(undefined, () => {});
        const end = () => [cancel(), setup.release()];
        return end;
      };
      const leak = await leakOf(() => {
        const end = block();
        if (tool !== "leakCheck") return;
        const timer = setTimeout(skipWait, 50);
        endings.push(end, () => clearTimeout(timer));
      });
      for (const end of endings) end();
      await turn();
      if (NEED_NO_PARTNER.includes(name)) expect(leak).toBeUndefined();
      else expect(leak?.dump).toMatch(/goroutine \d+ \[|blocking-operations\.ts:\d+/);

      expect(await leakOf(() => void block()())).toBeUndefined();
    },
  );

  it.each(Object.entries(withoutCancel))("names the line of a blocked %s", async (_, wait) => {
    const leak = await leakOf(() => start(wait));
    expect(leak?.message).toContain("operations have leaked");
    expect(leak?.dump).toMatch(/blocked-operations\.isolated\.test\.ts:\d+/);
    expect(leak?.message).not.toMatch(/GOROUTINE_KIT_TRACE|abandon/);
  });

  it.each<[string, () => PromiseLike<unknown>]>([
    ["sleep", () => sleep(5000)],
    ["the sleep of threads", () => py.sleep(5000)],
    ["after", () => after(5000).recv()],
    ["a timer", () => kit.newTimer(5000).c.recv()],
    ["a context", () => kit.withCancel(kit.background())[0].done().recv()],
    ["the background", () => kit.background().done().recv()],
    ["a signal", () => select({ aborted: recv(new AbortController().signal) })],
    ["a promise", () => select({ settled: recv(new Promise(() => {})) })],
    ["a flight", () => new kit.singleflight.Group().doChan("key", () => sleep(5000)).recv()],
  ])("does not blame a wait for %s", async (_, wait) => {
    const leak = await leakOf(() => start(wait));
    // A flight has a goroutine of its own, which is asleep.
    expect(leak?.message ?? "").not.toMatch(/operations have leaked|End each wait/);
  });

  it("names the line of a send that nothing awaits, after many waits elsewhere", async () => {
    let line = /never/;
    const leak = await leakOf(async () => {
      const busy = chan<number>();
      start(() => drain(busy));
      const count = tool === "leakCheck" ? 50_000 : 5000;
      for (let n = 0; n < count; n++) await busy.send(n);
      busy.close();
      [line] = [here(), start(() => chan().send(1))];
    });
    expect(leak?.dump).toMatch(line);
  });

  it("names the line of a select that has lost a race", async () => {
    let line = /never/;
    const leak = await leakOf(async () => {
      [line] = [here(), await Promise.race([select({ got: recv(chan()) }), sleep(0)])];
    });
    expect(leak?.dump).toMatch(line);
  });

  it("lets plain functions finish their work, and then judges them", async () => {
    const program = (closes: boolean) => () => {
      const numbers = chan<number>();
      start(() => drain(numbers));
      start(async () => {
        for (let n = 0; n < 600; n++) await numbers.send(n);
        if (closes) numbers.close();
      });
    };
    expect(await leakOf(program(true))).toBeUndefined();
    expect((await leakOf(program(false)))?.dump).toContain("chan receive");
  });

  it("tells a sleeping sender from a blocked one, and passes the fix", async () => {
    const [ctx, cancel] = kit.withCancel(kit.background());
    const quote = (capacity: number, sleepMs: number) => async () => {
      const [reply, awake] = [chan<number>(capacity), chan<void>(1)];
      go(async () => {
        if (sleepMs > 1) return await sleep(sleepMs, ctx).catch(() => {});
        await sleep(sleepMs);
        awake.trySend();
        await reply.send(1);
      });
      if (sleepMs === 1) await awake.recv();
    };
    expect((await leakOf(quote(1, 60_000)))?.message).toContain("let that time pass");
    cancel();
    const { message = "" } = (await leakOf(quote(0, 1))) ?? {};
    expect(message).toMatch(/chan send.*\n.*\.test\.ts:\d+[\s\S]*chan\(1\)/);
    expect(message).not.toMatch(/time pass|abandon/);
    expect(await leakOf(quote(1, 1))).toBeUndefined();
  });

  it.each<[string, () => PromiseLike<unknown> | void]>([
    ["gets from a queue", () => new py.Queue().get()],
    ["races two waits", () => Promise.race([new py.Queue().get(), new py.Event().wait()])],
    [
      "has a helper loop",
      () => Promise.resolve(start(() => drain(chan()))).then(() => new py.Event().wait()),
    ],
  ])("ignores a daemon that %s, but not a leak beside it", async (_, wait) => {
    const program = async () => {
      const began = chan<void>(1);
      daemon(async () => {
        await delay(1);
        began.trySend();
        await wait();
      });
      await began.recv();
    };
    expect(await leakOf(program)).toBeUndefined();
    // oxlint-disable-next-line typescript/no-floating-promises -- nobody may wait for it.
    const leak = await leakOf(() => program().then(() => void chan().send(1)));
    expect(leak?.dump.match(/\[.*\]/g)).toEqual([expect.stringContaining("chan send")]);
  });

  it("reports a goroutine that a daemon has started, and a thread that is no daemon", async () => {
    const leak = await leakOf(() => {
      daemon(() => go(() => drain(chan())));
      new py.Thread({ name: "worker", target: () => new py.Event().wait() }).start();
    });
    expect(leak?.dump).toMatch(/goroutine \d+ \[chan receive/);
    expect(leak?.dump).toMatch(/\[Event\.wait.*\]: worker/);
  });

  it("passes a pipeline that was left early", async () => {
    const program = async () => {
      for await (const _ of map([1, 2, 3], async (n) => n, { limit: 2 })) break;
    };
    expect(await leakOf(program)).toBeUndefined();
  });
});

describe("a simulation whose program has returned", () => {
  it("ends although a daemon spins", async () => {
    const program = () =>
      daemon(async () => {
        for (;;) await Gosched();
      });
    expect((await explore(3, program)).steps).toBeLessThan(10_000);
  });

  it("sees a leak beside a loop of immediates", async () => {
    const poll = (): void => void setImmediate(poll);
    // oxlint-disable-next-line typescript/no-floating-promises -- nobody may wait for it.
    await expect(simulate(1, () => void [poll(), chan().recv()])).rejects.toThrow(LeakError);
  });

  it('ignores blocked operations with leaks: "abandon"', async () => {
    // oxlint-disable-next-line typescript/no-floating-promises -- nobody may wait for it.
    await expect(simulate(1, () => void chan().recv(), { leaks: "abandon" })).resolves.toBe(
      undefined,
    );
  });
});

it("leakCheck ends after its three seconds, however few iterations those have taken", async () => {
  const check = leakCheck();
  let [iterations, isOver] = [0, false];
  go(async () => {
    for (; !isOver; await turn()) if (++iterations === 70) skipWait();
  });
  await expect(check.verify()).rejects.toThrow(LeakError);
  isOver = true;
  expect(iterations).toBeLessThan(80);
});
