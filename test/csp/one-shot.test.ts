/** Promises and AbortSignals as cases of a select. */

import { getEventListeners } from "node:events";
import { background, chan, go, recv, select, sleep, trySelect, withCancel } from "goroutine-kit";
import * as gen from "goroutine-kit/gen";
import { simulate } from "goroutine-kit/testing";
import { describe, expect, expectTypeOf, it, vi } from "vitest";

const inGenerator = ((cases, cancel) =>
  new Promise((resolve, reject) => {
    go(function* () {
      try {
        resolve(yield* gen.select(cases, cancel));
      } catch (error) {
        reject(error);
      }
    });
  })) as typeof select;

describe.each([
  ["an async function", select],
  ["a generator", inGenerator],
])("a select of %s", (_kind, choose) => {
  it("gets the value of a promise each time, and takes nothing from the channel", () =>
    simulate(1, async () => {
      const jobs = chan<number>();
      const cases = { job: recv(jobs), result: recv(sleep(5).then(() => "done")) };
      const events = await Promise.all([choose(cases), choose(cases)]);
      for (const event of [...events, await choose(cases)]) {
        expect(event).toEqual({ case: "result", value: "done", ok: true });
        if (event.case === "result") expectTypeOf(event.value).toEqualTypeOf<string>();
      }
      expect(jobs.trySend(1)).toBe(false);
    }));

  it("throws the reason of a promise that rejects, or has rejected", () =>
    simulate(1, async () => {
      const error = new Error("no");
      const failing = sleep(5).then(() => Promise.reject(error));
      await expect(choose({ result: recv(failing) })).rejects.toBe(error);
      await expect(choose({ result: recv(failing) })).rejects.toBe(error);
    }));

  it("gets the reason of a signal that aborts, or has aborted", () =>
    simulate(1, async () => {
      const controller = new AbortController();
      const waiting = choose({ one: recv(controller.signal), two: recv(controller.signal) });
      await sleep(1);
      controller.abort("enough");
      expect((await waiting).value).toBe("enough");
      expect(trySelect({ stop: recv(controller.signal) })?.value).toBe("enough");
    }));

  it("leaves nothing on a promise or a signal that keeps losing", () =>
    simulate(1, async () => {
      const never = new Promise<void>(() => {});
      const then = vi.spyOn(never, "then");
      const { signal } = new AbortController();
      for (let n = 0; n < 100; n++) {
        await choose({ never: recv(never), stop: recv(signal), due: recv(sleep(1)) });
      }
      expect(then).toHaveBeenCalledTimes(1);
      expect(getEventListeners(signal, "abort")).toEqual([]);
    }));

  it("refuses a bare promise, which may be a receive that would lose its value", async () => {
    await expect(choose({ job: chan().recv() as never })).rejects.toThrow("write recv(promise)");
  });
});

describe("a generator that only waits for settled promises", () => {
  const [ctx] = withCancel(background());
  it.each([
    ["recv", () => recv(Promise.resolve())],
    ["awaiting", () => gen.awaiting(Promise.resolve())],
    ["awaiting with a context", () => gen.awaiting(Promise.resolve(), ctx)],
  ])("lets the event loop run: %s", async (_name, wait) => {
    const result = chan<boolean>(1);
    go(function* () {
      let hasRun = false;
      setImmediate(() => {
        hasRun = true;
      });
      for (let n = 0; n < 1e6 && !hasRun; n++) yield* wait();
      result.trySend(hasRun);
    });
    expect(await result.recv()).toBe(true);
  });
});

it("a generator that promise jobs keep waking lets the event loop run", async () => {
  const values = chan<number>();
  go(function* () {
    while ((yield* gen.recvOk(values)).ok);
  });
  await sleep(1);
  let hasRun = false;
  setImmediate(() => {
    hasRun = true;
  });
  for (let n = 0; n < 1e6 && !hasRun; n++) await values.send(await Promise.resolve(n));
  values.close();
  expect(hasRun).toBe(true);
});
