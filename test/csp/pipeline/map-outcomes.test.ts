// The contexts, results and errors of the calls of `map`, after success and after failure.
// @module-tag slow-platform

import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import * as fc from "fast-check";
import { describe, expect, it, onTestFinished } from "vitest";
import { sharedChan } from "../../../src/csp/parallel/index.ts";
import { MapError, map, mapUnordered } from "../../../src/csp/pipeline/index.ts";
import { background, type Context, Goexit, sleep, withCancel } from "../../../src/index.ts";
import { explore, simulate } from "../../../src/testing/index.ts";
import { collectGarbage } from "../../runtime/garbage.ts";

const failure = new Error("first");
const signalOfCall = (_: number, ctx: Context): AbortSignal => ctx.signal;

describe.each([map, mapUnordered])("%o", (start) => {
  it("leaves it to the caller's context to cancel calls that have succeeded", async () => {
    const [ctx, cancel] = withCancel(background());
    const signals = await start([1, 2], signalOfCall, { limit: 1 }, ctx);
    await collectGarbage();
    expect(signals.map(({ aborted }) => aborted)).toEqual([false, false]);
    cancel();
    expect(signals.map(({ aborted }) => aborted)).toEqual([true, true]);
  });

  it("leaves nothing on a context that lives on", async () => {
    const [parent, cancel] = withCancel(background());
    using _ = cancel;
    const use = (_n: number, ctx: Context) => {
      sharedChan().trySend(ctx);
      return new WeakRef(ctx.signal);
    };
    const signals = await start([1, 2, 3], use, { limit: 2 }, parent).then();
    for (let n = 0; n < 3; n++) await collectGarbage();
    expect(signals.filter((signal) => signal.deref() !== undefined)).toEqual([]);
  });

  it("cancels only the results that were not received when its loop is left", async () => {
    await explore(20, async () => {
      const signals: AbortSignal[] = [];
      for await (const _ of start([1, 2], (_n, ctx) => signals.push(ctx.signal), { limit: 1 })) {
        await sleep(1);
        break;
      }
      expect(signals.map(({ aborted }) => aborted)).toEqual([false, true]);
    });
  });

  it("leaves a response of fetch itself readable after its loop is left", async () => {
    // Not a data: URL. In Node, aborting the fetch of one throws an uncaught error.
    const server = createServer((_, response) => response.end("page"));
    await once(server.listen(0, "127.0.0.1"), "listening");
    onTestFinished(() => server.close().closeAllConnections());
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
    const responses: Response[] = [];
    for await (const response of start<string, Response>(Array(20).fill(url), fetch, {
      limit: 2,
    })) {
      if (responses.push(response) === 2) break;
    }
    for (const response of responses) expect(await response.text()).toBe("page");
  });

  it("delivers finished results, uncancelled, before the first error", async () => {
    await explore(20, async () => {
      const call = (ms: number, ctx: Context) =>
        sleep(ms, ctx).then(() => (ms === 3 ? Promise.reject(failure) : ctx.signal));
      const results = start([1, 2, 3, 4], call, { limit: 4 });
      const first = await results.recv();
      await sleep(10);
      expect([first?.aborted, (await results.recv())?.aborted]).toEqual([false, false]);
      await expect(results.recv()).rejects.toBe(failure);
    });
  });

  it("keeps the first error if it is cancelled while other calls end", () =>
    simulate(1, async () => {
      const [ctx, cancel] = withCancel(background());
      const call = (ms: number) =>
        sleep(ms).then(() => (ms === 1 ? Promise.reject(failure) : cancel()));
      await expect(start([1, 2], call, { limit: 2 }, ctx)).rejects.toBe(failure);
    }));

  it("accounts for every value with stopOnError: false, even if the source fails", async () => {
    const complete = fc.property(
      fc.array(fc.nat(9)),
      fc.boolean(),
      fc.nat(),
      (values, loops, seed) =>
        simulate(
          seed,
          async () => {
            function* source() {
              yield* values;
              throw failure;
            }
            const call = (n: number, ctx: Context) =>
              sleep(n, ctx).then(() => (n % 2 ? Promise.reject(n) : n));
            const stream = start(source(), call, { limit: 3, stopOnError: false });
            const got: number[] = [];
            const loop = async () => {
              for await (const n of stream) got.push(n);
            };
            const error: MapError = await (loops ? loop() : stream).catch((thrown) => thrown);
            expect(error).toBeInstanceOf(MapError);
            expect(error.errors).toEqual([...error.values, failure]);
            expect([...got, ...error.results, ...error.values].map(String).sort()).toEqual(
              values.map(String).sort(),
            );
          },
          { leaks: "fail" },
        ),
    );
    await fc.assert(complete, { numRuns: 40 });
  });

  it("fails with the reason of its option signal, beside a context", async () => {
    const controller = new AbortController();
    const call = (_n: number, ctx: Context) => {
      controller.abort("enough");
      return sleep(1e6, ctx);
    };
    await expect(
      start([1], call, { limit: 1, signal: controller.signal }, background()),
    ).rejects.toBe("enough");
  });

  it("returns an iterator as a result, and skips a call that ends by Goexit", async () => {
    const results = await start(
      [1, 2],
      (n): Iterable<number> => (n === 1 ? Goexit() : [n].values()),
      { limit: 1 },
    );
    expect(results.map((each) => [...each])).toEqual([[2]]);
  });
});
