// Shared channels, used by the goroutines of one thread.

import { background, chan, dump, go, withCancel } from "goroutine-kit";
import { describe, expect, it } from "vitest";
import {
  Agent,
  makeHeap,
  recvBatchSync,
  SharedChannel,
  WorkerDiedError,
} from "../../src/workers/index.ts";
import { enrol } from "../../src/workers/memory/heap.ts";
import { recoverFromDeath } from "../../src/workers/threads/recovery.ts";
import { newChannel } from "./new-channel.ts";

function make<T>(capacity = 0): SharedChannel<T> {
  return newChannel<T>(new Agent(makeHeap(1 << 20)), capacity);
}

describe("a shared channel", () => {
  it("hands a value to a waiting receiver", async () => {
    const channel = make<string>();
    const received = channel.recv();
    await channel.send("hello");
    expect(await received).toBe("hello");
  });

  it("blocks an unbuffered send until the value is received", async () => {
    const channel = make<number>();
    const order: string[] = [];
    const done = chan<void>();
    go(async () => {
      await channel.send(1);
      order.push("sent");
      await done.send();
    });
    await new Promise<void>((resolve) => setImmediate(resolve));
    order.push("receiving");
    expect(await channel.recv()).toBe(1);
    await done.recv();
    expect(order).toEqual(["receiving", "sent"]);
  });

  it("buffers as many values as its capacity, and reports len and cap", () => {
    const channel = make<number>(2);
    expect([channel.trySend(1), channel.trySend(2), channel.trySend(3)]).toEqual([
      true,
      true,
      false,
    ]);
    expect([channel.len, channel.cap]).toEqual([2, 2]);
    expect(channel.tryRecvOk()).toEqual({ value: 1, ok: true });
    expect(channel.len).toBe(1);
  });

  it("serves waiting senders and receivers in order", async () => {
    const channel = make<number>(1);
    const sends = [1, 2, 3, 4].map((n) => channel.send(n));
    const received = [];
    for (let i = 0; i < 4; i++) received.push(await channel.recv());
    await Promise.all(sends);
    expect(received).toEqual([1, 2, 3, 4]);

    const waiting = [1, 2, 3].map(() => channel.recv());
    for (const n of [5, 6, 7]) await channel.send(n);
    expect(await Promise.all(waiting)).toEqual([5, 6, 7]);
  });

  it("delivers its buffer after close, then reports that it is closed", async () => {
    const channel = make<number>(1);
    await channel.send(1);
    channel.close();
    expect(await channel.recvOk()).toEqual({ value: 1, ok: true });
    expect(await channel.recvOk()).toEqual({ value: undefined, ok: false });
    expect(channel.tryRecvOk()).toEqual({ value: undefined, ok: false });
  });

  it("throws Go's errors for a send or close after close", async () => {
    const channel = make<number>();
    const waiting = channel.send(1);
    channel.close();
    await expect(waiting).rejects.toThrow("send on closed channel");
    await expect(channel.send(1)).rejects.toThrow("send on closed channel");
    expect(() => channel.trySend(1)).toThrow("send on closed channel");
    expect(() => channel.sendSync(1)).toThrow("send on closed channel");
    expect(() => channel.close()).toThrow("close of closed channel");
  });

  it.each([-1, 1.5, 2 ** 21, "4" as unknown as number])("rejects the capacity %s", (capacity) => {
    expect(() => make(capacity)).toThrow(/makechan|size out of range/);
  });

  it("appears in a goroutine dump with its capacity and length", async () => {
    const channel = make<number>(3);
    const received = channel.recv();
    expect(dump()).toMatch(/chan receive on shared chan \d+ \(cap 3, len 0\)/);
    channel.trySend(1);
    await received;
  });
});

describe("a cancelled wait", () => {
  it("throws the reason and sends nothing", async () => {
    const channel = make<number>();
    const [ctx, cancel] = withCancel(background());
    const waiting = channel.send(1, ctx);
    cancel();
    await expect(waiting).rejects.toThrow("context canceled");
    expect(channel.tryRecvOk()).toBeUndefined();
  });

  it("receives no value", async () => {
    const channel = make<number>(1);
    const controller = new AbortController();
    const [first, second] = [channel.recv(controller.signal), channel.recv()];
    controller.abort(new Error("enough"));
    await expect(first).rejects.toThrow("enough");
    await channel.send(7);
    expect(await second).toBe(7);
  });

  it("throws at once if its signal is already aborted", async () => {
    const channel = make<number>(1);
    const signal = AbortSignal.abort(new Error("before"));
    await expect(channel.send(1, signal)).rejects.toThrow("before");
    await expect(channel.recvOk(signal)).rejects.toThrow("before");
    expect(channel.len).toBe(0);
  });

  it("returns the value if that was delivered before the abort", async () => {
    const channel = make<number>();
    const controller = new AbortController();
    const received = channel.recv(controller.signal);
    channel.trySend(1);
    controller.abort(new Error("too late"));
    expect(await received).toBe(1);
  });
});

it("receives the value of a thread that died after sending it, soon after another death", async () => {
  const memory = makeHeap(1 << 20);
  const [here, sender] = [new Agent(memory), new Agent(memory)];
  const channel = newChannel<number>(here, 0);
  const received = channel.recv();
  recoverFromDeath(here, enrol(here.heap.words));
  expect(new SharedChannel<number>(sender, channel.address).trySend(7)).toBe(true);
  recoverFromDeath(here, sender.heap.threadNumber);
  expect(await received).toBe(7);
});

it("recvBatchSync throws if another thread dies while it holds the channel's lock", () => {
  const agent = new Agent(makeHeap(1 << 20));
  const { thread } = agent;
  const dead = enrol(thread.words);
  const channel = newChannel<number>(agent, 0);
  const wait = thread.await.bind(thread);
  thread.await = (waiter) => {
    thread.words[channel.address] = dead << 1; // the dead thread holds the lock
    recoverFromDeath(agent, dead);
    return wait(waiter);
  };
  expect(() => recvBatchSync(channel, 2)).toThrow(WorkerDiedError);
});
