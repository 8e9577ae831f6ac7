// The pool under random mixes of calls, cancellations and deaths, and the end of a call that cannot be abandoned.

import { subscribe } from "node:diagnostics_channel";
import fc from "fast-check";
import { afterEach, expect, it, vi } from "vitest";
import {
  AtomicInt32,
  GOMAXPROCS,
  sharedChan,
  shutdown,
  WorkerDiedError,
} from "../../../src/csp/parallel/index.ts";
import { sleep } from "../../../src/index.ts";
import { type Action, act, startEcho } from "./scheduling-functions.ts";

let [started, ended, most] = [0, 0, 0];
subscribe("goroutine-kit:worker:start", () => {
  most = Math.max(most, ++started - ended);
});
subscribe("goroutine-kit:worker:end", () => ended++);

afterEach(shutdown);

const step = fc.record({
  action: fc.nat(99).map((n): Action => (n < 2 ? "die" : n < 40 ? "wait" : "return")),
  way: fc.constantFrom("plain", "plain", "plain", "plain", "until", "cancelled"),
  pause: fc.nat(9),
});

it.each([1, 2, 3])(
  "each call begins at most once and fails only with a reason, on %d workers",
  async (processors) => {
    GOMAXPROCS(processors);
    [started, ended, most] = [0, 0, 0];
    const calls: Promise<{ way: string; action: Action; begun: AtomicInt32; error: unknown }>[] =
      [];
    for (const { action, way, pause } of fc.sample(step, {
      seed: processors,
      numRuns: 300,
      unbiased: true,
    })) {
      const [job, begun] = [new AbortController(), new AtomicInt32()];
      const call = way === "plain" ? act(action, begun) : act.until(job.signal, action, begun);
      calls.push(
        call
          .then(
            () => null,
            (error) => error,
          )
          .then((error) => ({ way, action, begun, error })),
      );
      if (pause < 3) await sleep(pause);
      if (way === "cancelled") job.abort("cancelled");
      if (pause === 9) await Promise.all(calls);
    }
    const outcomes = await Promise.all(calls);
    await shutdown();
    for (const { way, action, begun, error } of outcomes) {
      expect(begun.load()).toBeOneOf(error === "cancelled" ? [0, 1] : [1]);
      if (error === null || error === "cancelled") continue;
      expect(error).toBeInstanceOf(WorkerDiedError);
      expect(action === "die" || (action === "wait" && way === "plain")).toBe(true);
    }
    const fatal = outcomes.filter(({ action, error }) => action === "die" || error === "cancelled");
    expect(started).toBeLessThanOrEqual(2 * processors + fatal.length);
    expect(most).toBeLessThanOrEqual(2 * processors);
    expect(ended).toBe(started);
  },
);

it("a cancelled call that keeps earlier goroutines from running is ended with them, with a warning", async () => {
  GOMAXPROCS(1);
  using write = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  const [job, state, before] = [new AbortController(), new AtomicInt32(), ended];
  for (let n = 0; n < 2; n++) await startEcho.until(job.signal, sharedChan());
  const spinning = act.until(job.signal, "compute", state);
  await vi.waitUntil(() => state.load() === -1, 50_000);
  job.abort("enough");
  await expect(spinning).rejects.toBe("enough");
  await vi.waitUntil(() => ended > before, 50_000);
  expect(write).toHaveBeenCalledWith(expect.stringContaining("was ended with the goroutines"));
});
