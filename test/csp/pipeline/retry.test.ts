// retry, in both kinds of goroutine: its attempts, delays and errors.

import { describe, expect, it } from "vitest";
import {
  AbortError,
  type Attempt,
  RetryOptionError,
  type RetryOptions,
  retry,
} from "../../../src/csp/pipeline/index.ts";
import * as gen from "../../../src/gen.ts";
import {
  background,
  type Cancel,
  DeadlineExceeded,
  NotAFunctionError,
  now,
  sleep,
  withTimeout,
} from "../../../src/index.ts";
import { explore, simulate } from "../../../src/testing/index.ts";
import { inGenerator } from "./consumers.ts";

const kinds = {
  async: retry,
  generator: <T>(fn: Attempt<T>, options?: RetryOptions, cancel?: Cancel) =>
    inGenerator(function* () {
      return yield* gen.retry(fn, options, cancel);
    }),
};

/** Functions of each kind that throw before attempt number `successful`. */
const failing = {
  async: (successful: number) => async (attempt: number) => {
    await sleep(1);
    if (attempt < successful) throw new Error(`attempt ${attempt}`);
    return attempt;
  },
  generator: (successful: number) =>
    function* (attempt: number) {
      yield* gen.sleep(1);
      if (attempt < successful) throw new Error(`attempt ${attempt}`);
      return attempt;
    },
  plain: (successful: number) => (attempt: number) => {
    if (attempt < successful) throw new Error(`attempt ${attempt}`);
    return attempt;
  },
};

describe.each(Object.entries(kinds))("retry in an %s goroutine", (_kind, retry) => {
  it.each(Object.entries(failing))(
    "calls an %s function until it succeeds or has no attempts left",
    (_, make) =>
      simulate(1, async () => {
        const fn = make(3) as Attempt<number>;
        expect(await retry(fn)).toBe(3);
        await expect(retry(fn, { attempts: 2 })).rejects.toThrow("attempt 2");
      }),
  );

  it("waits for random delays, whose upper bound doubles up to maxDelayMs", async () => {
    const longest = [0, 0, 0, 0, 0];
    await explore(300, async () => {
      let last = now();
      const attempt = (n: number) => {
        if (n > 1) longest[n - 2] = Math.max(longest[n - 2] as number, now() - last);
        last = now();
        throw new Error("no");
      };
      await retry(attempt, { attempts: 6, firstDelayMs: 10, maxDelayMs: 50 }).catch(() => {});
    });
    [10, 20, 40, 50, 50].forEach((boundMs, i) => {
      expect(longest[i]).toBeLessThanOrEqual(boundMs);
      expect(longest[i]).toBeGreaterThan(0.9 * boundMs);
    });
  });

  it("stops at an AbortError and throws its cause", async () => {
    let calls = 0;
    const gone = new Error("404");
    const abort = (cause: unknown) => () => {
      calls++;
      throw new AbortError(cause);
    };
    await expect(retry(abort(gone))).rejects.toBe(gone);
    await expect(retry(abort("gone"))).rejects.toThrow("gone");
    expect(calls).toBe(2);
  });

  it("makes no further call once its signal is aborted", () =>
    simulate(1, async () => {
      const controller = new AbortController();
      let calls = 0;
      const fail = () => {
        if (++calls === 2) controller.abort("enough");
        throw new Error("no");
      };
      await expect(retry(fail, {}, controller.signal)).rejects.toBe("enough");
      await expect(retry(fail, {}, controller.signal)).rejects.toBe("enough");
      expect(calls).toBe(2);
    }));

  it("throws the last error if the context's deadline is before the next attempt", () =>
    simulate(1, async () => {
      const [ctx, cancel] = withTimeout(background(), 100);
      const forEver = { attempts: Number.POSITIVE_INFINITY };
      await expect(retry(failing.plain(1e9), forEver, ctx)).rejects.toThrow(/^attempt/);
      const hang = () => sleep(Number.POSITIVE_INFINITY, ctx);
      await expect(retry(hang, forEver, ctx)).rejects.toBe(DeadlineExceeded);
      cancel();
    }));

  it("rejects invalid arguments before the first call", async () => {
    const never = () => {
      throw new Error("called");
    };
    await expect(retry(never, { attempts: 0 })).rejects.toThrow(RetryOptionError);
    await expect(retry(never, { firstDelayMs: Number.NaN })).rejects.toThrow(
      "retry: firstDelayMs must be a non-negative number of milliseconds, but got NaN",
    );
    await expect(retry(never, { maxDelayMs: -1 })).rejects.toThrow(
      /maxDelayMs must be .*, but got -1/,
    );
    await expect(retry(7 as never)).rejects.toThrow(NotAFunctionError);
  });
});
