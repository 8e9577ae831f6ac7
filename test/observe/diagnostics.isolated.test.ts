// Events of goroutines and workers on the channels of node:diagnostics_channel.

import { channel, subscribe, unsubscribe } from "node:diagnostics_channel";
import { afterEach, expect, it, vi } from "vitest";
import { shutdown } from "../../src/csp/parallel/index.ts";
import * as gen from "../../src/gen.ts";
import {
  background,
  chan,
  DeadlineExceeded,
  go,
  Mutex,
  recv,
  select,
  sleep,
  WaitGroup,
  withTimeout,
} from "../../src/index.ts";
import { simulate } from "../../src/testing/index.ts";
import { Lock } from "../../src/threading/index.ts";
import { add } from "../csp/parallel/functions.ts";

const stops: (() => void)[] = [];
afterEach(() => {
  for (const stop of stops.splice(0)) stop();
});

/** Subscribes to a channel of the package. Returns the list of its messages. */
function messagesOn(name: string): unknown[] {
  const messages: unknown[] = [];
  const listener = (message: unknown) => void messages.push(message);
  subscribe(`goroutine-kit:${name}`, listener);
  stops.push(() => unsubscribe(`goroutine-kit:${name}`, listener));
  return messages;
}

it("the channels start, end and panic report goroutines", async () => {
  const [starts, ends, panics] = [messagesOn("start"), messagesOn("end"), messagesOn("panic")];
  const error = new Error("no");
  const run = simulate(1, async () => {
    go(function* faulty() {
      yield* gen.sleep(1);
      throw error;
    });
    await sleep(2);
  });
  await expect(run).rejects.toThrow("no");
  const [main, faulty] = [
    { id: 1, name: "main" },
    { id: 2, name: "faulty" },
  ];
  expect(starts).toEqual([{ goroutine: main }, { goroutine: faulty }]);
  expect(ends).toEqual([{ goroutine: faulty }]);
  expect(panics).toEqual([{ goroutine: faulty, error }]);
});

it("the channel interrupt reports waits that a deadline or timeout ends", async () => {
  const interrupts = messagesOn("interrupt");
  const [ctx] = withTimeout(background(), 5);
  const mutex = new Mutex();
  await mutex.lock();
  const lock = new Lock();
  await lock.acquire();
  const wg = new WaitGroup();
  wg.go(async function locks() {
    await expect(mutex.lock(ctx)).rejects.toBe(DeadlineExceeded);
  });
  wg.go(async function selects() {
    await expect(select({ a: recv(chan()) }, ctx)).rejects.toBe(DeadlineExceeded);
  });
  wg.go(async function acquires() {
    expect(await lock.acquire(1)).toBe(false);
  });
  await wg.wait();
  const event = (name: string, reason: string, error: unknown) => ({
    goroutine: { id: expect.any(Number) as number, name },
    reason,
    on: expect.any(String) as string,
    error,
  });
  expect(interrupts).toHaveLength(3);
  expect(interrupts).toContainEqual(event("locks", "sync.Mutex.Lock", DeadlineExceeded));
  expect(interrupts).toContainEqual(event("selects", "select", DeadlineExceeded));
  expect(interrupts).toContainEqual(event("acquires", "Lock.acquire", undefined));
});

it("the channels worker:start and worker:end report worker threads", async () => {
  const [starts, ends] = [messagesOn("worker:start"), messagesOn("worker:end")];
  await add(1, 2);
  expect(starts).toEqual([{ name: expect.any(String) as string }]);
  await shutdown();
  expect(ends).toEqual([{ ...(starts[0] as object), error: undefined, status: 0 }]);
});

it("no message is published without a subscriber", async () => {
  const publish = vi.spyOn(channel("goroutine-kit:start"), "publish");
  stops.push(() => publish.mockRestore());
  const start = async () => {
    const wg = new WaitGroup();
    wg.go(() => {});
    await wg.wait();
  };
  await start();
  expect(publish).not.toHaveBeenCalled();
  messagesOn("start");
  await start();
  expect(publish).toHaveBeenCalledOnce();
});
