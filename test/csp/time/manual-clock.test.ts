// Timers that src/csp/time starts on its clock, observed on a clock that the tests move by hand: late ticks, as on
// a busy machine, infinite delays, and the timer of `after`.

import { afterEach, beforeEach, expect, it } from "vitest";
import {
  after,
  background,
  chan,
  newTicker,
  newTimer,
  recv,
  select,
  sleep,
  withTimeout,
} from "../../../src/index.ts";
import { type Clock, swapClock } from "../../../src/runtime/time/clock.ts";
import { ManualClock, type ManualTimer } from "../../runtime/manual-clock.ts";

let clock: ManualClock;
let before: Clock;

beforeEach(() => {
  clock = new ManualClock();
  before = swapClock(clock);
});

afterEach(() => {
  swapClock(before);
});

it("a late ticker keeps its phase and drops the ticks that it missed", () => {
  const ticker = newTicker(10);
  clock.moveTo(12);
  expect(ticker.c.tryRecv()).toBe(12);
  expect(clock.due).toEqual([20]);
  clock.moveTo(47);
  expect(ticker.c.tryRecv()).toBe(47);
  expect(ticker.c.tryRecv()).toBeUndefined();
  expect(clock.due).toEqual([50]);
  ticker.stop();
  expect(clock.due).toEqual([]);
});

it("a ticker whose timer fires slightly early does not tick twice", () => {
  const ticker = newTicker(10);
  const early = clock.timers[0] as ManualTimer;
  clock.nowMs = 9.999;
  early.stop();
  early.fire();
  expect(ticker.c.tryRecv()).toBe(9.999);
  expect(clock.due).toEqual([20]);
});

it("an infinite delay starts no timer", async () => {
  const endless = Number.POSITIVE_INFINITY;
  newTimer(endless).reset(endless);
  newTicker(endless);
  after(endless);
  withTimeout(background(), endless);
  const controller = new AbortController();
  const asleep = sleep(endless, controller.signal).catch(() => {});
  expect(clock.timers).toEqual([]);
  controller.abort();
  await asleep;
});

it("after runs a timer only while a goroutine waits for its channel", async () => {
  const timeout = after(60_000);
  const jobs = chan<number>(1);
  expect(clock.due).toEqual([]);
  const first = select({ job: recv(jobs), timeout: recv(timeout) });
  expect(clock.due).toEqual([60_000]);
  jobs.trySend(1);
  expect(await first).toMatchObject({ case: "job" });
  expect(clock.due).toEqual([]);
  // A later wait or tryRecv still gets the value at its original time.
  clock.moveTo(50_000);
  const second = select({ job: recv(jobs), timeout: recv(timeout) });
  expect(clock.due).toEqual([60_000]);
  jobs.trySend(2);
  await second;
  clock.moveTo(70_000);
  expect(timeout.len).toBe(1);
  expect([timeout.tryRecv(), timeout.tryRecv()]).toEqual([60_000, undefined]);
});

it("after delivers its value to one receiver only", async () => {
  const timeout = after(10);
  const [first, second] = [timeout.recv(), timeout.recv()];
  clock.moveTo(10);
  expect(await first).toBe(10);
  expect(await Promise.race([second, Promise.resolve("waits")])).toBe("waits");
});
