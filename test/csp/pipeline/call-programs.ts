// Random programs of nested `map` and `retry` calls, and an interpreter that reports what their contexts did.
//
// A call ends only when a step says so, and virtual time passes between the steps. So the outcome of a program does not depend
// on the order in which goroutines run.

import * as fc from "fast-check";
import { map, mapUnordered, retry, type Stream } from "../../../src/csp/pipeline/index.ts";
import {
  background,
  type Cancel,
  type Context,
  cause,
  chan,
  contextAfterFunc,
  contextFromSignal,
  sleep,
  withCancel,
  withCancelCause,
  withoutCancel,
  withValue,
} from "../../../src/index.ts";
import { simulate } from "../../../src/testing/index.ts";
import { Unrelated, Wrapped } from "../context/wrapped.ts";

const ignore = () => {};

/** Each use of a context returns a function that reports whether it has seen the end. */
export const uses = {
  err: (ctx) => (ctx.err(), () => ctx.err() !== undefined),
  done(ctx) {
    const done = ctx.done();
    return () => done.tryRecvOk() !== undefined;
  },
  signal({ signal }) {
    return () => signal.aborted;
  },
  listener(ctx) {
    let isHeard = ctx.signal.aborted;
    ctx.signal.addEventListener("abort", () => (isHeard = true));
    return () => isHeard;
  },
  child(ctx) {
    const [child] = withCancel(withValue(ctx, "key", 1));
    return () => child.err() !== undefined;
  },
  afterFunc(ctx) {
    let isCalled = false;
    contextAfterFunc(ctx, () => void (isCalled = true));
    return () => isCalled;
  },
  wait(ctx) {
    let hasFailed = false;
    chan()
      .recv(ctx)
      .catch(() => (hasFailed = true));
    return () => hasFailed;
  },
  loop(ctx) {
    const numbers = chan<number>()[Symbol.asyncIterator]();
    const loop = map({ [Symbol.asyncIterator]: () => numbers }, ignore, { limit: 1 }, ctx);
    let hasFailed = false;
    // It begins to wait only when it is first asked.
    return () => (loop.catch(() => (hasFailed = true)), hasFailed);
  },
} satisfies Record<string, (ctx: Context) => () => boolean>;

type Body = (n: number, ctx: Context) => Promise<string>;

/** The ways to declare a function that takes a context. */
const declarations = {
  plain: (body) => (n, ctx) => body(n, ctx),
  default:
    (body) =>
    // oxlint-disable-next-line typescript/no-useless-default-assignment -- it changes the function's `length`.
    (n, ctx = background()) =>
      body(n, ctx),
  rest:
    (body) =>
    (...args) =>
      body(...args),
} satisfies Record<string, (body: Body) => Body>;

/** The ways to pass a context on. */
const parents = {
  itself: (ctx) => ctx,
  value: (ctx) => withValue(ctx, "key", 1),
  child: (ctx) => withCancel(ctx)[0],
  signal: (ctx) => ctx.signal,
  joined: (ctx) => contextFromSignal(new AbortController().signal, ctx),
  wrapped: (ctx) => new Wrapped(ctx),
  unrelated: (ctx) => new Unrelated(ctx),
  detached: (ctx) => withoutCancel(ctx),
} satisfies Record<string, (ctx: Context) => Cancel>;

export function keyOf<T extends object>(table: T): fc.Arbitrary<keyof T> {
  return fc.constantFrom(...(Object.keys(table) as (keyof T)[]));
}

/** `pick` selects one of the calls or streams that exist by then. */
const pick = fc.nat(11);
const start = fc.record({
  do: fc.constantFrom("map", "mapUnordered", "awaited map", "retry", "timed retry"),
  pick,
  parent: keyOf(parents),
  limit: fc.integer({ min: 1, max: 3 }),
  stopOnError: fc.boolean(),
});
const step = fc.oneof(
  { weight: 3, arbitrary: start },
  { weight: 6, arbitrary: fc.record({ do: fc.constant("return"), pick }) },
  { weight: 2, arbitrary: fc.record({ do: fc.constant("throw"), pick }) },
  { weight: 3, arbitrary: fc.record({ do: fc.constant("receive"), pick }) },
  { weight: 3, arbitrary: fc.record({ do: fc.constant("use"), pick, use: keyOf(uses) }) },
  { weight: 3, arbitrary: fc.record({ do: fc.constantFrom("stop", "cancel", "look"), pick }) },
);

type ValueOf<A> = A extends fc.Arbitrary<infer T> ? T : never;
type Step = ValueOf<typeof step>;

/** Takes two results and leaves the loop, which random steps seldom do in this order. */
const leaveLoop: Step[] = (["return", "receive", "return", "receive", "stop"] as const).map(
  (action) => ({ do: action, pick: 0 }),
);

export const programs: fc.Arbitrary<Step[]> = fc
  .tuple(start, fc.array(step, { maxLength: 24, size: "max" }), fc.option(fc.nat(24), { freq: 2 }))
  .map(([first, rest, at]) =>
    at === null ? [first, ...rest] : [first, ...rest.slice(0, at), ...leaveLoop, ...rest.slice(at)],
  );

