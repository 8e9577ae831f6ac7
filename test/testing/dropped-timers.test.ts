// Packages that remember a timer which a run has dropped: no exploration passes because of that.

import { afterEach, describe, expect, it, vi } from "vitest";
import {
  explore,
  exploreAll,
  NotRepeatableError,
  type Program,
  randomBelow,
} from "../../src/testing/index.ts";

const wait = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));
afterEach(() => vi.restoreAllMocks());

let packages = 0;

/** Gives a callback a new name. The process remembers the kinds of timers that earlier tests have dropped. */
function unique<F extends () => unknown>(callback: F): F {
  return Object.defineProperty(callback, "name", { value: `package ${++packages}` });
}

/** A clock that is cached until a timer forgets it. */
function forgettingClock(isReferenced: boolean): () => number {
  let cached: number | undefined;
  const forget = unique(() => (cached = undefined));
  return () => {
    if (cached !== undefined) return cached;
    const timer = setTimeout(forget, 1000);
    if (!isReferenced) timer.unref();
    return (cached = Date.now());
  };
}

/** A clock that a timer keeps up to date from its first use on. */
function tickingClock(repeat: "interval" | "chain" | "refresh"): () => number {
  let cached: number | undefined;
  let timer: NodeJS.Timeout;
  const update: () => void = unique(() => {
    cached = Date.now();
    if (repeat === "chain") setTimeout(update, 1000).unref();
    if (repeat === "refresh") timer.refresh();
  });
  return () => {
    if (cached === undefined)
      timer = (repeat === "interval" ? setInterval : setTimeout)(update, 1000).unref();
    return (cached ??= Date.now());
  };
}

/** A program whose third run with a working clock fails, as if a rare schedule showed a race in the expiry. */
function expiring(clock: () => number, failsAt = 3): Program<number> {
  let expiries = 0;
  return async () => {
    const start = clock();
    await wait(10_500);
    if (clock() - start > 5000 && ++expiries === failsAt) throw new Error("expired twice");
    return randomBelow(8);
  };
}

describe.each<[string, (program: Program<unknown>) => Promise<unknown>]>([
  ["explore", (program) => explore(10, program)],
  ["exploreAll", exploreAll],
])("%s", (_name, tryAll) => {
  it.each([false, true])("keeps a cached clock running (referenced: %s)", async (isReferenced) => {
    await expect(tryAll(expiring(forgettingClock(isReferenced)))).rejects.toThrow("expired twice");
    await expect(tryAll(expiring(forgettingClock(isReferenced), -1))).resolves.toBeDefined();
  });

  it("keeps a clock running that only a later run begins to use", async () => {
    const program = expiring(forgettingClock(false));
    await expect(tryAll(() => (randomBelow(4) === 0 ? -1 : program()))).rejects.toThrow(
      "expired twice",
    );
  });

  it.each(["interval", "chain", "refresh"] as const)(
    "refuses a clock that a dropped %s updates",
    async (repeat) => {
      const failure = await tryAll(expiring(tickingClock(repeat))).catch((error) => error);
      expect(failure).toBeInstanceOf(NotRepeatableError);
      expect((failure as Error).message).toContain("of 1000 ms that keeps repeating");
    },
  );

  it("warns of another interval that only the first run starts", async () => {
    const warn = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
    let timer: unknown;
    await tryAll(() => void (timer ??= setInterval(() => {}, 60_000).unref()));
    expect(warn.mock.calls).toEqual([
      [expect.stringContaining("the runs depend on each other"), expect.anything()],
    ]);
  });

  it("never fires a timer that each run starts and leaves", async () => {
    const watchdog = vi.fn<() => void>();
    await tryAll(() => void setTimeout(watchdog, 5000).unref());
    expect(watchdog).not.toHaveBeenCalled();
  });
});
