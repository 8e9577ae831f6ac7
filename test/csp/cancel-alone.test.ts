import {
  background,
  type Cancel,
  Canceled,
  Gosched,
  go,
  Semaphore,
  withCancel,
  withTimeout,
} from "goroutine-kit";
import { acquire, wait } from "goroutine-kit/gen";
import { SharedSemaphore } from "goroutine-kit/parallel";
import { RateLimiter } from "goroutine-kit/pipeline";
import { describe, expect, it } from "vitest";

type Take = (cancel: Cancel, more?: Cancel) => Promise<unknown>;

function inGenerator(operationOf: () => ReturnType<typeof wait>) {
  return new Promise((resolve, reject) => {
    go(function* () {
      try {
        resolve(yield* operationOf());
      } catch (error) {
        reject(error);
      }
    });
  });
}

const method =
  (slots: Semaphore | SharedSemaphore): Take =>
  (cancel, more) =>
    slots.acquire(cancel, more);
const operation =
  (slots: Semaphore | SharedSemaphore): Take =>
  (cancel, more) =>
    inGenerator(() => acquire(slots, cancel, more));

// Each has room for two.
describe.each<[string, () => Take]>([
  ["Semaphore.acquire", () => method(new Semaphore(2))],
  ["SharedSemaphore.acquire", () => method(new SharedSemaphore(2))],
  ["acquire of a Semaphore", () => operation(new Semaphore(2))],
  ["acquire of a SharedSemaphore", () => operation(new SharedSemaphore(2))],
  [
    "RateLimiter.wait",
    (limiter = new RateLimiter(0, 2)) =>
      (cancel, more) =>
        limiter.wait(cancel, more),
  ],
  [
    "wait of a RateLimiter",
    (limiter = new RateLimiter(0, 2)) =>
      (cancel, more) =>
        inGenerator(() => wait(limiter, cancel, more)),
  ],
])("%s without a count", (_name, create) => {
  it.each(["context", "signal", "holder"] as const)(
    "takes one, and is cancelled by a %s",
    async (kind) => {
      const take = create();
      const [ctx, cancel] = withCancel(background());
      const given = { context: ctx, signal: ctx.signal, holder: { signal: ctx.signal } }[kind];
      await take(given);
      await take(given);
      const third = take(given);
      await Gosched();
      cancel();
      await expect(third).rejects.toBe(Canceled);
    },
  );

  it("still refuses other objects, and a context before another argument", async () => {
    for (const wrong of [{}, { signal: 1 }, null, { signal: background().signal, weight: 2 }])
      await expect(create()(wrong as never)).rejects.toThrow(RangeError);
    await expect(create()(background(), background())).rejects.toThrow("(1, ctx)");
  });
});

it("RateLimiter.wait sees the deadline of a context that is given alone", async () => {
  const limiter = new RateLimiter(0.001, 1);
  const [ctx, cancel] = withTimeout(background(), 60_000);
  using _ = cancel;
  await limiter.wait(ctx);
  await expect(limiter.wait(ctx)).rejects.toThrow("1 events would exceed the context's deadline");
});
