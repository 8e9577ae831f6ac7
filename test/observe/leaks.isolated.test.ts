// Leaked goroutines: those that nothing can wake are garbage-collected and reported, others are not.
// @module-tag slow-platform

import { spawn } from "node:child_process";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { expect, it, vi } from "vitest";
import * as gen from "../../src/gen.ts";
import {
  background,
  chan,
  go,
  Mutex,
  NumGoroutine,
  newCond,
  recv,
  select,
  sleep,
  WaitGroup,
  withCancel,
} from "../../src/index.ts";
import {
  type GoroutineLeak,
  goroutineLeaks,
  observe,
  warnOfLeaks,
} from "../../src/observe/index.ts";
import { isIdle } from "../../src/runtime/scheduler/scheduler.ts";
import { LeakError, leakCheck } from "../../src/testing/index.ts";
import { compiledRoot } from "../compiled.ts";

setFlagsFromString("--expose-gc");
const collect = runInNewContext("gc") as () => void;

const turn = () => new Promise<void>((resolve) => setImmediate(resolve));

/** Collects garbage until `done`. The platform reports a collection some turns after it. */
async function collectUntil(done: () => boolean): Promise<void> {
  for (let tries = 0; tries < 100 && !done(); tries++) {
    collect();
    for (let turns = 0; turns < 10; turns++) await turn();
  }
}

async function allParked(): Promise<void> {
  do await turn();
  while (!isIdle());
}

/** Calls `startOne` `count` times, and waits until all goroutines have parked. */
async function start(count: number, startOne: () => void): Promise<void> {
  for (let n = 0; n < count; n++) {
    startOne();
    if (n % 500 === 0) await allParked();
  }
  await allParked();
}

const collected = (name: string) => goroutineLeaks().find((leak) => leak.name === name);

it("goroutines that nothing can wake are collected, and reported with their wait reason", {
  tags: "slow-platform",
}, async () => {
  const leaks: GoroutineLeak[] = [];
  const stop = observe({ leaked: (leak) => void leaks.push(leak) });
  const write = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  const stopWarning = warnOfLeaks();
  const before = NumGoroutine();
  await start(10_000, () => {
    go(async function lostAsync() {
      await chan().recv();
    });
    go(function* lostGenerator() {
      yield* gen.select({ a: gen.recv(chan()), b: gen.recv(chan()) });
    });
  });
  // Some thousands are retained, so that the reports of small programs are complete.
  await collectUntil(() => NumGoroutine() < before + 10_000);
  stop();
  stopWarning();
  const warnings = write.mock.calls.map(([text]) => String(text));
  write.mockRestore();
  expect(warnings.filter((text) => text.includes("lostGenerator [select]"))).toEqual([
    "leaked goroutine: nothing can wake lostGenerator [select]\n",
  ]);
  expect(NumGoroutine()).toBeLessThan(before + 10_000);
  expect(collected("lostAsync")).toMatchObject({ reason: "chan receive", started: undefined });
  expect(collected("lostGenerator")).toMatchObject({ reason: "select" });
  const count = leaks.reduce((sum, leak) => sum + leak.count, 0);
  expect(count).toBe(goroutineLeaks().reduce((sum, leak) => sum + leak.count, 0));
  expect(NumGoroutine()).toBe(before + 20_000 - count);
});

it("goroutines that a channel, lock, context or timer can still wake are not collected", {
  tags: "slow-platform",
}, async () => {
  const wg = new WaitGroup();
  const before = collected("waits");
  const open = chan<never>();
  const mutex = new Mutex();
  await mutex.lock();
  const cond = newCond(new Mutex());
  const [ctx, cancel] = withCancel(background());
  const later = sleep(50);
  const waits: (() => Promise<unknown>)[] = [
    () => open.recv(),
    () => select({ open: recv(open), never: recv(chan()) }),
    async () => {
      using _ = await mutex.lock();
    },
    async () => {
      await cond.L.lock();
      await cond.wait();
      cond.L.unlock();
    },
    () =>
      chan()
        .recv(ctx)
        .catch(() => {}),
    () => later,
  ];
  await start(2000, () => {
    for (const wait of waits) {
      wg.go(async function waits() {
        await wait();
      });
    }
    wg.go(function* waits() {
      yield* gen.recv(open);
    });
  });
  for (let n = 0; n < 3; n++) {
    collect();
    await turn();
  }
  open.close();
  mutex.unlock();
  cond.broadcast();
  cancel();
  await wg.wait();
  expect(collected("waits")).toEqual(before);
});

it("a leak check names every leaked goroutine", async () => {
  const check = leakCheck();
  await start(8000, () =>
    go(async function forgotten() {
      await chan().recv();
    }),
  );
  collect();
  await turn();
  collect();
  const error: unknown = await check.verify().catch((thrown: unknown) => thrown);
  expect(error).toBeInstanceOf(LeakError);
  expect(String(error).match(/: forgotten/g)).toHaveLength(8000);
});

it("a deadlock report shows the wait of main after thousands of goroutines were collected", {
  tags: "slow-platform",
}, async () => {
  const program = `
    import { chan, go, main, NumGoroutine } from "goroutine-kit";
    go(async () => {
      for (let n = 0; n < 10_000; n++) go(async function lost() { await chan().recv(); });
      for (let n = 0; n < 1000 && NumGoroutine() > 9000; n++) {
        gc();
        await new Promise((resolve) => setTimeout(resolve, 1));
      }
    });
    main(async () => { await chan().recv(); });`;
  const child = spawn(process.execPath, ["--expose-gc", "--input-type=module", "--eval", program], {
    cwd: compiledRoot,
    stdio: ["ignore", "ignore", "pipe"],
  });
  let report = "";
  child.stderr.on("data", (text) => {
    report += text;
  });
  const status = await new Promise((resolve) => child.on("close", resolve));
  expect(status).toBe(2);
  expect(report).toMatch(/^goroutine \d+ \[chan receive on chan \d+ \(cap 0\)(, \d+ s)?\]: main$/m);
  expect(report).toMatch(/^\t\d+ x lost/m);
});
