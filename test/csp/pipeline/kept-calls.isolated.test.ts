// Of its finished calls, a context keeps exactly the latest 1,000 that have got a listener, still have it, and have not ended.
// The test fills all places, and compares random histories from there with a list.
// @module-tag slow-platform

import * as fc from "fast-check";
import { expect, it } from "vitest";
import { map, retry } from "../../../src/csp/pipeline/index.ts";
import { background, type Context, contextFromSignal, withCancel } from "../../../src/index.ts";
import { collectGarbage } from "../../runtime/garbage.ts";

const MOST_KEPT = 1000;
const ignore = () => {};

type Helper = (fn: (n: number, ctx: Context) => unknown, parent: Context) => PromiseLike<unknown>;

const helpers = {
  retry: (fn, parent) => retry(fn, { attempts: 1 }, parent),
  map: (fn, parent) => map([1], fn, { limit: 1 }, parent),
  "a stream of map": (fn, parent) => map([1], fn, { limit: 1 }, parent).recv(),
} satisfies Record<string, Helper>;

/** A call in a request of its own, which can end without the server. */
interface Call {
  readonly id: number;
  readonly ctx: Context;
  readonly request: AbortController;
  readonly listener: () => void;
  isListening: boolean;
  hasEnded: boolean;
}

const newCall = fc.record({
  do: fc.constant("call"),
  helper: fc.constantFrom(...(Object.keys(helpers) as (keyof typeof helpers)[])),
  use: fc.constantFrom("nothing", "signal", "listener", "listener"),
  fails: fc.oneof({ weight: 3, arbitrary: fc.constant(false) }, fc.constant(true)),
});
/** `pick` selects one of the oldest calls or, if it is negative, one of the newest. */
const change = fc.record({
  do: fc.constantFrom("listen", "listen", "unlisten", "end"),
  pick: fc.integer({ min: -6, max: 5 }),
});
type ValueOf<A> = A extends fc.Arbitrary<infer T> ? T : never;

/** The server's calls, and the list of those that it should keep, the oldest first. */
class History {
  readonly calls: Call[] = [];
  readonly kept = new Set<number>();
  readonly #server: Context;
  readonly #heard: Set<number>;

  constructor(server: Context, heard: Set<number>) {
    this.#server = server;
    this.#heard = heard;
  }

  async call({ helper, use, fails }: Omit<ValueOf<typeof newCall>, "do">): Promise<void> {
    const [id, request] = [this.calls.length, new AbortController()];
    // Bound, since a closure would refer to all calls.
    const listener = this.#heard.add.bind(this.#heard, id);
    const isListening = use === "listener";
    const fn = (_n: number, ctx: Context) => {
      this.calls.push({ id, ctx, request, listener, isListening, hasEnded: fails });
      if (use !== "nothing") void ctx.signal;
      if (isListening) ctx.signal.addEventListener("abort", listener);
      if (fails) throw new Error("as planned");
    };
    await helpers[helper](fn, contextFromSignal(request.signal, this.#server)).then(ignore, ignore);
    if (isListening && !fails) this.#keep(id);
  }

  change({ do: action, pick }: ValueOf<typeof change>): void {
    const call = this.calls.at(pick) as Call;
    if (action === "listen") {
      call.ctx.signal.addEventListener("abort", call.listener);
      if (!call.isListening && !call.hasEnded) this.#keep(call.id);
    } else {
      if (action === "end") call.request.abort();
      else call.ctx.signal.removeEventListener("abort", call.listener);
      this.kept.delete(call.id);
    }
    call.hasEnded ||= action === "end";
    call.isListening = action === "listen";
  }

  #keep(id: number): void {
    this.kept.add(id);
    if (this.kept.size > MOST_KEPT) this.kept.delete(this.kept.values().next().value as number);
  }
}

const steps = fc.array(fc.oneof(newCall, change), { minLength: 30, maxLength: 60 });

it("a context keeps the latest calls that have a listener and have not ended", () =>
  fc.assert(
    fc.property(steps, async (script) => {
      const [server, stop] = withCancel(background());
      const heard = new Set<number>();
      const history = new History(server, heard);
      const listened = { helper: "retry", use: "listener", fails: false } as const;
      for (let n = 0; n < MOST_KEPT; n++) await history.call(listened);
      for (const step of script)
        if (step.do === "call") await history.call(step);
        else history.change(step);
      const contexts = history.calls.splice(0).map(({ ctx }) => new WeakRef(ctx));
      const alive = () => contexts.flatMap((ref, id) => (ref.deref() === undefined ? [] : [id]));
      await collectGarbage();
      for (let n = 0; n < 20 && alive().length > history.kept.size; n++) await collectGarbage();
      const survivors = alive();
      heard.clear();
      stop();
      const wrong = (ids: number[]) => ({
        extra: ids.filter((id) => !history.kept.has(id)),
        missing: [...history.kept].filter((id) => !ids.includes(id)),
      });
      expect(wrong(survivors)).toEqual({ extra: [], missing: [] });
      expect(wrong([...heard])).toEqual({ extra: [], missing: [] });
    }),
    { numRuns: 12, endOnFailure: true },
  ));
