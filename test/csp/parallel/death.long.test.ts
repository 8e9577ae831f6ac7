// Workers that die or are terminated. Their running calls reject with the reason, and calls that have not begun run
// on another worker.

import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { background, withCancel } from "../../../src/csp/context/index.ts";
import {
  GOMAXPROCS,
  ShutdownError,
  sharedChan,
  shutdown,
  WorkerDiedError,
} from "../../../src/csp/parallel/index.ts";
import {
  abandonCall,
  add,
  cancelCall,
  crash,
  exit,
  exitAnonymously,
  receive,
  receiveBlocking,
  sendAll,
  spin,
  spinUntil,
} from "./functions.ts";
import { awaitEnd, holdLockOf } from "./lock-functions.ts";

beforeAll(() => {
  GOMAXPROCS(1);
});
afterAll(shutdown);

describe("a worker that dies", () => {
  it("rejects its running calls with its exit status", async () => {
    await expect(exit(3)).rejects.toThrow(WorkerDiedError);
    await expect(exit(3)).rejects.toThrow(/died while it ran exit: it ended with status 3/);
  });

  it("names an anonymous function by its module and number", async () => {
    await expect(exitAnonymously()).rejects.toThrow(/while it ran function \d+ of functions.js: /);
  });

  it("is replaced by another", async () => {
    await expect(exit(0)).rejects.toThrow(WorkerDiedError);
    expect(await add(1, 2)).toBe(3);
  });

  it("leaves calls that it has not begun to its replacement", async () => {
    const exiting = exit(1);
    const sums = Promise.all(Array.from({ length: 20 }, (_, i) => add(i, 0)));
    await expect(exiting).rejects.toThrow(WorkerDiedError);
    expect(await sums).toEqual(Array.from({ length: 20 }, (_, i) => i));
  });

  it("reports an uncaught error as the cause", async () => {
    const error = await crash("uncaught").catch((thrown: unknown) => thrown as Error);
    expect(error).toBeInstanceOf(WorkerDiedError);
    expect(String((error as Error).cause)).toContain("uncaught");
  });
});

describe("a call by until", () => {
  it("is cancelled by its signal even if it never yields, without affecting other calls", async () => {
    const controller = new AbortController();
    const gate = sharedChan<number>();
    const other = receive(gate);
    const running = sharedChan<string>(1);
    const spinning = spinUntil.until(controller.signal, new AbortController().signal, running);
    await running.recv();
    const reason = new Error("enough");
    controller.abort(reason);
    await expect(spinning).rejects.toBe(reason);
    await gate.send(7);
    expect(await other).toBe(7);
  });

  it("can be made and cancelled by a worker", async () => {
    expect(await cancelCall(sharedChan<string>(1))).toEqual(["enough", 3]);
  });

  it("is cancelled if the worker that has made it dies", async () => {
    await expect(abandonCall(sharedChan<string>(1))).rejects.toThrow(WorkerDiedError);
    expect(await add.until(new AbortController().signal, 1, 2)).toBe(3);
  });

  it("can be cancelled while it waits for a worker of its own", async () => {
    const [first, second] = [new AbortController(), new AbortController()];
    const running = sharedChan<string>(1);
    const never = new AbortController().signal;
    const spinning = spinUntil.until(first.signal, never, running);
    await running.recv();
    const waiting = add.until(second.signal, 1, 2);
    second.abort(new Error("not any more"));
    await expect(waiting).rejects.toThrow("not any more");
    const last = add.until(never, 1, 2);
    first.abort(new Error("enough"));
    await expect(spinning).rejects.toThrow("enough");
    expect(await last).toBe(3);
  });

  it("does not end another call with its result, which was under way when it was cancelled", async () => {
    const controller = new AbortController();
    const [running, finish] = [sharedChan<string>(1), new AbortController()];
    const cancelled = spinUntil.until(controller.signal, finish.signal, running);
    await running.recv();
    finish.abort();
    const endMs = performance.now() + 50;
    while (performance.now() < endMs); // the worker sends the result, which this thread does not receive yet
    controller.abort(new Error("enough"));
    const sum = add(1, 2);
    await expect(cancelled).rejects.toThrow("enough");
    expect(await sum).toBe(3);
  });
});

describe("a blocked worker", () => {
  it("leaves calls that it has not begun to other workers", async () => {
    const values = sharedChan<number>();
    const blocked = [1, 2, 3].map(() => receiveBlocking(values));
    await sendAll(values, [5, 6, 7]);
    expect(new Set(await Promise.all(blocked))).toEqual(new Set([5, 6, 7]));
  });
});

describe("shutdown", () => {
  it("rejects running and waiting calls", async () => {
    const gate = sharedChan<number>();
    const waiting = receive(gate);
    const spinning = spin();
    const queued = add(1, 2);
    const all = Promise.allSettled([waiting, spinning, queued]);
    await shutdown();
    for (const outcome of await all) {
      expect(outcome).toMatchObject({ status: "rejected", reason: expect.any(ShutdownError) });
    }
  });

  it("rejects a call that has the number of one that was cancelled while it waited", async () => {
    const [running, controller] = [sharedChan<string>(1), new AbortController()];
    const never = new AbortController().signal;
    const spinning = spinUntil.until(never, never, running);
    await running.recv();
    const cancelled = add.until(controller.signal, 1, 2);
    controller.abort(new Error("not any more"));
    const waiting = receive(sharedChan<number>());
    const all = Promise.allSettled([spinning, waiting]);
    await expect(cancelled).rejects.toThrow("not any more");
    await shutdown();
    for (const outcome of await all) {
      expect(outcome).toMatchObject({ status: "rejected", reason: expect.any(ShutdownError) });
    }
  });

  it("does not prevent later calls", async () => {
    await shutdown();
    expect(await add(20, 22)).toBe(42);
  });
});

it("leaves a context alive if a worker is terminated inside its lock, and still passes on its end", async () => {
  const [ctx, cancel] = withCancel(background());
  const [states, stop] = [sharedChan<string>(4), new AbortController()];
  const earlier = awaitEnd(ctx, states);
  expect(await states.recv()).toBe("alive");
  const holding = holdLockOf.until(stop.signal, ctx, states);
  await states.recv();
  stop.abort();
  await expect(holding).rejects.toBe(stop.signal.reason);
  const later = awaitEnd.until(background(), ctx, states);
  expect(await states.recv()).toBe("alive");
  const again = awaitEnd(ctx, states);
  expect(await states.recv()).toBe("alive");
  cancel();
  expect(await Promise.all([earlier, later, again])).toEqual(Array(3).fill("context canceled"));
});
