// A context, plain or spread, cancels whatever accepts it: as options, and as a parent.

import { execFile } from "node:child_process";
import { EventEmitter, on, once } from "node:events";
import { createReadStream } from "node:fs";
import { readFile, watch } from "node:fs/promises";
import { PassThrough } from "node:stream";
import { finished, pipeline } from "node:stream/promises";
import { scheduler, setImmediate, setInterval, setTimeout } from "node:timers/promises";
import { promisify } from "node:util";
import { describe, expect, expectTypeOf, it } from "vitest";
import {
  background,
  type Cancel,
  Canceled,
  type Context,
  cause,
  contextAfterFunc,
  contextFromSignal,
  contextKey,
  errgroup,
  errorIs,
  NotAContextError,
  notifyContext,
  SignalError,
  withCancel,
  withCancelCause,
  withDeadline,
  withoutCancel,
  withTimeout,
  withValue,
} from "../../../src/index.ts";
import { hasSignals } from "../../conformance/process.ts";
import { received } from "./received.ts";

const HOUR_MS = 3_600_000;

const derivations: [string, (parent: Context | Cancel) => Context][] = [
  ["withCancel", (parent) => withCancel(parent)[0]],
  ["withCancelCause", (parent) => withCancelCause(parent)[0]],
  ["withTimeout", (parent) => withTimeout(parent, HOUR_MS)[0]],
  ["withDeadline", (parent) => withDeadline(parent, Date.now() + HOUR_MS)[0]],
  ["withValue", (parent) => withValue(parent, "key", 1)],
  ["contextFromSignal", (parent) => contextFromSignal(new AbortController().signal, parent)],
  ["errgroup.withContext", (parent) => errgroup.withContext(parent)[1]],
];

describe.each<[string, (ctx: Context) => Promise<unknown>]>([
  ["setTimeout", (ctx) => setTimeout(HOUR_MS, 0, ctx)],
  ["setImmediate", (ctx) => setImmediate(0, ctx)],
  ["setInterval", (ctx) => setInterval(HOUR_MS, 0, ctx)[Symbol.asyncIterator]().next()],
  ["scheduler.wait", (ctx) => scheduler.wait(HOUR_MS, ctx)],
  ["once", (ctx) => once(new EventEmitter(), "never", ctx)],
  ["on", (ctx) => on(new EventEmitter(), "never", ctx).next()],
  ["readFile", (ctx) => readFile(import.meta.filename, ctx)],
  ["createReadStream", (ctx) => createReadStream(import.meta.filename, ctx).toArray()],
  [
    "watch",
    (ctx) =>
      watch(import.meta.filename, ctx)
        [Symbol.asyncIterator]()
        .next(),
  ],
  ["pipeline", (ctx) => pipeline(new PassThrough(), new PassThrough(), ctx)],
  ["finished", (ctx) => finished(new PassThrough(), ctx)],
  ["pipeTo", (ctx) => new ReadableStream().pipeTo(new WritableStream(), ctx)],
  ["execFile", (ctx) => promisify(execFile)(process.execPath, ["-v"], ctx)],
  ["fetch", (ctx) => fetch("data:,", ctx)],
])("Node's %s", (_name, call) => {
  it("is cancelled by any kind of context as its options, plain or spread", async () => {
    for (const [, derive] of derivations) {
      for (const pass of [(ctx: Context) => ctx, (ctx: Context) => ({ ...ctx })]) {
        const [parent, cancel] = withCancel(background());
        const outcome = call(pass(derive(parent))).catch((error: unknown) => error);
        cancel();
        expect(await outcome).toSatisfy((error) => errorIs(error, Canceled));
      }
    }
  });
});

