// Deadlines: TestDeadline, TestTimeout, TestCanceledTimeout, TestDeadlineExceededSupportsTimeout,
// TestWithDeadlineCause and TestWithTimeoutCause of Go's context, in virtual time.

import { describe, expect, it } from "vitest";
import {
  background,
  Canceled,
  type Context,
  cause,
  DeadlineError,
  DeadlineExceeded,
  DeadlineExceededError,
  DurationError,
  now,
  since,
  withCancel,
  withDeadline,
  withDeadlineCause,
  withTimeout,
  withTimeoutCause,
} from "../../../src/index.ts";
import { kinds, type Operations } from "../time/kinds.ts";
import { Wrapped } from "./wrapped.ts";

const HOUR_MS = 3_600_000;
const tooSlow = new Error("too slow");

/** Waits until `ctx` is done. Returns how long that took, and the context's error. */
function* endOf(w: Operations, ctx: Context): Generator<unknown, [afterMs: number, err: unknown]> {
  const start = now();
  yield* w.recv(ctx.done());
  return [since(start), ctx.err()];
}

describe("Deadline", () => {
  it.each(kinds)("is exceeded at its time, given as a number or a Date ($name)", ({ run }) =>
    run(function* (w) {
      const [byNumber] = withDeadline(background(), now() + 50);
      expect(byNumber.deadline()).toBe(now() + 50);
      expect(yield* endOf(w, byNumber)).toEqual([50, DeadlineExceeded]);
      const [byDate] = withDeadline(background(), new Date(now() + 50));
      expect(yield* endOf(w, new Wrapped(byDate))).toEqual([50, DeadlineExceeded]);
    }),
  );

  it.each(kinds)("is the parent's if that is earlier ($name)", ({ run }) =>
    run(function* (w) {
      const [parent] = withDeadline(background(), now() + 50);
      const [child] = withDeadline(new Wrapped(parent), now() + HOUR_MS);
      expect(child.deadline()).toBe(parent.deadline());
      expect(yield* endOf(w, child)).toEqual([50, DeadlineExceeded]);
    }),
  );

  it.each(kinds)(
    "is the child's own if that is earlier, and does not affect the parent ($name)",
    ({ run }) =>
      run(function* (w) {
        const [parent] = withDeadline(background(), now() + 80);
        const [child] = withDeadline(parent, now() + 50);
        expect(yield* endOf(w, child)).toEqual([50, DeadlineExceeded]);
        expect(parent.err()).toBeUndefined();
        expect(yield* endOf(w, parent)).toEqual([30, DeadlineExceeded]);
      }),
  );

  it.each([-HOUR_MS, 0, Number.NEGATIVE_INFINITY])(
    "is exceeded at once if it is %d ms ahead",
    (ms) => {
      const [ctx] = withDeadline(background(), now() + ms);
      expect(ctx.err()).toBe(DeadlineExceeded);
      expect(ctx.signal.reason).toBe(DeadlineExceeded);
    },
  );

  it("appears in the string form with the remaining time", () => {
    expect(String(withDeadline(background(), new Date("2000-01-01T00:00:00Z"))[0])).toMatch(
      /^context\.Background\.WithDeadline\(2000-01-01T00:00:00\.000Z \[-\d+(\.\d+)? ms\]\)$/,
    );
    const [far, cancel] = withDeadline(background(), 1e300);
    cancel();
    expect(String(far)).toMatch(/^context\.Background\.WithDeadline\(1e\+300 ms \[/);
  });

  it.each([Number.NaN, new Date("nonsense"), "2000-01-01", undefined, 1n])(
    "cannot be %o",
    (bad) => {
      expect(() => withDeadline(background(), bad as number)).toThrow(DeadlineError);
    },
  );

  it("appears in the error message if it is invalid", () => {
    expect(() => withDeadline(background(), Number.NaN)).toThrow(
      "withDeadline: the deadline must be a Date or a number of milliseconds since the Unix epoch, but got NaN",
    );
  });
});

describe("Timeout", () => {
  it.each(kinds)("cancels the context after its duration ($name)", ({ run }) =>
    run(function* (w) {
      const [ctx] = withTimeout(background(), 50);
      expect(yield* endOf(w, ctx)).toEqual([50, DeadlineExceeded]);
      const [inner] = withTimeout(background(), 50);
      expect(yield* endOf(w, new Wrapped(inner))).toEqual([50, DeadlineExceeded]);
      const [parent] = withTimeout(background(), 50);
      const [child] = withTimeout(new Wrapped(parent), HOUR_MS);
      expect(yield* endOf(w, child)).toEqual([50, DeadlineExceeded]);
    }),
  );

  it.each(kinds)("of infinite duration sets no deadline ($name)", ({ run }) =>
    run(function* (w) {
      const [ctx, cancel] = withTimeout(background(), Number.POSITIVE_INFINITY);
      expect(ctx.deadline()).toBeUndefined();
      yield* w.sleep(1e12);
      expect(ctx.err()).toBeUndefined();
      cancel();
      expect(ctx.err()).toBe(Canceled);
    }),
  );

  it.each([Number.NaN, "10", undefined])("cannot be %o", (timeoutMs) => {
    expect(() => withTimeout(background(), timeoutMs as number)).toThrow(DurationError);
  });
});

describe("a deadline on the real clock", () => {
  it("cancels its context", async () => {
    const [ctx] = withTimeout(background(), 1);
    await ctx.done().recv();
    expect(ctx.err()).toBe(DeadlineExceeded);
  });
});

describe("CanceledTimeout", () => {
  it("reports Canceled, not DeadlineExceeded, and does not affect its parent", () => {
    const [parent, cancelParent] = withTimeout(background(), 1000);
    const [ctx, cancel] = withTimeout(new Wrapped(parent), HOUR_MS);
    cancel();
    expect(ctx.err()).toBe(Canceled);
    expect(parent.err()).toBeUndefined();
    cancelParent();
  });

  it.each(kinds)("leaves no timer behind ($name)", async ({ leavesTimer }) => {
    const left = await leavesTimer(function* (w) {
      const [parent, cancelParent] = withCancel(background());
      const [, cancel] = withTimeout(parent, 1000);
      withTimeout(parent, 2000);
      yield* w.sleep(1);
      cancel();
      cancelParent();
    });
    expect(left).toBe(false);
  });
});

describe("DeadlineExceededSupportsTimeout", () => {
  it("the error is DeadlineExceeded, with timeout set to true", () => {
    const [ctx] = withTimeout(background(), 0);
    expect(ctx.err()).toBe(DeadlineExceeded);
    expect(ctx.err()).toBeInstanceOf(DeadlineExceededError);
    expect(ctx.err()).toMatchObject({ timeout: true, message: "context deadline exceeded" });
  });
});

describe("WithDeadlineCause", () => {
  it.each(kinds)("has the given cause once the deadline is exceeded ($name)", ({ run }) =>
    run(function* (w) {
      const [ctx] = withDeadlineCause(background(), now() + 50, tooSlow);
      expect(cause(ctx)).toBeUndefined();
      expect(yield* endOf(w, ctx)).toEqual([50, DeadlineExceeded]);
      expect(cause(ctx)).toBe(tooSlow);
      expect(cause(withDeadlineCause(background(), 0, tooSlow)[0])).toBe(tooSlow);
    }),
  );
});

describe("WithTimeoutCause", () => {
  it.each(kinds)("has the given cause after a timeout, but not after cancel ($name)", ({ run }) =>
    run(function* (w) {
      const [timedOut] = withTimeoutCause(background(), 50, tooSlow);
      const [canceled, cancel] = withTimeoutCause(background(), 50, tooSlow);
      cancel();
      yield* w.recv(timedOut.done());
      expect([timedOut.err(), cause(timedOut)]).toEqual([DeadlineExceeded, tooSlow]);
      expect([canceled.err(), cause(canceled)]).toEqual([Canceled, Canceled]);
    }),
  );
});
