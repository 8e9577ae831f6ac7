// Real failures that a cancellation keeps from the caller reach the observers, once. The cancellation itself does not.

import { beforeEach, describe, expect, it } from "vitest";
import { MapError, map, mapUnordered } from "../../../src/csp/pipeline/index.ts";
import {
  background,
  Canceled,
  type Context,
  Goexit,
  singleflight,
  sleep,
  withCancel,
} from "../../../src/index.ts";
import { observe } from "../../../src/observe/index.ts";
import { allBlocked, explore } from "../../../src/testing/index.ts";

const [early, late, ofSource] = [new Error("early"), new Error("late"), new Error("source")];

let told: unknown[] = [];
beforeEach(() => observe({ suppressed: (error) => told.push(error) }));

async function onSchedules(program: (ctx: Context, cancel: () => void) => Promise<void>) {
  await explore(10, async () => {
    told = [];
    await program(...withCancel(background()));
  });
}

/** Fails at once, fails when it is cancelled, only waits for that, or succeeds. */
async function work(kind: string, ctx: Context): Promise<string> {
  if (kind === "early") throw early;
  if (kind === "late")
    await ctx
      .done()
      .recv()
      .then(() => Promise.reject(late));
  if (kind === "waits") await sleep(1000, ctx);
  if (kind === "stubborn") await sleep(1000);
  return kind;
}

function* failingAfter(kinds: string[]) {
  yield* kinds;
  throw ofSource;
}

describe.each([map, mapUnordered])("%o", (stage) => {
  it.each(["cancelled", "stopped"])("that collects its errors, and is %s", (how) =>
    onSchedules(async (ctx, cancel) => {
      const kinds = failingAfter(["early", "late", "waits"]);
      const stream = stage(kinds, work, { limit: 4, stopOnError: false }, ctx);
      const outcome = stream.catch((error) => error);
      await allBlocked();
      if (how === "cancelled") cancel();
      else stream.stop();
      expect(await outcome).toEqual(how === "cancelled" ? Canceled : []);
      expect(told).toEqual([early, ofSource, late]);
    }),
  );

  it("whose first error cancels the other calls", () =>
    onSchedules(async () => {
      await using stream = stage(["late", "waits", "early"], work, { limit: 3 });
      await expect(stream).rejects.toBe(early);
      stream.stop();
      expect(told).toEqual([late]);
    }));

  it.each(["ok", "stubborn"])(
    "that is left before it has thrown, beside a call that is %s",
    (other) =>
      onSchedules(async () => {
        const failLater = async (kind: string, ctx: Context) => {
          if (kind === "early") await sleep(1);
          return work(kind, ctx);
        };
        for await (const _ of stage(["first", other, "early"], failLater, { limit: 3 })) {
          await sleep(2);
          break;
        }
        expect(told).toEqual([early]);
      }),
  );

  it("that is left when only its MapError remains", () =>
    onSchedules(async () => {
      for await (const _ of stage(["early", "ok"], work, { limit: 2, stopOnError: false })) {
        await allBlocked();
        break;
      }
      expect(told).toEqual([expect.objectContaining({ errors: [early] })]);
    }));

  it("hides nothing if it throws its MapError, or is only cancelled", () =>
    onSchedules(async (ctx, cancel) => {
      const options = { limit: 2, stopOnError: false };
      await expect(stage(["early"], work, options)).rejects.toBeInstanceOf(MapError);
      for (const stopOnError of [true, false]) {
        const stream = stage(["waits", "waits", "waits"], work, { limit: 2, stopOnError }, ctx);
        stream.tryRecv();
        await allBlocked();
        cancel();
        await stream[Symbol.asyncDispose]();
      }
      expect(told).toEqual([]);
    }));
});

describe("a call of singleflight", () => {
  const exits = (ctx: Context) => ctx.done().recv().then(Goexit);

  it.each([
    ["fails", (ctx: Context) => work("late", ctx), [late]],
    ["throws its cancellation", (ctx: Context) => work("waits", ctx), []],
    ["calls Goexit", exits, []],
  ])("that %s after its last caller has left", (_what, fn, expected) =>
    onSchedules(async (ctx, cancel) => {
      const call = new singleflight.Group().doContext("key", fn, ctx);
      cancel();
      await expect(call).rejects.toBe(Canceled);
      await allBlocked();
      expect(told).toEqual(expected);
    }),
  );

  it.each(["nobody", "do", "doChan"] as const)("that fails while %s waits for it", (other) =>
    onSchedules(async (ctx, cancel) => {
      const group = new singleflight.Group();
      const fn = () => sleep(1).then(() => Promise.reject(late));
      const calls = [group.do("key", fn, ctx), other === "nobody" ? null : group[other]("key", fn)];
      cancel();
      await Promise.allSettled([...calls, sleep(2)]);
      expect(told).toEqual(other === "nobody" ? [late] : []);
    }),
  );
});
