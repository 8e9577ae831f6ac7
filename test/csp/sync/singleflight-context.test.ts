// singleflight's doContext: when the context of the shared call ends, and what kind of context it is.

import { setTimeout as delay } from "node:timers/promises";
import { describe, expect, it } from "vitest";
import { map, retry } from "../../../src/csp/pipeline/index.ts";
import * as gen from "../../../src/gen.ts";
import {
  background,
  type Cancel,
  Canceled,
  type Context,
  chan,
  contextKey,
  errorIs,
  NotAFunctionError,
  NotAGroupError,
  singleflight,
  sleep,
  withCancel,
  withTimeout,
  withValue,
} from "../../../src/index.ts";
import { allBlocked, explore, leakCheck, simulate } from "../../../src/testing/index.ts";
import { inGenerator } from "../pipeline/consumers.ts";

type Group = singleflight.Group<string, unknown>;
type Join = (group: Group, fn: (ctx: Context) => unknown, cancel?: Cancel) => Promise<unknown>;

const joins: [string, Join][] = [
  ["an async function", (group, fn, cancel) => group.doContext("key", fn, cancel)],
  [
    "a generator",
    (group, fn, cancel) =>
      inGenerator(function* () {
        return yield* gen.doContext(group, "key", fn, cancel);
      }),
  ],
];

/** A function that waits until its context ends, and the contexts of its calls. */
function endless() {
  const contexts: Context[] = [];
  const fn = (ctx: Context) => {
    contexts.push(ctx);
    return chan().recv(ctx);
  };
  return { contexts, fn };
}

describe.each(joins)("doContext in %s", (_kind, join) => {
  it("ends the context when the last caller has left, and then starts a new call", () =>
    explore(30, async () => {
      const group: Group = new singleflight.Group();
      const { contexts, fn } = endless();
      const callers = [new AbortController(), new AbortController()] as const;
      const outcomes = callers.map(({ signal }) => join(group, fn, signal).catch((error) => error));
      await allBlocked();
      callers[0].abort("first");
      await allBlocked();
      expect(contexts.map((ctx) => ctx.err())).toEqual([undefined]);
      callers[1].abort("second");
      expect(contexts.map((ctx) => ctx.err())).toEqual([Canceled]);
      expect(await join(group, () => "fresh")).toEqual({ value: "fresh", shared: false });
      expect(await Promise.all(outcomes)).toEqual(["first", "second"]);
    }));

  it.each<[string, (group: Group) => Promise<unknown>]>([
    ["doContext", (group) => join(group, () => "not called")],
    ["do", (group) => group.do("key", () => "not called")],
    ["doChan", (group) => group.doChan("key", () => "not called").recv()],
  ])("goes on for a caller of %s, past the deadline of the first", (_name, stay) =>
    simulate(1, async () => {
      const group: Group = new singleflight.Group();
      const [ctx] = withTimeout(background(), 10);
      const first = join(group, (own) => sleep(100, own).then(() => own.deadline() ?? 7), ctx);
      const outcome = first.catch((error) => error.name);
      await sleep(1);
      expect(await stay(group)).toMatchObject({ value: 7, shared: true });
      expect(await outcome).toBe("DeadlineExceededError");
    }),
  );

  it("ends the context when the function fails, but not when it succeeds", async () => {
    const group: Group = new singleflight.Group();
    const failed = (await join(group, (ctx) => Promise.reject(ctx)).catch((ctx) => ctx)) as Context;
    const { value } = (await join(group, (ctx) => ctx)) as { value: Context };
    expect([failed.err(), value.err()]).toEqual([Canceled, undefined]);
  });

  it("passes on the values of the first caller", async () => {
    const tenant = contextKey<string>("tenant");
    const ctx = withValue(background(), tenant, "acme");
    const tenantOf = (cancel?: Cancel) =>
      join(new singleflight.Group(), (own) => tenant.get(own), cancel);
    expect(await Promise.all([ctx, ctx.signal, undefined].map(tenantOf))).toMatchObject([
      { value: "acme" },
      { value: undefined },
      { value: undefined },
    ]);
  });

  it("starts nothing for a caller that has left already, or without a function", async () => {
    const group: Group = new singleflight.Group();
    const { contexts, fn } = endless();
    await expect(join(group, fn, AbortSignal.abort("gone"))).rejects.toBe("gone");
    await expect(join(group, 5 as never)).rejects.toThrow(NotAFunctionError);
    expect(contexts).toEqual([]);
  });

  it("shows in a deadlock report", async () => {
    const run = simulate(1, () => join(new singleflight.Group(), endless().fn));
    await expect(run).rejects.toThrow('singleflight.Do on "key"');
  });
});

it("a call that was left neither answers nor forgets the next one", () =>
  explore(30, async () => {
    const group: Group = new singleflight.Group();
    const [ctx, cancel] = withCancel(background());
    const left = group.doContext("key", () => sleep(10).then(() => "old"), ctx);
    cancel();
    await expect(left).rejects.toBe(Canceled);
    const next = group.doContext("key", () => sleep(100).then(() => "new"));
    await sleep(50);
    expect(await group.doContext("key", () => "third")).toEqual({ value: "new", shared: true });
    await next;
  }));

it("the last caller of do ends a call of doContext, too", async () => {
  const group: Group = new singleflight.Group();
  const { contexts, fn } = endless();
  const [ctx, cancel] = withCancel(background());
  const callers = Promise.allSettled([
    group.doContext("key", fn, ctx),
    group.do("key", () => 1, ctx),
  ]);
  await delay(0);
  cancel();
  await callers;
  expect(contexts.map((each) => each.err())).toEqual([Canceled]);
});

describe("the context of the call", () => {
  const ended = (ctx: Context) =>
    ctx
      .done()
      .recv()
      .then(() => ctx.err());

  it.each<[string, (ctx: Context) => Promise<unknown>]>([
    ["its done channel", ended],
    ["a derived context", (ctx) => ended(withTimeout(ctx, 60_000)[0])],
    ["Node's functions", (ctx) => delay(60_000, undefined, ctx)],
    ["them if it is spread", (ctx) => delay(60_000, undefined, { ...ctx })],
    ["retry", (ctx) => retry((_, own) => sleep(60_000, own), {}, ctx)],
    ["map", (ctx) => map([1], (_, own) => sleep(60_000, own), { limit: 1 }, ctx).then()],
  ])("cancels %s", async (_name, wait) => {
    await using _ = leakCheck();
    const [ctx, cancel] = withCancel(background());
    const outcome = await new Promise((resolve) => {
      const fn = (own: Context) => {
        wait(own).then(resolve, resolve);
        setImmediate(cancel);
        return ended(own);
      };
      new singleflight.Group().doContext("key", fn, ctx).catch(() => {});
    });
    expect(errorIs(outcome, Canceled)).toBe(true);
  });

  it("leaves no goroutine behind for the contexts of a call that has succeeded", async () => {
    await using _ = leakCheck();
    const fn = (ctx: Context) => retry((_attempt, own) => own.signal.aborted, {}, ctx);
    expect((await new singleflight.Group().doContext("key", fn)).value).toBe(false);
  });
});

it("doContext of goroutine-kit/gen refuses what is not a group", () => {
  expect(() => gen.doContext({} as never)).toThrow(NotAGroupError);
  expect(() => gen.doContext(5 as never)).toThrow(
    "doContext: the first argument must be a singleflight.Group, but got 5",
  );
});
