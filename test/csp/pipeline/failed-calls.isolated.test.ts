// A parent that lives on keeps nothing of the calls of `map` and the attempts of `retry` that have failed below it: neither their
// contexts, nor their errors, nor the values of their request. That holds however they fail, and however they use their contexts.
// @module-tag slow-platform

import { addAbortListener } from "node:events";
import { describe, expect, it, onTestFinished } from "vitest";
import {
  AbortError,
  map,
  mapUnordered,
  type RetryOptions,
  retry,
  type Stream,
} from "../../../src/csp/pipeline/index.ts";
import * as gen from "../../../src/gen.ts";
import {
  background,
  type Cancel,
  type Context,
  chan,
  contextFromSignal,
  errgroup,
  Goexit,
  go,
  recv,
  select,
  sleep,
  withCancel,
  withTimeout,
  withValue,
} from "../../../src/index.ts";
import { collectGarbage } from "../../runtime/garbage.ts";
import { OwnDone, Unrelated, WithAfterFunc, Wrapped } from "../context/wrapped.ts";
import { uses as lastingUses } from "./call-programs.ts";

const HOUR_MS = 3_600_000;
const ignore = () => {};

/** The uses of a context that leave nothing waiting for its end. */
const passingUses: Record<string, (ctx: Context) => unknown> = {
  nothing: ignore,
  err: (ctx) => ctx.err(),
  done: (ctx) => ctx.done(),
  "a select on done": (ctx) => select([recv(ctx.done()), recv(Promise.resolve())]),
  "a sleep": (ctx) => sleep(0, ctx).catch(ignore),
  signal: (ctx) => ctx.signal,
  "a removed listener": (ctx) => addAbortListener(ctx.signal, ignore)[Symbol.dispose](),
  "AbortSignal.any": (ctx) => AbortSignal.any([ctx.signal]),
  child: (ctx) => withCancel(ctx),
  "a cancelled child": (ctx) => withTimeout(ctx, HOUR_MS)[1](),
  "a nested call": (ctx) => retry((_, inner) => void inner.signal, {}, ctx).catch(ignore),
};

const { listener, afterFunc, wait } = lastingUses;
const allUses = { ...passingUses, listener, afterFunc, wait };

/** The arguments by which a call gets its parents. */
interface Parents {
  readonly cancel?: Cancel;
  readonly signal?: AbortSignal;
}

/** A kind of parent is made once for a server, and then once for each request, whose `value` it may hold. */
type Kind = (server: Context) => (value: object) => Parents;

const below =
  (parent: Context) =>
  (value: object): Parents => ({ cancel: withValue(parent, "request", value) });

const kinds: Record<string, Kind> = {
  "no parent": () => () => ({}),
  background: () => below(background()),
  "a context": below,
  "a child that is never cancelled": (server) => (value) => ({
    cancel: withCancel(withValue(server, "request", value))[0],
  }),
  "a context of each request's signal": (server) => (value) => ({
    cancel: contextFromSignal(new AbortController().signal, withValue(server, "request", value)),
  }),
  "a signal": (server) => () => ({ cancel: server.signal }),
  "a signal as an option": (server) => () => ({ signal: server.signal }),
  "a context and a signal": (server) => (value) => ({
    ...below(background())(value),
    signal: server.signal,
  }),
  "a wrapper": (server) => below(new Wrapped(server)),
  "an unrelated context": (server) => below(new Unrelated(server)),
  "a context with its own done channel": (server) => {
    const own = new OwnDone(server);
    onTestFinished(() => own.end(new Error("over")));
    return below(own);
  },
  "a context with afterFunc": (server) => below(new WithAfterFunc(server)),
};

/** Uses a call's context, and returns an error for it to fail with. */
type Use = (ctx: Context) => Error;
type Way = (use: Use, parents: Parents) => PromiseLike<unknown>;

const thrower = (use: Use) => (_n: unknown, ctx: Context) => {
  throw use(ctx);
};
const rejecter = (use: Use) => async (_n: unknown, ctx: Context) => {
  const error = use(ctx);
  await Promise.resolve();
  throw error;
};
const waiter = (use: Use) => (_n: unknown, ctx: Context) => (use(ctx), chan().recv(ctx));

const retrying =
  (fnOf: (use: Use) => (n: number, ctx: Context) => unknown, options: RetryOptions = {}): Way =>
  (use, { cancel, signal }) =>
    retry(fnOf(use), { attempts: 2, firstDelayMs: 0, signal, ...options }, cancel);

const mapping =
  (fnOf: (use: Use) => (n: number, ctx: Context) => unknown, stopOnError = true, run = map): Way =>
  (use, { cancel, signal }) =>
    run([0, 1, 2], fnOf(use), { limit: 2, stopOnError, signal }, cancel);

function inGenerator(use: Use) {
  return function* (_n: unknown, ctx: Context) {
    const error = use(ctx);
    yield* gen.Gosched();
    throw error;
  };
}

