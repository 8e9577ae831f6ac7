// No stage waits for a generator in the middle of a read, but a cleanup that then fails is printed. It fails neither the
// process nor a simulation.

import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { inspect } from "node:util";
import { describe, expect, it, onTestFinished } from "vitest";
import {
  batch,
  broadcast,
  debounce,
  idleTimeout,
  map,
  mapUnordered,
  merge,
  type Source,
  throttle,
} from "../../../src/csp/pipeline/index.ts";
import {
  background,
  Canceled,
  type Context,
  errgroup,
  errorIs,
  go,
  now,
  sleep,
  withCancel,
} from "../../../src/index.ts";
import { simulate } from "../../../src/testing/index.ts";
import { runModule } from "../../conformance/process.ts";
import { printedDuring } from "./printed.ts";

type Stage = (source: Source<number>, ctx: Context) => AsyncIterable<unknown>;
const same = (n: number) => n;

const stages: Record<string, Stage> = {
  map: (source, ctx) => map(source, same, { limit: 2 }, ctx),
  mapUnordered: (source, ctx) => mapUnordered(source, same, { limit: 2 }, ctx),
  batch: (source, ctx) => batch(source, 1, Infinity, ctx),
  merge: (source, ctx) => merge([source], ctx),
  throttle: (source, ctx) => throttle(source, 1, ctx),
  debounce: (source, ctx) => debounce(source, 1, ctx),
  broadcast: (source, ctx) => broadcast(source, {}, ctx).subscribe(),
  "a reader of broadcast": (source, ctx) => broadcast(source).subscribe(ctx),
  "a function of broadcast": (source, ctx) => broadcast(() => source).subscribe(ctx),
  "a chain": (source, ctx) => batch(map(idleTimeout(source, 5000), same, { limit: 2 }), 1, 1, ctx),
};

interface Plan {
  readonly leave: "break" | "cancel" | "break, then cancel";
  /** The end of the second read. */
  readonly read: "returns" | "is cancelled" | "fails" | "never ends";
  readonly cleanupFails: boolean;
}

/** Returns what the simulation prints. */
function outcomeOf(stage: Stage, { leave, read, cleanupFails }: Plan): Promise<string> {
  const program = async () => {
    const [[ctx, cancel], began] = [withCancel(background()), now()];
    async function* rows() {
      using _ = { [Symbol.dispose]: () => cleanupFails && JSON.parse("commit") };
      yield 1;
      if (read === "never ends") await new Promise(() => {});
      await sleep(100, read === "is cancelled" ? ctx : undefined);
      if (read === "fails") throw new Error("the read has failed");
      yield 2;
    }
    try {
      for await (const _ of stage(rows(), ctx)) {
        await sleep(20);
        if (leave !== "cancel") break;
        cancel();
      }
    } catch (error) {
      // A source that the cancellation ends at once may be in time to fail the loop.
      if (!errorIs(error, ctx.err())) process.stderr.write(inspect(error));
    }
    expect(now() - began, "the loop does not wait for the read").toBeLessThan(50);
    if (leave === "break, then cancel") cancel();
    await sleep(200);
  };
  return printedDuring(() => simulate(1, program));
}

describe.each(Object.entries(stages))("%s", (name, stage) => {
  it.each<Omit<Plan, "cleanupFails">>([
    { leave: "break", read: "returns" },
    { leave: "cancel", read: "returns" },
    { leave: "cancel", read: "is cancelled" },
    { leave: "break, then cancel", read: "is cancelled" },
  ])("prints a failed cleanup, and nothing else: $leave, and the read $read", async (plan) => {
    expect(await outcomeOf(stage, { ...plan, cleanupFails: true })).toMatch(/commit/);
    expect(await outcomeOf(stage, { ...plan, cleanupFails: false })).toBe("");
  });

  it("prints a failed read only if the source was cancelled", async () => {
    const plan = { read: "fails", cleanupFails: false } as const;
    const failed = /the read has failed/;
    expect(await outcomeOf(stage, { ...plan, leave: "cancel" })).toMatch(failed);
    expect(await outcomeOf(stage, { ...plan, leave: "break" })).toMatch(
      name.includes("function") ? failed : /^$/,
    );
  });

  it("prints a failed cleanup after a later stage has failed", async () => {
    async function* rows() {
      using _ = { [Symbol.dispose]: () => JSON.parse("commit") };
      yield 1;
      yield sleep(100).then(() => 2);
    }
    const fail = () => sleep(20).then(() => Promise.reject(new Error("disk full")));
    const printed = await printedDuring(() =>
      simulate(1, async () => {
        const saved = map(stage(rows(), background()), fail, { limit: 1 });
        await expect(saved).rejects.toThrow("disk full");
        await sleep(200);
      }),
    );
    expect(printed).toMatch(/after the stream had ended.*commit/s);
  });

  it.each(["a later stage", "another goroutine"])(
    "only publishes a failed read after %s of its errgroup has failed",
    async (culprit) => {
      async function* rows() {
        yield 1;
        yield sleep(100).then(() => Promise.reject(new Error("connection closed")));
      }
      const fail = () => sleep(20).then(() => Promise.reject(new Error("disk full")));
      const published: unknown[] = [];
      const onSuppressed = (message: unknown) => published.push(message);
      subscribe("goroutine-kit:suppressed", onSuppressed);
      onTestFinished(() => void unsubscribe("goroutine-kit:suppressed", onSuppressed));
      const printed = await printedDuring(() =>
        simulate(1, async () => {
          const [group, ctx] = errgroup.withContext(background());
          const isOutside = culprit === "another goroutine";
          const save = isOutside ? async () => {} : fail;
          if (isOutside) await group.go(fail);
          await group.go(async () => {
            await map(stage(rows(), ctx), save, { limit: 1 }, ctx);
          });
          await expect(group.wait()).rejects.toThrow("disk full");
          await sleep(200);
        }),
      );
      expect([printed, inspect(published)]).toEqual([
        "",
        expect.stringContaining("connection closed"),
      ]);
    },
  );

  it("does not wait for a read that never ends", async () => {
    const plan = { leave: "break", read: "never ends", cleanupFails: true } as const;
    expect(await outcomeOf(stage, plan)).toBe("");
  });
});

it("outside a simulation, it is printed at once and leaves the exit status alone", async () => {
  const { status, stdout, stderr } = await runModule(`
    import { sleep } from "goroutine-kit";
    import { map } from "goroutine-kit/pipeline";
    const read = Promise.withResolvers();
    async function* rows() { try { yield 1; yield await read.promise; } finally { throw new Error("commit failed"); } }
    for await (const _ of map(rows(), (n) => n, { limit: 2 })) { await sleep(1); break; }
    read.resolve();
    await sleep(1);
    console.error("later");
    console.log("went on");`);
  expect([status, stdout]).toEqual([0, "went on\n"]);
  expect(stderr).toMatch(/after the stream had ended:\nError: commit failed.*later\n$/s);
});

it("a cancellation ends the reads of all inputs, after any number of earlier reads", async () => {
  async function* stallingAfter(count: number) {
    for (let n = 0; n < count; n++) yield sleep(1).then(() => n);
    await new Promise(() => {});
  }
  for (const counts of [
    [0, 3],
    [3, 0],
    [1, 2, 3],
  ])
    await simulate(1, async () => {
      const [ctx, cancel] = withCancel(background());
      const merged = merge(counts.map(stallingAfter), ctx);
      go(() => sleep(100).then(cancel));
      await expect(merged).rejects.toBe(Canceled);
    });
});
