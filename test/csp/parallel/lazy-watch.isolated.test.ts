// A received context starts its watch at the first use that depends on its end. A second agent stands for the receiver.

import { expect, it, vi } from "vitest";
import "../../../src/csp/parallel/index.ts";
import { map } from "../../../src/csp/pipeline/index.ts";
import {
  background,
  type Context,
  cause,
  chan,
  contextAfterFunc,
  withCancel,
} from "../../../src/index.ts";
import { Agent, currentAgent } from "../../../src/workers/index.ts";

import { COUNT } from "../../../src/workers/sync/counter.ts";

const here = currentAgent();
const there = new Agent(here.heap.words.buffer as SharedArrayBuffer);

const waits: Record<string, (ctx: Context) => Promise<unknown>> = {
  "its done channel": (ctx) => ctx.done().recv(),
  "a wait under it": (ctx) => chan().recv(ctx).catch(String),
  "a child": (ctx) => withCancel(ctx)[0].done().recv(),
  "a call of map": async (ctx) =>
    map([0], (_, own) => own.done().recv(), { limit: 1 }, ctx).catch(String),
  contextAfterFunc: (ctx) => new Promise<void>((resolve) => contextAfterFunc(ctx, resolve)),
  "its signal": ({ signal }) =>
    new Promise((resolve) =>
      signal.aborted ? resolve(0) : signal.addEventListener("abort", resolve),
    ),
};

it.each(Object.entries(waits))(
  "%s ends, whichever check the cancellation follows",
  async (_, wait) => {
    for (let checks = 0, isLate = false; !isLate; checks++) {
      const [original, cancel] = withCancel(background());
      const received = there.handles.arrive(here.handles.depart(original)) as Context;
      let left = checks;
      const load = Atomics.load.bind(Atomics) as (words: Int32Array, at: number) => number;
      const count = here.handles.depart(original) + COUNT;
      const spy = vi.spyOn(Atomics, "load").mockImplementation(((words: Int32Array, at: number) => {
        const word = load(words, at);
        if (at === count && left-- === 0) cancel();
        return word;
      }) as never);
      const waiting = wait(received);
      spy.mockRestore();
      isLate = left >= 0;
      cancel();
      await waiting;
      expect(cause(received)).toBe(original.err());
    }
  },
);
