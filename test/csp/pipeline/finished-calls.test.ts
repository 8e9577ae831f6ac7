// The bookkeeping that lets a context cancel finished calls of `retry` and `map`.

import { addAbortListener } from "node:events";
import { describe, expect, it, vi } from "vitest";
import { map, retry } from "../../../src/csp/pipeline/index.ts";
import {
  background,
  type Context,
  sleep,
  WaitGroup,
  withCancel,
  withValue,
} from "../../../src/index.ts";
import { collectGarbage } from "../../runtime/garbage.ts";

const CALLS = 1001;
const ignore = () => {};

type Fn = (n: number, ctx: Context) => unknown;

describe.each<[string, (fn: Fn, parent: Context) => PromiseLike<unknown>]>([
  ["map", (fn, parent) => map([1], fn, { limit: 1 }, parent)],
  ["a stream of map", (fn, parent) => map([1], fn, { limit: 1 }, parent).recv()],
  ["retry", (fn, parent) => retry(fn, {}, parent)],
  ["retry with a timeout", (fn, parent) => retry(fn, { attemptTimeoutMs: 60_000 }, parent)],
  ["retry with a signal", (fn, { signal }) => retry(fn, { signal })],
])("a parent of %s", (_name, call) => {
  const uses: Record<string, (ctx: Context) => unknown> = {
    err: (ctx) => ctx.err(),
    done: (ctx) => ctx.done(),
    signal: (ctx) => ctx.signal,
    child: (ctx) => withCancel(ctx),
    wait: (ctx) => sleep(0, ctx),
  };

  it("does not keep a finished call, whenever its context was first used", async () => {
    const [server, stop] = withCancel(background());
    using _ = stop;
    const contexts = new Map<string, WeakRef<Context>>();
    const serve = async (name: string, during: Fn, after: (ctx: Context) => unknown) => {
      const keep: Fn = (n, ctx) => (contexts.set(name, new WeakRef(ctx)), during(n, ctx));
      await call(keep, withValue(server, "request", name));
      await after(contexts.get(name)?.deref() as Context);
    };
    for (const [name, use] of Object.entries(uses)) {
      await serve(`early ${name}`, async (_n, ctx) => void (await use(ctx)), ignore);
      await serve(`late ${name}`, ignore, use);
    }
    await collectGarbage();
    expect([...contexts].filter(([, ref]) => ref.deref()).map(([name]) => name)).toEqual([]);
  });
});

it.each(["retry", "map"])("running calls of %s do not evict a finished call", async (helper) => {
  const [parent, cancel] = withCancel(background());
  let isHeard = false;
  await retry(
    (_, { signal }) => signal.addEventListener("abort", () => (isHeard = true)),
    {},
    parent,
  );
  const running = new WaitGroup();
  running.add(CALLS);
  const call = async (_value: unknown, { signal }: Context) => {
    using _ = addAbortListener(signal, () => {});
    running.done();
    await running.wait();
  };
  if (helper === "map") await map(Array(CALLS), call, { limit: CALLS }, parent);
  else await Promise.all(Array.from({ length: CALLS }, () => retry(call, {}, parent)));
  await collectGarbage();
  cancel();
  expect(isHeard).toBe(true);
});

it("retry searches a large result for streams only once", async () => {
  const [parent, cancel] = withCancel(background());
  using _ = cancel;
  const traps = {
    ownKeys: vi.fn<typeof Reflect.ownKeys>(Reflect.ownKeys),
    getOwnPropertyDescriptor: vi.fn<() => undefined>(),
  };
  const table = new Proxy(Object.fromEntries(Array(100).entries()), traps);
  const load = (_attempt: number, { signal }: Context) => (
    signal.addEventListener("abort", () => {}), table
  );
  for (let n = 0; n < 3; n++) await retry(load, {}, parent);
  expect(traps.ownKeys).toHaveBeenCalledOnce();
  expect(traps.getOwnPropertyDescriptor).toHaveBeenCalledTimes(100);
});
