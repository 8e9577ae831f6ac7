// Races between timers and running goroutines. The programs are the kernels of three bugs of real Go programs,
// named as in GoKer (Yuan et al., "GoBench: A Benchmark Suite of Real-World Go Concurrency Bugs", 2021). No
// seed finds them while time advances only when all goroutines wait; with `stepMs`, a few seeds do.

import { describe, expect, it } from "vitest";
import {
  afterFunc,
  background,
  chan,
  Gosched,
  go,
  Mutex,
  newTicker,
  newTimer,
  now,
  recv,
  select,
  WaitGroup,
  withCancel,
} from "../../src/index.ts";
import {
  allBlocked,
  DeadlockError,
  ExploreError,
  explore,
  exploreAll,
  OptionError,
  record,
  StepLimitError,
  simulate,
} from "../../src/testing/index.ts";

const NANOSECOND = 1e-6;

/** A timer locks a mutex, and does not unlock it if the timer was stopped too late. */
async function grpc3017(): Promise<void> {
  const mutex = new Mutex();
  for (let i = 0; i < 20; i++) {
    let aborted = false;
    await mutex.lock();
    const timer = afterFunc(NANOSECOND, async () => {
      await mutex.lock();
      if (!aborted) mutex.unlock();
    });
    mutex.unlock();
    await mutex.lock();
    if (!timer.stop()) aborted = true;
    mutex.unlock();
  }
}

/** A loop drains the channel of a timer whose value it has already received. */
async function istio18454(): Promise<void> {
  const [ctx, cancel] = withCancel(background());
  const resets = chan<boolean>(1);
  const loop = new WaitGroup();
  loop.go(async () => {
    const timer = newTimer(NANOSECOND);
    for (;;) {
      const event = await select({
        fired: recv(timer.c),
        reset: recv(resets),
        done: recv(ctx.done()),
      });
      if (event.case === "done") return;
      if (event.case === "fired") continue;
      if (!timer.stop()) await timer.c.recv();
      timer.reset(NANOSECOND);
    }
  });
  for (let i = 0; i < 20; i++) await resets.send(true);
  cancel();
  await loop.wait();
}

/** The token keeper waits for a mutex, whose holder waits for the token keeper. */
async function etcd7492(): Promise<void> {
  const mutex = new Mutex();
  const added = chan<boolean>();
  const [ctx, cancel] = withCancel(background());
  go(async function keeper() {
    using ticker = newTicker(0.1);
    for (;;) {
      const event = await select({
        added: recv(added),
        tick: recv(ticker.c),
        done: recv(ctx.done()),
      });
      if (event.case === "done") return;
      if (event.case !== "tick") continue;
      await mutex.lock();
      mutex.unlock();
    }
  });
  const users = new WaitGroup();
  for (let i = 0; i < 3; i++) {
    users.go(async function authenticate() {
      using _ = await mutex.lock();
      await added.send(true);
    });
  }
  await users.wait();
  cancel();
}

describe.each([
  { kernel: grpc3017, failure: DeadlockError },
  { kernel: istio18454, failure: DeadlockError },
  // Its ticker keeps ticking after all goroutines have blocked, so there is no deadlock to detect.
  { kernel: etcd7492, failure: StepLimitError },
])("$kernel.name", ({ kernel, failure }) => {
  it("is found only if time advances between steps", { tags: "slow" }, async () => {
    const maxSteps = 100_000;
    await explore(100, kernel, { maxSteps });
    const found = await explore(100, kernel, { maxSteps, stepMs: 0.1 }).catch((error) => error);
    expect(found).toBeInstanceOf(ExploreError);
    const { seed, cause } = found as ExploreError;
    expect(cause).toBeInstanceOf(failure);
    await expect(simulate(seed, kernel, { maxSteps, stepMs: 0.1 })).rejects.toThrow(failure);
  });
});

describe("with stepMs", () => {
  it("a loop that yields until a timer fires ends", async () => {
    for (let seed = 0; seed < 20; seed++) {
      const yields = await simulate(
        seed,
        async () => {
          let [fired, count] = [false, 0];
          afterFunc(10, () => {
            fired = true;
          });
          for (; !fired; count++) await Gosched();
          return count;
        },
        { stepMs: 1, maxSteps: 100_000 },
      );
      expect(yields).toBeGreaterThan(1);
    }
  });

  it("timers never fire early", async () => {
    await explore(
      100,
      async () => {
        const begun = now();
        let fired = 0;
        for (const ms of [3, 1, 2]) {
          afterFunc(ms, () => {
            expect(now() - begun).toBeGreaterThanOrEqual(ms);
            fired++;
          });
        }
        while (fired < 3) await Gosched();
      },
      { stepMs: 0.5 },
    );
  });

  const wait = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));

  it("the event loop wakes late in some runs, and the lateness adds up", async () => {
    async function poll() {
      for (let n = 0; n < 100; n++) await wait(1);
      return "done";
    }
    const race = () => Promise.race([poll(), wait(105).then(() => "timeout")]);
    const all = await exploreAll(race, { stepMs: 0.5, maxSchedules: 20 });
    for (const { outcomes } of [await explore(20, race, { stepMs: 0.5 }), all]) {
      expect([...outcomes.keys()].sort()).toEqual(["done", "timeout"]);
    }
    expect([...(await explore(20, race)).outcomes.keys()]).toEqual(["done"]);
  });

  it("overdue timeouts fire in order, and before allBlocked returns", async () => {
    let overdue = 0;
    const program = async () => {
      const fired: number[] = [];
      for (const ms of [3, 1, 2]) setTimeout(() => fired.push(ms), ms);
      const startMs = now();
      await wait(1);
      const due = [1, 2, 3].filter((ms) => ms <= now() - startMs);
      await allBlocked();
      expect(fired.slice(0, due.length)).toEqual(due);
      if (due.length > 1) overdue++;
    };
    await explore(60, program, { stepMs: 1 });
    expect(overdue).toBeGreaterThan(0);
  });

  it("a seed always gives the same transcript", async () => {
    const first = await record(7, istio18454, { stepMs: 0.01 });
    expect(await record(7, istio18454, { stepMs: 0.01 })).toEqual(first);
    expect(first.elapsedMs).toBeGreaterThan(0);
  });

  it("negative and infinite values are rejected", async () => {
    await expect(simulate(1, () => {}, { stepMs: -1 })).rejects.toThrow(OptionError);
    await expect(simulate(1, () => {}, { stepMs: Number.POSITIVE_INFINITY })).rejects.toThrow(
      "stepMs must be a finite non-negative number, but got Infinity",
    );
  });
});
