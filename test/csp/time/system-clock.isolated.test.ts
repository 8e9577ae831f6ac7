// `now`, `since` and `until` when the machine sleeps or its clock is set.

import { runInNewContext } from "node:vm";
import * as fc from "fast-check";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { now, since, type Time, until } from "../../../src/csp/time/index.ts";
import { after, background, withDeadline, withTimeout } from "../../../src/index.ts";

const HOUR_MS = 3_600_000;
/** Far more than a test takes, and far less than its jumps. */
const SLACK_MS = 120_000;
const systemNow = Date.now;
let shiftMs = 0;
let warnings: string[] = [];

beforeEach(() => {
  [shiftMs, warnings] = [0, []];
  vi.spyOn(Date, "now").mockImplementation(() => systemNow() + shiftMs);
  vi.spyOn(process, "emitWarning").mockImplementation((text) => void warnings.push(String(text)));
});
afterEach(() => vi.restoreAllMocks());

it("after a sleep, now() and deadlines are on one scale", async () => {
  const [earlier, cancelEarlier] = withTimeout(background(), HOUR_MS / 2);
  shiftMs = HOUR_MS;
  const [ctx, cancel] = withDeadline(background(), now() + HOUR_MS / 2);
  expect(ctx.err()).toBeUndefined();
  for (const each of [earlier, ctx])
    expect(Math.abs(until(each.deadline() as number) - HOUR_MS / 2)).toBeLessThan(SLACK_MS);
  expect(Math.abs(((await after(0).recv()) as number) - Date.now())).toBeLessThan(SLACK_MS);
  expect(warnings).toEqual([]);
  cancel();
  cancelEarlier();
});

it("whatever the clock does, now() goes neither back nor behind it, and since() ignores it", async () => {
  await fc.assert(
    fc.property(fc.array(fc.integer({ min: -5, max: 5 })), (hours) => {
      const readings = [now()];
      for (const hour of hours) {
        shiftMs += hour * HOUR_MS;
        const reading = now();
        expect(reading).toBeGreaterThanOrEqual(readings.at(-1) as number);
        expect(reading).toBeGreaterThan(Date.now() - SLACK_MS);
        readings.push(reading);
      }
      for (const reading of readings) {
        expect(since(reading)).toBeGreaterThan(-1);
        expect(since(reading)).toBeLessThan(SLACK_MS);
      }
    }),
  );
});

it.each<[string, (ms: number) => Time]>([
  ["a Date", (ms) => new Date(ms)],
  ["a Date of another realm", (ms) => runInNewContext(`new Date(${ms})`)],
  ["an Instant", (ms) => Temporal.Instant.fromEpochMilliseconds(ms)],
  [
    "a ZonedDateTime",
    (ms) => Temporal.Instant.fromEpochMilliseconds(ms).toZonedDateTimeISO("Asia/Tokyo"),
  ],
])("whatever the clock does, since and until measure %s by it", async (_name, timeAt) => {
  const hour = fc.integer({ min: -5, max: 5 });
  await fc.assert(
    fc.property(hour, fc.array(hour), (offset, jumps) => {
      const ms = Date.now() + offset * HOUR_MS;
      for (const jump of jumps) {
        shiftMs += jump * HOUR_MS;
        now();
        expect(Math.abs(since(timeAt(ms)) - (Date.now() - ms))).toBeLessThan(SLACK_MS);
        expect(Math.abs(until(timeAt(ms)) - (ms - Date.now()))).toBeLessThan(SLACK_MS);
      }
    }),
  );
  expect(warnings).toEqual([]);
});

it("a date that a test has faked leaves no trace once it is put back", () => {
  shiftMs = HOUR_MS;
  expect(now()).toBeGreaterThan(systemNow() + HOUR_MS / 2);
  vi.restoreAllMocks();
  expect(Math.abs(now() - Date.now())).toBeLessThan(SLACK_MS);
});

it("a deadline from now() warns once after the clock was set back, and a Date does not", () => {
  now();
  shiftMs = -HOUR_MS;
  withDeadline(background(), new Date(Date.now()));
  expect(warnings).toEqual([]);
  withDeadline(background(), now() + 1)[1]();
  expect(warnings).toEqual([expect.stringContaining("use withTimeout")]);
  until(Date.now());
  expect(warnings).toHaveLength(1);
});
