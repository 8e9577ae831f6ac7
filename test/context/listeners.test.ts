// A context without a cancel function stays connected to its parent while somebody listens to its signal, through any
// number of garbage collections. Otherwise a parent that lives on does not keep it.

import { addAbortListener, once } from "node:events";
import { describe, expect, it } from "vitest";
import {
  background,
  type Context,
  contextAfterFunc,
  contextFromSignal,
  withCancel,
  withTimeout,
} from "../../src/index.ts";
import { map, mapUnordered, retry } from "../../src/pipeline/index.ts";
import { runModule } from "../conformance/process.ts";
import { collectGarbage } from "../runtime/garbage.ts";

/** Calls `use` with a context below `parent`, and keeps nothing. */
type Call = (use: (ctx: Context) => void, parent: Context) => PromiseLike<unknown> | void;

const calls: Record<string, Call> = {
  retry: (use, parent) => retry((_, ctx) => use(ctx), { attemptTimeoutMs: 60_000 }, parent),
  "retry with a signal": (use, { signal }) => retry((_, ctx) => use(ctx), { signal }),
  map: (use, parent) => map([1], (_, ctx) => use(ctx), { limit: 1 }, parent),
  "mapUnordered in a loop": async (use, { signal }) => {
    for await (const _ of mapUnordered([1], (_value, ctx) => use(ctx), { limit: 1, signal }));
  },
  "retry with the signal of a call of map": (use, parent) =>
    map([1], (_, { signal }) => retry((_n, ctx) => use(ctx), { signal }), { limit: 1 }, parent),
  contextFromSignal: (use, parent) => use(contextFromSignal(new AbortController().signal, parent)),
};

/** Makes `heard` listen to a signal. */
const listeners: Record<string, (signal: AbortSignal, heard: () => void) => unknown> = {
  addEventListener: (signal, heard) => signal.addEventListener("abort", heard, { once: true }),
  onabort: (signal, heard) => (signal.onabort = heard),
  "Node's once": (signal, heard) => once(signal, "abort").then(heard),
  "AbortSignal.any": (signal, heard) => AbortSignal.any([signal]).addEventListener("abort", heard),
  "a context of it": (signal, heard) => contextAfterFunc(signal, heard),
  "one phase of two": (signal, heard) => {
    signal.addEventListener("abort", heard, true);
    signal.addEventListener("abort", heard);
    signal.removeEventListener("abort", heard);
  },
};

const ignore = () => {};

/** Uses of a signal that leave no listener. */
const uses: ((signal: AbortSignal) => unknown)[] = [
  (signal) => signal.aborted,
  (signal) => {
    for (let n = 0; n < 2; n++) signal.addEventListener("abort", ignore);
    signal.removeEventListener("abort", ignore);
  },
  (signal) => {
    signal.onabort = ignore;
    signal.onabort = null;
  },
  (signal) => signal.addEventListener("other", ignore),
  (signal) => addAbortListener(signal, ignore)[Symbol.dispose](),
  (signal) => AbortSignal.any([signal]),
  (signal) => withTimeout(signal, 60_000)[1](),
  (signal) => contextAfterFunc(signal, ignore)(),
  (signal) => fetch("data:,page", { signal }).then((response) => response.text()),
];

describe.each(Object.entries(calls))("the context of %s", (_name, call) => {
  it("ends with its parent for every kind of listener", async () => {
    const [parent, cancel] = withCancel(background());
    const heard = new Set<string>();
    for (const [kind, listen] of Object.entries(listeners))
      await call((ctx) => void listen(ctx.signal, () => void heard.add(kind)), parent);
    for (let n = 0; n < 3; n++) await collectGarbage();
    cancel();
    for (let n = 0; n < 2; n++) await new Promise(setImmediate);
    expect(heard).toEqual(new Set(Object.keys(listeners)));
  });

  it("is released if nobody listens any more", async () => {
    const [parent, cancel] = withCancel(background());
    using _ = cancel;
    const signals: WeakRef<AbortSignal>[] = [];
    for (const use of uses) {
      await call(({ signal }) => {
        signals.push(new WeakRef(signal));
        use(signal);
      }, parent);
    }
    const kept = () => signals.flatMap((ref, n) => (ref.deref() === undefined ? [] : [n]));
    // Finalizers release some, and need a collection each.
    for (let n = 0; n < 20 && kept().length > 0; n++) await collectGarbage();
    expect(kept()).toEqual([]);
  });
});

it("a Response keeps the context of its call where the listeners of fetch cannot be seen", async () => {
  const program = `
    import { background, withCancel } from "goroutine-kit";
    import { map, retry } from "goroutine-kit/pipeline";
    AbortSignal.any = undefined; // by which Node is recognised
    const [parent, cancel] = withCancel(background());
    const open = (_, { signal }) => {
      EventTarget.prototype.addEventListener.call(signal, "abort", () => console.log("aborted"));
      return new Response("page");
    };
    globalThis.bodies = [await retry(open, {}, parent), ...(await map([1], open, { limit: 1 }, parent))].map((r) => r.body);
    for (let n = 0; n < 3; n++) await new Promise(setImmediate).then(() => gc());
    cancel();`;
  const result = await runModule(program, { flags: ["--expose-gc"] });
  expect(result).toEqual({ status: 0, stdout: "aborted\naborted\n", stderr: "" });
});