describe.each<(typeof derivations)[number]>([
  ...derivations,
  // Not among the others, since its listeners run too late to cancel a call that ends at once.
  ["a context from another thread", (parent) => received(withCancel(parent)[0])],
])("%s", (_name, derive) => {
  it("has no internal member that could be the name of an option", () => {
    const [parent, cancel] = withCancel(background());
    const words = new Set<string>();
    for (let on = derive(parent); on !== Object.prototype; on = Object.getPrototypeOf(on))
      for (const name of Object.getOwnPropertyNames(on)) if (!/[A-Z]/.test(name)) words.add(name);
    cancel();
    expect([...words].sort()).toEqual([
      "constructor",
      "deadline",
      "done",
      "err",
      "signal",
      "value",
    ]);
  });

  it.each<[string, (ctx: Context) => Cancel]>([
    ["a signal", (ctx) => ctx.signal],
    ["a spread context", (ctx) => ({ ...ctx })],
  ])("ends with %s as its parent", async (_what, pass) => {
    const [parent, cancel] = withCancel(background());
    const ctx = derive(pass(parent));
    const called = new Promise<void>((resolve) => contextAfterFunc(pass(parent), resolve));
    expect(ctx.err()).toBeUndefined();
    cancel();
    expect([ctx.err(), cause(pass(parent))]).toEqual([Canceled, Canceled]);
    expect(withoutCancel(pass(parent)).err()).toBeUndefined();
    await called;
  });

  it.each([{}, 5, "ctx", new Map()])("refuses the parent %s", (parent) => {
    expect(() => derive(parent as never)).toThrow(NotAContextError);
  });

  it("answers alike in all ways, also to a listener of its parent", () => {
    const [parent, cancel] = withCancel(background());
    const ctx = derive(parent);
    const ask = () => [
      ctx.err() !== undefined,
      ctx.done().tryRecvOk() !== undefined,
      ctx.signal.aborted,
    ];
    let answers = ask();
    expect(answers).toEqual([false, false, false]);
    parent.signal.addEventListener("abort", () => (answers = ask()));
    cancel();
    expect(answers).toEqual([true, true, true]);
  });
});

it("a key made by contextKey is unique and typed", () => {
  const [user, other] = [contextKey<{ id: number }>("user"), contextKey<string>("user")];
  const ctx = withValue(background(), user, { id: 7 });
  expect([user.get(withoutCancel(ctx)), other.get(ctx)]).toEqual([{ id: 7 }, undefined]);
  expect(String(ctx)).toBe("context.Background.WithValue(user, Object)");
  expectTypeOf(user.get(ctx)).toEqualTypeOf<{ id: number } | undefined>();
  // @ts-expect-error: the value has another type.
  withValue(ctx, other, 7);
  const untyped: unknown = "key";
  withValue(ctx, untyped, untyped);
});

describe("notifyContext", () => {
  const listeners = () =>
    ["SIGUSR2", "SIGINT", "SIGTERM"].map((name) => process.listenerCount(name));

  it.runIf(hasSignals)(
    "ends at a signal, which is the cause, and catches it until it is stopped",
    async () => {
      const before = listeners();
      const [ctx, stop] = notifyContext(background(), "SIGUSR2");
      process.kill(process.pid, "SIGUSR2");
      await ctx.done().recv();
      expect([ctx.err(), cause(ctx)]).toEqual([Canceled, new SignalError("SIGUSR2")]);
      expect(listeners()).not.toEqual(before);
      stop();
      expect(listeners()).toEqual(before);
    },
  );

  it("listens for SIGINT and SIGTERM by default, and ends with its parent", () => {
    const before = listeners();
    const [parent, cancel] = withCancel(background());
    const [ctx, stop] = notifyContext(parent);
    expect(listeners().map((count, n) => count - (before[n] as number))).toEqual([0, 1, 1]);
    cancel();
    expect(cause(ctx)).toBe(Canceled);
    stop();
  });

  it.each(["TERM", "SIGKILL", "exit"])("refuses %s and listens for nothing", (name) => {
    const before = listeners();
    expect(() => notifyContext(background(), "SIGINT", name)).toThrow(name);
    expect(listeners()).toEqual(before);
  });
});
