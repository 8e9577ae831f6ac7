// The parallel functions of same-on-workers.isolated.test.ts.

import {
  type Context,
  contextFromSignal,
  recv,
  type SendChan,
  trySelect,
  withCancel,
  withTimeout,
  withValue,
} from "goroutine-kit";
import { type AtomicInt32, parallel } from "goroutine-kit/parallel";
import { retry } from "goroutine-kit/pipeline";

export const derivations = {
  itself: (ctx: Context) => ctx,
  withValue: (ctx: Context) => withValue(ctx, "key", 1),
  withCancel: (ctx: Context) => withCancel(withCancel(ctx)[0])[0],
  withTimeout: (ctx: Context) => withTimeout(ctx, 20_000)[0],
  spread: (ctx: Context) => withCancel({ ...ctx })[0],
  joined: (ctx: Context) => contextFromSignal(ctx.signal, withCancel(ctx)[0]),
  attempt: (ctx: Context) => retry((_, inner) => (void inner.signal, inner), {}, ctx.signal),
};

/** Each takes what it asks before the cancellation. */
export const questions = {
  err: (ctx: Context) => () => ctx.err() !== undefined,
  tryRecv:
    (ctx: Context, done = ctx.done()) =>
    () =>
      done.tryRecvOk() !== undefined,
  select:
    (ctx: Context, done = recv(ctx.done())) =>
    () =>
      trySelect({ done })?.case === "done",
  aborted:
    ({ signal }: Context) =>
    () =>
      signal.aborted,
  reason:
    ({ signal }: Context) =>
    () =>
      signal.reason !== undefined,
};

/** Returns the answers before and after the cancellation, without a pause in between. */
export const askBusily = parallel(
  import.meta.url,
  async (
    ctx: Context,
    derive: keyof typeof derivations,
    ask: keyof typeof questions,
    begun: SendChan<void>,
    cancelled: AtomicInt32,
  ) => {
    const hasEnded = questions[ask](await derivations[derive](ctx));
    const before = hasEnded();
    begun.trySend();
    while (cancelled.load() === 0);
    return [before, hasEnded()];
  },
);

export const computeUntilTimeout = parallel(
  import.meta.url,
  (parent: Context, ask: keyof typeof questions) => {
    const [ctx] = withTimeout(parent, 5);
    for (const hasEnded = questions[ask](ctx); !hasEnded(););
    return ctx.err();
  },
);

export const echo = parallel(import.meta.url, (value: unknown) => value);

/** Counts its start in `begun`, and then computes until `until` calls have begun. */
export const job = parallel(
  import.meta.url,
  (begun: AtomicInt32, until: number, _bytes: Uint8Array) => {
    begun.add(1);
    if (until < 0) process.exit(3);
    while (begun.load() < until);
  },
);
