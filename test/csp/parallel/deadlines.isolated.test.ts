// A worker sees the deadline of its context while the thread that has made it computes, and both agree on the end.

import {
  background,
  Canceled,
  type Context,
  cause,
  DeadlineExceeded,
  withCancel,
  withDeadline,
  withoutCancel,
  withTimeout,
  withTimeoutCause,
  withValue,
} from "goroutine-kit";
import { map, retry } from "goroutine-kit/pipeline";
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from "vitest";
import { shutdown } from "../../../src/csp/parallel/index.ts";
import { endsLater, notice, WAYS } from "./deadline-functions.ts";

beforeAll(() => notice.warmUp());
afterAll(shutdown);

const soon = () => withTimeout(background(), 30)[0];

/** Starts a call, and blocks this thread until the worker has answered, so that no timer fires here. */
function whileBlocked<T>(call: (words: Int32Array) => Promise<T>): Promise<T> {
  const words = new Int32Array(new SharedArrayBuffer(4));
  const result = call(words);
  expect(Atomics.wait(words, 0, 0, 20_000)).not.toBe("timed-out");
  return result;
}

const noticed = (ctx: Context, way = "err") => whileBlocked((words) => notice(ctx, way, words));

it.each(WAYS)("a worker notices a timeout through %s", async (way) => {
  expect(await noticed(soon(), way)).toEqual([DeadlineExceeded, DeadlineExceeded]);
});

it.each<[string, () => Promise<unknown[]>]>([
  ["a date", () => noticed(withDeadline(background(), Date.now() + 30)[0])],
  ["a parent", () => noticed(withValue(withTimeout(withCancel(soon())[0], 60_000)[0], "a", 1))],
  [
    "the caller of a map",
    async (parent = withTimeout(background(), 500)[0]) => {
      let ended: Promise<unknown[]> = Promise.resolve([]);
      await map([1], (_, ctx) => (ended = noticed(ctx)), { limit: 1 }, parent).catch(() => {});
      return await ended;
    },
  ],
])("a worker notices the deadline of %s", async (_name, run) => {
  expect((await run())[0]).toBe(DeadlineExceeded);
});

it("the worker gets the cause of the deadline", async () => {
  const [ctx] = withTimeoutCause(background(), 30, new RangeError("too slow"));
  expect(await noticed(ctx)).toEqual([DeadlineExceeded, new RangeError("too slow")]);
});

it.each<[string, (ctx: Context, cancel: () => void) => unknown]>([
  ["err", (ctx) => ctx.err()],
  ["its signal", (ctx) => ctx.signal.reason],
  ["a child", (ctx) => withCancel(ctx)[0].err()],
  ["a late cancel", (ctx, cancel) => (cancel(), cause(ctx))],
])("this thread agrees before its own timer has fired, through %s", async (_name, read) => {
  const [ctx, cancel] = withTimeout(background(), 30);
  void ctx.signal;
  const ended = noticed(ctx);
  expect(read(ctx, cancel)).toBe(DeadlineExceeded);
  await ended;
});

it("a context that was cancelled first stays cancelled after its deadline", async () => {
  const [ctx, cancel] = withTimeout(background(), 200);
  cancel();
  await whileBlocked((words) => endsLater(ctx, words));
  expect(await noticed(ctx)).toEqual([Canceled, Canceled]);
});

it.each<[string, () => Context | Promise<Context>]>([
  ["withoutCancel", () => withCancel(withoutCancel(soon()))[0]],
  ["an attempt that has succeeded", () => retry((_, ctx) => ctx, { attemptTimeoutMs: 30 })],
  [
    "fake timers",
    () => {
      vi.useFakeTimers();
      onTestFinished(() => void vi.useRealTimers());
      const ctx = soon();
      vi.useRealTimers();
      return ctx;
    },
  ],
])("a worker does not end the context of %s", async (_name, make) => {
  const ctx = await make();
  expect(await whileBlocked((words) => endsLater(ctx, words))).toBe(false);
});

it("a sibling of the context that was sent agrees too", async () => {
  const parent = soon();
  const [sibling] = withCancel(parent);
  const ended = noticed(withCancel(parent)[0]);
  expect(sibling.err()).toBe(DeadlineExceeded);
  await ended;
});

it("a deadline that was never sent still waits for its timer", async () => {
  const ctx = soon();
  const ended = noticed(soon());
  expect(ctx.err()).toBeUndefined();
  await ended;
});

it("fake time does not end a context whose timer is real", async () => {
  const [ctx, cancel] = withTimeout(background(), 60_000);
  await noticed(ctx, "not at all");
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  vi.advanceTimersByTime(120_000);
  expect(ctx.err()).toBeUndefined();
  vi.useRealTimers();
  cancel();
});
