// Packages that remember a timer which a run has dropped: no exploration passes because of that.

import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { explore, exploreAll, type Program, randomBelow } from "../../src/testing/index.ts";

const wait = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));
beforeEach(() => void vi.spyOn(process, "emitWarning").mockImplementation(() => {}));
afterEach(() => vi.restoreAllMocks());
const warnings = () => vi.mocked(process).emitWarning.mock.calls.map(([text]) => text);

let packages = 0;

/** Gives a callback a new name. The process remembers the kinds of timers that earlier tests have dropped. */
function unique<F extends () => unknown>(callback: F): F {
  return Object.defineProperty(callback, "name", { value: `package ${++packages}` });
}

/** A clock that is cached until a timer forgets it. */
function forgettingClock(isReferenced: boolean, delayMs = 1000): () => number {
  let cached: number | undefined;
  const forget = unique(() => (cached = undefined));
  return () => {
    if (cached !== undefined) return cached;
    const timer = setTimeout(forget, delayMs);
    if (!isReferenced) timer.unref();
    return (cached = Date.now());
  };
}

/** A clock that a timer keeps up to date from its first use on. */
function tickingClock(repeat: "interval" | "chain" | "refresh", delayMs = 1000): () => number {
  let cached: number | undefined;
  let timer: NodeJS.Timeout;
  const update: () => void = unique(() => {
    cached = Date.now();
    if (repeat === "chain") setTimeout(update, delayMs).unref();
    if (repeat === "refresh") timer.refresh();
  });
  return () => {
    if (cached === undefined)
      timer = (repeat === "interval" ? setInterval : setTimeout)(update, delayMs).unref();
    return (cached ??= Date.now());
  };
}

/** Calls `fn` after a pause in the calls, or if the clock has gone back. One timer serves all calls. */
function debounce(fn: () => void, pauseMs: number): () => void {
  let timer: unknown;
  let calledMs = 0;
  const check: () => void = unique(() => {
    const leftMs = calledMs + pauseMs - Date.now();
    timer = leftMs > 0 && leftMs <= pauseMs ? setTimeout(check, leftMs) : undefined;
    if (timer === undefined) fn();
  });
  return () => {
    calledMs = Date.now();
    timer ??= setTimeout(check, pauseMs);
  };
}

/** Each returns a function that must be called every few seconds, and starts its timer at the first call. */
const watchdogs: Record<string, (bark: () => void) => () => void> = {
  "outlasts each run": (bark) => {
    let timer: unknown;
    return () => (timer ??= setTimeout(unique(bark.bind(null)), 60_000));
  },
  "is debounced": (bark) => debounce(bark, 4950),
  "is refreshed": (bark) => {
    let timer: NodeJS.Timeout | undefined;
    return () => (timer ??= setTimeout(unique(bark.bind(null)), 5000)).refresh();
  },
  "polls a flag": (bark) => {
    let timer: unknown;
    let isAlive = false;
    const poll = unique(() => (isAlive ? (isAlive = false) : bark()));
    return () => {
      isAlive = true;
      timer ??= setInterval(poll, 4900);
    };
  },
};

/** A program that calls `fn` several times, with a pause after each call. */
function calling(fn: () => unknown, times: number, pauseMs: number): () => Promise<void> {
  return async () => {
    for (let call = 0; call < times; call++) {
      fn();
      await wait(pauseMs);
    }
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

  it.each(["interval", "refresh"] as const)("carries over a clock's %s", async (repeat) => {
    await expect(tryAll(expiring(tickingClock(repeat)))).rejects.toThrow("expired twice");
    await expect(tryAll(expiring(tickingClock(repeat), -1))).resolves.toBeDefined();
  });

  it("warns of a clock that a chain of timeouts updates", async () => {
    await tryAll(expiring(tickingClock("chain", 730)));
    expect(warnings()).toEqual([expect.stringContaining("left a timeout of 730 ms pending")]);
  });

  it("warns of a timer that only a later run is long enough to miss", async () => {
    const clock = forgettingClock(false, 800);
    let runs = 0;
    await tryAll(async () => {
      clock();
      if (++runs > 4) await wait(900);
      return randomBelow(8);
    });
    expect(warnings()).toEqual([expect.stringContaining("left a timeout of 800 ms pending")]);
  });

  it("accepts a module's debounced function in silence, if no run waits for it", async () => {
    const save = vi.fn<() => void>();
    await tryAll(calling(debounce(save, 1000), 2, 5));
    expect(save).not.toHaveBeenCalled();
    expect(warnings()).toEqual([]);
  });

  it("accepts a module's debounced function that has fired and is pending again", async () => {
    const saveSoon = debounce(() => {}, 1000);
    await expect(tryAll(() => calling(saveSoon, 2, 1500)().then(saveSoon))).resolves.toBeDefined();
  });

  it.each([5, 2500])("accepts a sweeper in runs of %i ms", async (runMs) => {
    let timer: unknown;
    const sweep = unique(() => Date.now());
    const use = () => (timer ??= setInterval(sweep, 1000).unref());
    await expect(tryAll(calling(use, 1, runMs))).resolves.toBeDefined();
  });

  it.each(Object.entries(watchdogs))("never fires a module's watchdog that %s", async (_, make) => {
    for (const kicks of [1, 5, 12, 15]) {
      const bark = vi.fn<() => void>();
      await tryAll(calling(make(bark), kicks, 1000));
      expect(bark).not.toHaveBeenCalled();
    }
  });

  it("warns of another interval that only the first run starts", async () => {
    let timer: unknown;
    await tryAll(() => void (timer ??= setInterval(() => {}, 60_000).unref()));
    expect(warnings()).toEqual([expect.stringContaining("the runs depend on each other")]);
  });

  it("never fires a timer that each run starts and leaves", async () => {
    const watchdog = vi.fn<() => void>();
    await tryAll(() => void setTimeout(watchdog, 5000).unref());
    expect(watchdog).not.toHaveBeenCalled();
  });
});
