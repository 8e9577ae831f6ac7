// Goroutine profiles, which count goroutines by name and wait reason.

import { setImmediate } from "node:timers/promises";
import { expect, it, onTestFinished } from "vitest";
import * as gen from "../../src/gen.ts";
import { chan, go, sleep } from "../../src/index.ts";
import { type GoroutineProfile, goroutineProfile, profileText } from "../../src/observe/index.ts";
import { clockMoved, swapClock } from "../../src/runtime/time/clock.ts";
import { simulate } from "../../src/testing/index.ts";

it("a profile counts goroutines by name and wait reason, with the longest wait", async () => {
  const profile = await simulate(
    1,
    async () => {
      const jobs = chan<number>();
      for (let n = 0; n < 3; n++) {
        go(async function worker() {
          await jobs.recv();
        });
        await sleep(1000);
      }
      go(function* ticker() {
        for (;;) yield* gen.sleep(10_000);
      });
      await sleep(2000);
      return goroutineProfile();
    },
    { leaks: "abandon" },
  );
  const expected: GoroutineProfile = {
    total: 5,
    goroutines: [
      { count: 3, name: "worker", reason: "chan receive", longestSeconds: 5, started: null },
      { count: 1, name: "main", reason: null, longestSeconds: 0, started: null },
      { count: 1, name: "ticker", reason: "sleep", longestSeconds: 2, started: null },
    ],
    waits: [],
    leaked: [],
  };
  expect(JSON.parse(JSON.stringify(profile))).toEqual(expected);
  expect(profileText(profile)).toBe(`goroutine profile: total 5
3 x worker [chan receive, up to 5 s]
1 x main [awake or awaiting]
1 x ticker [sleep, up to 2 s]`);
});

it("a profile shows no waiting time for a short wait during which a second begins", async () => {
  const { goroutines } = await simulate(
    1,
    async () => {
      await sleep(999);
      go(async function waits() {
        await chan().recv();
      });
      await sleep(2);
      return goroutineProfile();
    },
    { leaks: "abandon" },
  );
  expect(goroutines).toContainEqual(expect.objectContaining({ name: "waits", longestSeconds: 0 }));
});

it("a profile lists waits separately if their goroutine is unknown", async () => {
  // A simulation knows the goroutine of every wait, so this test only replaces the clock.
  let nowMs = 0;
  const real = swapClock({
    now: () => nowMs,
    wall: () => nowMs,
    start: () => expect.unreachable(),
  });
  onTestFinished(() => void swapClock(real));
  const never = chan();
  const before = goroutineProfile();
  for (let n = 0; n < 2; n++) {
    go(async function later() {
      await Promise.resolve();
      await never.recv();
    });
  }
  await setImmediate();
  nowMs = 3000;
  clockMoved();
  const { total, goroutines, waits } = goroutineProfile();
  expect(total).toBe(before.total + 2);
  expect(goroutines).toContainEqual(
    expect.objectContaining({ count: 2, name: "later", reason: null }),
  );
  expect(waits).toEqual([{ count: 2, reason: "chan receive", longestSeconds: 3 }]);
  never.close();
});
