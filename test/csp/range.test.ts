// `range`: a loop over a channel that throws if its context ends first.

import { describe, expect, it } from "vitest";
import { sharedChan } from "../../src/csp/parallel/index.ts";
import { merge } from "../../src/csp/pipeline/index.ts";
import {
  background,
  Canceled,
  type Chan,
  chan,
  NotACancelError,
  NotAChannelError,
  range,
  withCancel,
} from "../../src/index.ts";

const END = { value: undefined, done: true };

describe.each([chan, sharedChan] as ((capacity: number) => Chan<number>)[])("over a %o", (make) => {
  function closedWith(...values: number[]): Chan<number> {
    const ch = make(values.length);
    for (const value of values) ch.trySend(value);
    ch.close();
    return ch;
  }

  it("returns every value, and ends with the channel", async () => {
    const got: number[] = [];
    for await (const value of range(closedWith(1, 2, 3), background())) got.push(value);
    expect(got).toEqual([1, 2, 3]);
  });

  it("throws the signal's reason, and takes no further value", async () => {
    const [ch, controller] = [closedWith(1, 2, 3), new AbortController()];
    const loop = async () => {
      for await (const _ of range(ch, controller.signal)) controller.abort("enough");
    };
    await expect(loop()).rejects.toBe("enough");
    expect(ch.len).toBe(2);
  });

  it("throws if a cancelled sender closes the channel", async () => {
    const [ch, [ctx, cancel]] = [make(0), withCancel(background())];
    const step = range(ch, ctx).next();
    cancel();
    ch.close();
    await expect(step).rejects.toBe(Canceled);
  });

  it("ends a pending receive when it is left, and leaves the channel open", async () => {
    const [ch, [ctx, cancel]] = [make(1), withCancel(background())];
    const loop = range(ch, ctx);
    expect(await Promise.all([loop.next(), loop.return()])).toEqual([END, END]);
    cancel();
    expect([ch.trySend(1), await loop.next(), ch.len]).toEqual([true, END, 1]);
  });
});

it("does not throw if it has seen the end of the channel before the cancellation", async () => {
  const [ch, [ctx, cancel]] = [chan<number>(), withCancel(background())];
  const loop = range(ch, ctx);
  ch.close();
  expect(await loop.next()).toEqual(END);
  cancel();
  expect(await loop.next()).toEqual(END);
});

it.each(["left", "cancelled"])("releases the source of a stream when it is %s", async (how) => {
  const [ctx, cancel] = withCancel(background());
  const source = (function* () {
    for (;;) yield 1;
  })();
  const loop = async () => {
    for await (const _ of range(merge([source]), ctx)) {
      if (how === "left") break;
      cancel();
    }
  };
  expect(await loop().catch((error) => error)).toBe(how === "left" ? undefined : Canceled);
  expect(source.next().done).toBe(true);
});

it("throws the failure of a stream", async () => {
  const failure = new Error("disk full");
  await expect(range(merge([[Promise.reject(failure)]]), background()).next()).rejects.toBe(
    failure,
  );
});

it("refuses wrong arguments at once", () => {
  expect(() => range([1] as never, background())).toThrow(NotAChannelError);
  expect(() => range(chan(), undefined as never)).toThrow(NotACancelError);
});

it("throws if the cancellation itself closes the channel while the loop waits", async () => {
  const [ch, controller] = [chan<number>(), new AbortController()];
  controller.signal.addEventListener("abort", () => ch.close());
  const step = range(ch, controller.signal).next();
  controller.abort("enough");
  await expect(step).rejects.toBe("enough");
});
