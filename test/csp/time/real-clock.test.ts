// Sleeps, timers and tickers on the real clock. The tests wait for events and assert no durations.

import { expect, it } from "vitest";
import * as gen from "../../../src/gen.ts";
import { after, afterFunc, chan, go, newTicker, newTimer, sleep } from "../../../src/index.ts";

it("sleep returns in both kinds of goroutine", async () => {
  const awake = chan<string>();
  go(async () => {
    await sleep(1);
    await awake.send("awake");
  });
  go(function* () {
    yield* gen.sleep(1);
    yield* gen.send(awake, "awake");
  });
  expect([await awake.recv(), await awake.recv()]).toEqual(["awake", "awake"]);
});

it("after, newTimer, afterFunc and newTicker fire", async () => {
  const called = chan<boolean>();
  afterFunc(1, () => called.send(true));
  using timer = newTimer(1);
  using ticker = newTicker(1);
  expect(await called.recv()).toBe(true);
  const times = [
    await after(1).recv(),
    await timer.c.recv(),
    await ticker.c.recv(),
    await ticker.c.recv(),
  ];
  expect(times.map((time) => typeof time)).toEqual(["number", "number", "number", "number"]);
});

it("a timer that is reset fires at its new time, whether that is later or earlier", async () => {
  using timer = newTimer(1);
  expect(timer.reset(3_600_000)).toBe(true);
  await sleep(5);
  expect(timer.c.tryRecv()).toBeUndefined();
  expect([timer.reset(1), timer.reset(5)]).toEqual([true, true]);
  expect(await timer.c.recv()).toBeTypeOf("number");
});
