// When the system's clock jumps, dates follow it and timeouts do not.
// @module-tag slow-platform

import { afterEach, expect, it, vi } from "vitest";
import {
  background,
  DeadlineExceeded,
  sleep,
  withDeadline,
  withTimeout,
} from "../../../src/index.ts";

const HOUR_MS = 3_600_000;
const systemNow = Date.now;

function shift(byMs: number): void {
  vi.spyOn(Date, "now").mockImplementation(() => systemNow() + byMs);
}

afterEach(() => vi.restoreAllMocks());

it.each([HOUR_MS, -HOUR_MS])(
  "after a jump of %i ms, deadlines are on the new scale",
  async (byMs) => {
    const [earlier, cancel] = withTimeout(background(), HOUR_MS / 2);
    shift(byMs);
    const [dated] = withDeadline(earlier, Date.now() + 200);
    const [timed] = withTimeout(earlier, 200);
    expect(Math.abs((earlier.deadline() as number) - Date.now() - HOUR_MS / 2)).toBeLessThan(
      60_000,
    );
    await Promise.all([dated.done().recv(), timed.done().recv()]);
    expect(Date.now()).toBeGreaterThan((dated.deadline() as number) - 20);
    expect([dated.err(), timed.err(), earlier.err()]).toEqual([
      DeadlineExceeded,
      DeadlineExceeded,
      undefined,
    ]);
    cancel();
  },
);

it("a date passes while the machine sleeps", async () => {
  const [ctx] = withDeadline(background(), Date.now() + HOUR_MS);
  shift(HOUR_MS);
  await ctx.done().recv();
  expect(ctx.err()).toBe(DeadlineExceeded);
});

it("all dates pass while the machine sleeps, whichever others were cancelled before", async () => {
  const all = Array.from({ length: 60 }, () => withDeadline(background(), Date.now() + HOUR_MS));
  // From the front, the back and the middle, so that timers move into the gaps and are cancelled there.
  for (let n = 0; n < 40; n++) all.splice([0, -1, all.length >> 1][n % 3] as number, 1)[0]?.[1]();
  shift(HOUR_MS);
  await Promise.all(all.map(([ctx]) => ctx.done().recv()));
  expect(all.map(([ctx]) => ctx.err())).toEqual(Array(20).fill(DeadlineExceeded));
});

it("a date waits for a clock that was set back, but a later timeout below it does not", async () => {
  const [dated, cancel] = withDeadline(background(), Date.now() + 300);
  const [timed] = withTimeout(dated, 350);
  shift(-HOUR_MS);
  await timed.done().recv();
  await sleep(0);
  expect([dated.err(), timed.err()]).toEqual([undefined, DeadlineExceeded]);
  cancel();
});