/** How a program's functions are written. None of this may change its outcome. */
export interface Style {
  readonly declaration: keyof typeof declarations;
  /** What every call does with its context first. */
  readonly touch?: keyof typeof uses;
}

export interface Outcome {
  /** The results, and what the uses of the contexts have seen, after each step. */
  readonly history: string[];
  /** How the context of each call has ended, and how its parent has. */
  readonly calls: { name: string; fate: Fate; end: string; parentEnd: string }[];
}

/** "delivered" if the caller has the call's result; "failed" for an attempt of `retry` that threw. */
type Fate = "delivered" | "failed" | undefined;

interface Call {
  readonly name: string;
  readonly ctx: Context;
  readonly parent: Cancel;
  fate: Fate;
  /** Null once the call has ended. */
  end: ((isSuccess: boolean) => void) | null;
}

function endOf(cancel: Cancel): string {
  const reason = "err" in cancel ? (cancel as Context).err() : (cancel as AbortSignal).reason;
  return reason === undefined ? "open" : `${String(reason)} because of ${String(cause(cancel))}`;
}

class Interpreter {
  readonly #style: Style;
  readonly #root = withCancelCause(background());
  readonly #calls: Call[] = [];
  readonly #streams: Stream<string>[] = [];
  readonly #observers: (() => boolean)[] = [];
  readonly #events: string[] = [];

  constructor(style: Style) {
    this.#style = style;
  }

  async run(program: readonly Step[]): Promise<Outcome> {
    const history: string[] = [];
    for (const [n, each] of program.entries()) {
      this.#perform(each, n);
      await sleep(1);
      const seen = this.#observers.map((hasSeenEnd) => hasSeenEnd());
      await sleep(1);
      history.push(`${this.#events.splice(0).sort().join()}; ${seen.join()}`);
      this.#calls.sort((a, b) => (a.name < b.name ? -1 : 1));
    }
    const calls = this.#calls.map(({ name, fate, ctx, parent }) => ({
      name,
      fate,
      end: endOf(ctx),
      parentEnd: endOf(parent),
    }));
    return { history, calls };
  }

  #perform(step: Step, n: number): void {
    const among = <T>(items: readonly T[]): T | undefined => items[step.pick % items.length];
    const call = among(this.#calls);
    const look = () => call && this.#events.push(`${call.name} is ${endOf(call.ctx)}`);
    switch (step.do) {
      case "return":
      case "throw":
        return among(this.#calls.filter(({ end }) => end))?.end?.(step.do === "return");
      case "receive":
        return this.#receive(among(this.#streams)?.recv());
      case "stop":
        return among(this.#streams)?.stop();
      case "use":
        return void (call && this.#observers.push(uses[step.use](call.ctx)));
      case "look":
        return void look();
      case "cancel":
        this.#root[1]("shutdown");
        return void look(); // before any goroutine can pass the end on
      default: {
        const above = among([this.#root[0], ...this.#calls.map(({ ctx }) => ctx)]) as Context;
        return this.#start(step, n, parents[step.parent](above));
      }
    }
  }

  #start(step: ValueOf<typeof start>, n: number, parent: Cancel): void {
    const isRetry = step.do.endsWith("retry");
    const fn = declarations[this.#style.declaration](async (value, ctx) => {
      const call: Call = { name: `${n}.${value}`, ctx, parent, fate: undefined, end: null };
      this.#calls.push(call);
      if (this.#style.touch !== undefined) uses[this.#style.touch](ctx);
      const isSuccess = await new Promise<boolean>((resolve) => (call.end = resolve));
      call.end = null;
      if (isRetry && !isSuccess) call.fate = "failed";
      // An attempt that has timed out may still succeed.
      if (isSuccess) return step.do === "timed retry" ? `timed ${call.name}` : call.name;
      throw new Error(call.name);
    });
    const { limit, stopOnError } = step;
    // The fraction keeps two timers from being due at once.
    const attemptTimeoutMs = step.do === "timed retry" ? 4 * limit + (n + 1) / 100 : undefined;
    const stage = step.do === "mapUnordered" ? mapUnordered : map;
    if (isRetry)
      return this.#receive(retry(fn, { attempts: 3, attemptTimeoutMs, delayMs: () => 0 }, parent));
    const stream = stage([1, 2, 3, 4], fn, { limit, stopOnError }, parent);
    this.#streams.push(stream);
    this.#receive(step.do === "awaited map" ? stream : stream.recv());
  }

  #receive(promise: PromiseLike<string | string[] | undefined> | undefined): void {
    const deliver = (results: string | string[] | undefined) => {
      this.#events.push(`received ${String(results)}`);
      for (const call of this.#calls) if (results === call.name) call.fate = "delivered";
    };
    promise?.then(deliver, (error) => this.#events.push(`caught ${error}`));
  }
}

export function outcomeOf(program: readonly Step[], style: Style): Promise<Outcome> {
  return simulate(1, () => new Interpreter(style).run(program), { leaks: "abandon" });
}
