// `errorIs` tells a cancellation from a deadline however it is wrapped, and the two shared errors carry nothing over.

import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { setTimeout as delay } from "node:timers/promises";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { AbortError } from "../../../src/csp/pipeline/index.ts";
import {
  background,
  Canceled,
  type Context,
  cause,
  chan,
  contextFromSignal,
  DeadlineExceeded,
  errorIs,
  sleep,
  withCancel,
  withTimeout,
} from "../../../src/index.ts";

const thrownBy = (promise: Promise<unknown>) => promise.catch((error: unknown) => error);
const verdicts = (error: unknown) => [errorIs(error, Canceled), errorIs(error, DeadlineExceeded)];

function cancelled(): Context {
  const [ctx, cancel] = withCancel(background());
  cancel();
  return ctx;
}
const expired = (): Context => withTimeout(background(), 0)[0];

describe("errorIs", () => {
  it.each<[string, (ctx: Context) => Promise<unknown>]>([
    ["a receive", (ctx) => chan().recv(ctx)],
    ["Node's timers", (ctx) => delay(1, 0, ctx)],
    ["once", (ctx) => once(new EventTarget(), "never", ctx)],
    ["readFile", (ctx) => readFile(import.meta.filename, ctx)],
    ["fetch", (ctx) => fetch("data:,", ctx)],
  ])("tells why %s has ended", async (_name, call) => {
    expect(verdicts(await thrownBy(call(cancelled())))).toEqual([true, false]);
    expect(verdicts(await thrownBy(call(expired())))).toEqual([false, true]);
  });

  const suppressed = (error: unknown, other: unknown) =>
    Object.assign(new Error(), { name: "SuppressedError", error, suppressed: other });
  const wrappers: ((inner: unknown) => unknown)[] = [
    (inner) => new Error("wrapped", { cause: inner }),
    (inner) => new AggregateError([inner, inner]),
    (inner) => suppressed(inner, inner),
  ];
  const withFailure: typeof wrappers = [
    (inner) => new AggregateError([new Error(), inner]),
    (inner) => suppressed(inner, null),
    (inner) => suppressed(new Error(), inner),
  ];
  const chains = fc.array(fc.constantFrom(...wrappers));
  const wrap = (chain: typeof wrappers, error: unknown) =>
    chain.reduce((inner, each) => each(inner), error);

  it.each<[string, unknown, boolean[]]>([
    ["Canceled", Canceled, [true, false]],
    ["DeadlineExceeded", DeadlineExceeded, [false, true]],
    ["the platform's AbortError", AbortSignal.abort().reason, [true, false]],
    ["the platform's TimeoutError", new DOMException("late", "TimeoutError"), [false, true]],
    ["the AbortError of retry", new AbortError("no such user"), [false, false]],
    ["another error", new Error("context canceled"), [false, false]],
    ["null", null, [false, false]],
  ])("finds %s through any wrappers", async (_name, error, expected) => {
    await fc.assert(
      fc.property(chains, (chain) => {
        const wrapped = wrap(chain, error);
        expect(verdicts(wrapped)).toEqual(expected);
        expect(errorIs(wrapped, error)).toBe(true);
      }),
    );
  });

  it("finds any error beside a failure, except a cancellation or a deadline", async () => {
    const own = new Error("own");
    await fc.assert(
      fc.property(chains, fc.constantFrom(...withFailure), chains, (inner, join, outer) => {
        const isFound = (error: Error) => errorIs(wrap([...inner, join, ...outer], error), error);
        expect([own, Canceled, DeadlineExceeded].map(isFound)).toEqual([true, false, false]);
      }),
    );
  });

  it("ends for cycles, long chains and getters that throw", () => {
    const cycle = new Error();
    cycle.cause = new AggregateError([cycle]);
    let chain: unknown = Canceled;
    for (let n = 0; n < 50_000; n++) chain = { cause: chain };
    const { proxy, revoke } = Proxy.revocable({}, {});
    revoke();
    expect([cycle, chain, proxy].map((each) => errorIs(each, Canceled))).toEqual([
      false,
      true,
      false,
    ]);
  });
});

describe.each([
  [Canceled, cancelled],
  [DeadlineExceeded, expired],
])("what a request writes on %s", (shared, ended) => {
  it.each<[string, (ctx: Context) => unknown]>([
    ["err", (ctx) => ctx.err()],
    ["cause", (ctx) => cause(ctx)],
    ["a wait", (ctx) => thrownBy(sleep(1, ctx))],
    ["the signal", (ctx) => ctx.signal.reason],
    ["a context of the signal", (ctx) => contextFromSignal(ctx.signal).err()],
  ])("does not reach a later one through %s", async (_name, read) => {
    const looks = () => Reflect.ownKeys(shared).map((key) => [key, Reflect.get(shared, key)]);
    const before = Object.fromEntries(looks());
    const later = ended();
    Object.assign(shared, { name: "Mine", message: "of alice", cause: 1, [Symbol("tag")]: 2 });
    Object.defineProperty(shared, "isReported", { value: true, configurable: true });
    expect(await read(later)).toBe(shared);
    expect(Object.fromEntries(looks())).toEqual(before);
  });
});
