// Cancelling or draining many things takes neither a stack frame for each, nor steps that grow with their square.

import { expect, it, onTestFinished, vi } from "vitest";
import { WaitQueue } from "../../src/runtime/scheduler/waiter.ts";
import { Barrier, Event, Future, ThreadPoolExecutor, wait } from "../../src/threading/index.ts";

const COUNT = 20_000;

const many = <T>(count: number, make: () => T): T[] => Array.from({ length: count }, make);

it("an executor skips any number of cancelled calls", async () => {
  await using pool = new ThreadPoolExecutor({ maxWorkers: 1 });
  const gate = new Event();
  pool.submit(() => gate.wait());
  const queued = many(COUNT, () => pool.submit(() => "called"));
  const last = pool.submit(() => "last");
  for (const future of queued) future.cancel();
  gate.set();
  expect(await last.result()).toBe("last");
  expect((await wait(queued, { timeoutMs: 0 })).done.size).toBe(COUNT);
});

it("an executor goes on after a loop over a long map was left", async () => {
  await using pool = new ThreadPoolExecutor({ maxWorkers: 1 });
  for await (const _ of pool.map(String, new Array(COUNT).keys())) break;
  expect(await pool.submit(() => "next").result()).toBe("next");
});

it("a crowd at a barrier with an action waits at most twice each", async () => {
  const parks = vi.spyOn(WaitQueue.prototype, "push");
  onTestFinished(() => parks.mockRestore());
  const barrier = new Barrier(2, () => {});
  await Promise.all(many(200, () => barrier.wait()));
  expect(parks.mock.calls.length).toBeGreaterThan(100);
  expect(parks.mock.calls.length).toBeLessThan(400);
});

it.each(["during", "after"])("a crowd leaves a barrier that breaks %s its action", async (when) => {
  const barrier: Barrier = new Barrier(2, () => when === "during" && barrier.abort());
  const waits = [barrier.wait(), barrier.wait(), ...many(20, () => barrier.wait(0))];
  const outcomes = await Promise.allSettled(waits);
  const passed = outcomes.filter(({ status }) => status === "fulfilled");
  expect(passed).toHaveLength(when === "during" ? 0 : 2);
});

it("a chain of done callbacks has run when its first future is done", () => {
  const futures = many(COUNT, () => new Future<number>());
  for (const [at, future] of futures.entries())
    future.addDoneCallback(() => futures[at + 1]?.setResult(at));
  futures[0]?.setResult(-1);
  expect(futures.filter((future) => future.done())).toHaveLength(COUNT);
});

it("the callback of each cancelled call may cancel the rest", async () => {
  const pool = new ThreadPoolExecutor({ maxWorkers: 1 });
  let called = 0;
  for (const future of many(COUNT, () => pool.submit(String)))
    future.addDoneCallback(() => {
      called++;
      return pool.shutdown({ cancelFutures: true });
    });
  await pool.shutdown({ cancelFutures: true });
  expect(called).toBe(COUNT);
});