/** The failures that end the contexts of their calls, and so release whatever waits for those. */
const endingWays: Record<string, Way> = {
  "retry of a throw": retrying(thrower),
  "retry of a rejection": retrying(rejecter),
  "retry of a generator": retrying(inGenerator),
  "retry before its timeout": retrying(rejecter, { attemptTimeoutMs: HOUR_MS }),
  "retry after its timeout": retrying(waiter, { attemptTimeoutMs: 1 }),
  "retry of an AbortError": retrying((use) => thrower((ctx) => new AbortError(use(ctx)))),
  "retry that shouldRetry refuses": retrying(rejecter, { shouldRetry: () => false }),
  "retry that succeeds later": retrying((use) => (n, ctx) => n > 1 || thrower(use)(n, ctx)),
  "retry in a generator": (use, { cancel, signal }) => {
    const group = new errgroup.Group();
    group.tryGo(function* () {
      yield* gen.retry(rejecter(use), { attempts: 2, firstDelayMs: 0, signal }, cancel);
    });
    return group.wait();
  },
  "map of a throw": mapping(thrower),
  "map of a rejection": mapping(rejecter),
  "map of a generator": mapping(inGenerator),
  "mapUnordered of a rejection": mapping(rejecter, true, mapUnordered),
  "map whose other calls are cancelled": mapping(
    (use) => (n, ctx) => (n === 0 ? waiter : rejecter)(use)(n, ctx),
  ),
  "map in a loop": async (use, parents) => {
    for await (const _ of mapping(rejecter)(use, parents) as unknown as AsyncIterable<never>);
  },
  "map whose source fails": (use, { cancel, signal }) => {
    async function* source() {
      yield 0;
      throw new Error("the source");
    }
    return map(source(), waiter(use), { limit: 2, signal }, cancel);
  },
  "map that is stopped": (use, { cancel, signal }) => {
    const stopper = (n: number, ctx: Context) => (go(() => stream.stop()), waiter(use)(n, ctx));
    const stream: Stream<unknown> = map([0], stopper, { limit: 2, signal }, cancel);
    return stream.recv();
  },
};

/** The failures after which the context of a call stays open. */
const openWays: Record<string, Way> = {
  "map that collects throws": mapping(thrower, false),
  "map that collects rejections": mapping(rejecter, false),
  "mapUnordered that collects rejections": mapping(rejecter, false, mapUnordered),
  "map of a Goexit": mapping((use) => (_n, ctx) => (use(ctx), Goexit())),
};

/** Objects that should be freed, with their names. */
class Garbage {
  readonly #refs: [string, WeakRef<object>][] = [];

  add<T extends object>(name: string, object: T): T {
    this.#refs.push([name, new WeakRef(object)]);
    return object;
  }

  /** Finalizers release some, and need a collection each. */
  async survivors(): Promise<string[]> {
    const alive = () => this.#refs.filter(([, ref]) => ref.deref()).map(([name]) => name);
    expect(this.#refs).not.toEqual([]);
    for (let n = 0; n < 20 && alive().length > 0; n++) {
      await sleep(1);
      await collectGarbage();
    }
    return [...new Set(alive())];
  }
}

describe.each(Object.entries(kinds))("below %s", (_name, kind) => {
  function serve() {
    const [server, stop] = withCancel(background());
    onTestFinished(() => stop());
    return { parentsOf: kind(server), garbage: new Garbage() };
  }

  it("a failure leaves nothing behind", async () => {
    const { parentsOf, garbage } = serve();
    const request = async (name: string, way: Way, use: (ctx: Context) => unknown) => {
      const contexts: Context[] = [];
      const useAndFail: Use = (ctx) => {
        contexts.push(garbage.add(`the context of ${name}`, ctx));
        use(ctx);
        return garbage.add(`the error of ${name}`, new Error(name));
      };
      const parents = parentsOf(garbage.add(`the request of ${name}`, {}));
      await way(useAndFail, parents).then(ignore, ignore);
      expect(contexts.length, name).toBeGreaterThan(0);
      return contexts;
    };
    const requests = (ways: typeof openWays, uses: typeof passingUses) =>
      Object.entries(ways).flatMap(([wayName, way]) =>
        Object.entries(uses).flatMap(([useName, use]) => [
          request(`${wayName}, using ${useName}`, way, use).then(ignore),
          request(`${wayName}, then using ${useName}`, way, ignore).then((all) => all.forEach(use)),
        ]),
      );
    await Promise.all([...requests(endingWays, allUses), ...requests(openWays, passingUses)]);
    expect(await garbage.survivors()).toEqual([]);
  });

  it.each<[string, (fn: (n: number, ctx: Context) => unknown, parents: Parents) => unknown]>([
    [
      "retry",
      (fn, parents) => retrying(() => fn, { attempts: Infinity })(undefined as never, parents),
    ],
    [
      "map",
      (fn, { cancel, signal }) =>
        map(Array(99).keys(), fn, { limit: 1, stopOnError: false, signal }, cancel).catch(ignore),
    ],
  ])("a %s that is still running keeps none of its failed calls", async (_helper, run) => {
    const { parentsOf, garbage } = serve();
    const uses = Object.entries(passingUses);
    // A map keeps the errors that it collects, and the stack of a new one would refer to its call.
    const failure = new Error("as planned");
    let survivors: string[] | undefined;
    const call = async (_n: number, ctx: Context) => {
      const [name, use] = uses.shift() ?? [];
      if (name === undefined) return void (survivors ??= await garbage.survivors());
      await use?.(garbage.add(name, ctx));
      throw failure;
    };
    await run(call, parentsOf({}));
    expect(survivors).toEqual([]);
  });
});
