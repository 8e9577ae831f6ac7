// The replies to the callers of a node, over a channel, a queue and a Future. Each caller gets one answer or error.

import { getEventListeners } from "node:events";
import { describe, expect, it, vi } from "vitest";
import { ReplyChannel } from "../../../src/raft/csp/reply.ts";
import { PendingReplies, type ReplySink } from "../../../src/raft/node/replies.ts";
import { ReplyPool } from "../../../src/raft/node/reply-pool.ts";
import { ReplyQueue } from "../../../src/raft/threads/reply.ts";
import { Future } from "../../../src/threading/index.ts";

const ways: Readonly<Record<string, () => [ReplySink<unknown>, Promise<unknown>]>> = {
  channel() {
    const back = new ReplyChannel();
    return [back, back.outcome()];
  },
  queue() {
    const back = new ReplyPool(ReplyQueue<unknown>).get();
    return [back, back.outcome()];
  },
  Future() {
    const future = new Future();
    return [future, future.result()];
  },
};

describe.each(Object.entries(ways))("replies over a %s", (_name, newWay) => {
  function call(callers: PendingReplies, signal?: AbortSignal) {
    const [sink, promise] = newWay();
    const outcome = promise.then(
      (value) => ({ value }),
      (error: unknown) => ({ error }),
    );
    return { reply: callers.add(sink, () => new RangeError("the end"), signal), outcome };
  }

  it.each([1, undefined])("give the caller the first answer only: %s", async (value) => {
    const { signal } = new AbortController();
    const { reply, outcome } = call(new PendingReplies(), signal);
    expect(reply.settled).toBe(false);
    reply.resolve(value);
    reply.resolve(2);
    reply.reject(new RangeError("too late"));
    expect(reply.settled).toBe(true);
    expect(await outcome).toStrictEqual({ value });
    await expect.poll(() => getEventListeners(signal, "abort")).toEqual([]);
  });

  it("are over once the caller has cancelled, even before the request", async () => {
    const callers = new PendingReplies();
    const controller = new AbortController();
    const waiting = call(callers, controller.signal);
    controller.abort("enough");
    for (const { reply, outcome } of [waiting, call(callers, controller.signal)]) {
      expect(reply.settled).toBe(true);
      expect(await outcome).toEqual({ error: "enough" });
    }
    expect(await call(callers, {} as AbortSignal).outcome).toEqual({
      error: expect.any(TypeError),
    });
  });

  it.each([0, 1, 2])(
    "are refused when the node ends, but for number %i, which was answered",
    async (at) => {
      const callers = new PendingReplies();
      const calls = [call(callers), call(callers), call(callers)];
      calls[at]?.reply.resolve("in time");
      callers.rejectAll();
      const outcomes = await Promise.all(calls.map(({ outcome }) => outcome));
      expect(outcomes.splice(at, 1)).toEqual([{ value: "in time" }]);
      const errors = outcomes.flatMap((outcome) => Object.values(outcome));
      expect(errors).toEqual([new RangeError("the end"), new RangeError("the end")]);
      expect(errors[0]).not.toBe(errors[1]);
    },
  );
});

it.each([
  ["channel", new ReplyPool(ReplyChannel<unknown>)],
  ["queue", new ReplyPool(ReplyQueue<unknown>)],
])("a reply %s is reused only once its caller has the value", async (_name, pool) => {
  const first = pool.get();
  const answer = first.outcome();
  first.setResult(1);
  expect(pool.get()).toBe(first);
  first.setResult(2);
  expect(pool.get()).not.toBe(first);
  expect([await answer, await first.outcome()]).toEqual([1, 2]);
});

it("a queue gives an early failure a promise without handlers, so that ignoring it is reported", async () => {
  const handled = vi.spyOn(Promise.prototype, "catch");
  const reply = new ReplyPool(ReplyQueue<unknown>).get();
  reply.setException("stopped");
  const silenced = [...handled.mock.contexts];
  handled.mockRestore();
  const outcome = reply.outcome();
  expect(silenced.map((promise) => promise === outcome)).toEqual([false]);
  await expect(outcome).rejects.toBe("stopped");
});
