// Listeners on an AbortSignal: any number of waits share a single one, which is removed after the last.

import { getEventListeners } from "node:events";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { chan, NotACancelError, recv, select, sleep } from "../../src/index.ts";
import { collectGarbage } from "./garbage.ts";

const listenersOf = (signal: AbortSignal) => getEventListeners(signal, "abort").length;
const times = <T>(n: number, make: () => Promise<T>) => Array.from({ length: n }, make);

/** Starts ten waits of each kind, which only the signal can end. */
function waitsUnder(signal: AbortSignal): Promise<unknown>[] {
  const full = chan<number>();
  const empty = chan<number>();
  return [
    ...times(10, () => full.send(1, signal)),
    ...times(10, () => empty.recv(signal)),
    ...times(10, () => empty.recvOk(signal)),
    ...times(10, () => select({ empty: recv(empty) }, signal)),
    ...times(10, () => sleep(Number.POSITIVE_INFINITY, signal)),
  ];
}

it("all waits under a signal share one listener and reject when it is aborted", async () => {
  const controller = new AbortController();
  const reason = new Error("enough");
  const ends = waitsUnder(controller.signal).map((wait) => wait.catch((error: unknown) => error));
  expect(listenersOf(controller.signal)).toBe(1);
  controller.abort(reason);
  expect(await Promise.all(ends)).toEqual(ends.map(() => reason));
  expect(listenersOf(controller.signal)).toBe(0);
});

it("the listener is removed once no wait under the signal is left", async () => {
  const { signal } = new AbortController();
  const ch = chan<number>();
  const received = times(20, () => ch.recv(signal));
  const selected = times(20, () => select({ ch: recv(ch) }, signal));
  expect(listenersOf(signal)).toBe(1);
  for (let n = 0; n < 40; n++) {
    expect(listenersOf(signal)).toBe(1);
    await ch.send(n);
  }
  await Promise.all([...received, ...selected]);
  expect(listenersOf(signal)).toBe(0);
});

it("an abort rejects the waits in the order in which they began", async () => {
  const controller = new AbortController();
  const order: number[] = [];
  const waits = [0, 1, 2, 3, 4].map((n) =>
    chan<number>()
      .recv(controller.signal)
      .catch(() => order.push(n)),
  );
  controller.abort();
  await Promise.all(waits);
  expect(order).toEqual([0, 1, 2, 3, 4]);
});

it.each([1, 15, 16, 17, 40])(
  "after %i waits in a row, a signal keeps no listener and still ends a wait",
  async (waits) => {
    for (const pauses of [false, true]) {
      const controller = new AbortController();
      const { signal } = controller;
      const ch = chan<number>();
      const waitInARow = () =>
        Promise.all(times(waits, () => Promise.all([ch.recv(signal), ch.send(1)])));
      await waitInARow();
      await new Promise(setImmediate);
      expect(listenersOf(signal)).toBe(0);

      await waitInARow();
      const last = ch.recv(signal);
      if (pauses) await new Promise(setImmediate);
      expect(listenersOf(signal)).toBe(1);
      controller.abort("enough");
      await expect(last).rejects.toBe("enough");
      expect(listenersOf(signal)).toBe(0);
    }
  },
);

it("an abort rejects exactly the waits that are left, whichever have ended before", async () => {
  await fc.assert(
    fc.property(fc.shuffledSubarray([0, 1, 2, 3, 4]), async (served) => {
      const controller = new AbortController();
      const channels = Array.from({ length: 5 }, () => chan<string>());
      const ends = channels.map((ch) => ch.recv(controller.signal).catch(() => "aborted"));
      for (const i of served) channels[i]?.trySend("served");
      controller.abort();
      expect(await Promise.all(ends)).toEqual(
        channels.map((_, i) => (served.includes(i) ? "served" : "aborted")),
      );
    }),
  );
});

/** Uses `signal` for so many waits in a row that it counts as busy until the promise jobs have run. */
function makeBusy(signal: AbortSignal): void {
  const ch = chan<number>();
  for (let i = 0; i < 40; i++) {
    ch.recv(signal).catch(expect.unreachable);
    ch.trySend(i);
  }
}

it("a busy signal is not taken for another signal, or for an invalid one", async () => {
  const [busy, other] = [new AbortController(), new AbortController()];
  makeBusy(busy.signal);
  const ends = Promise.allSettled([
    chan().recv(other.signal),
    chan().recv(null as never),
    chan().recv(busy.signal),
  ]);
  busy.abort("busy");
  other.abort("other");
  expect(await ends).toMatchObject([
    { reason: "other" },
    { reason: expect.any(NotACancelError) },
    { reason: "busy" },
  ]);
});

it("a busy signal refuses a send from a listener that runs before ours", async () => {
  const controller = new AbortController();
  const ch = chan<number>(1);
  let sent: Promise<void> | undefined;
  controller.signal.addEventListener("abort", () => {
    sent = ch.send(1, controller.signal);
  });
  makeBusy(controller.signal);
  controller.abort("enough");
  await expect(sent).rejects.toBe("enough");
  expect(ch.len).toBe(0);
});

it("a signal that was busy is collected", async () => {
  const dropped = (() => {
    const { signal } = new AbortController();
    makeBusy(signal);
    return new WeakRef(signal);
  })();
  for (let i = 0; i < 20 && dropped.deref() !== undefined; i++) await collectGarbage();
  expect(dropped.deref()).toBeUndefined();
});

it.each([
  ["an own property", (signal: AbortSignal) => signal],
  ["a subclass", (signal: AbortSignal) => subclassOf(signal)],
])("a signal whose `aborted` is replaced by %s is asked through it", async (_how, holderOf) => {
  const { signal } = new AbortController();
  Object.defineProperties(holderOf(signal), {
    aborted: { value: true },
    reason: { value: "mock" },
  });
  await expect(chan<number>(1).send(1, signal)).rejects.toBe("mock");
});

/** Puts a new prototype between `object` and its own, and returns it. */
function subclassOf(object: object): object {
  const prototype: object = Object.create(Object.getPrototypeOf(object));
  Object.setPrototypeOf(object, prototype);
  return prototype;
}
