// The recipes for RxJS in docs/adapters.md, as they are printed.

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { transformSync } from "esbuild";
import * as fc from "fast-check";
import {
  concat,
  lastValueFrom,
  type Observable,
  of,
  range,
  Subject,
  take,
  throwError,
  toArray,
} from "rxjs";
import { afterAll, describe, expect, it } from "vitest";
import { broadcast, map } from "../../src/csp/pipeline/index.ts";
import {
  background,
  type Context,
  chan,
  go,
  type RecvChan,
  type SendChan,
  sleep,
  withCancel,
} from "../../src/index.ts";
import { allBlocked, simulate } from "../../src/testing/index.ts";
import { compiledRoot } from "../compiled.ts";
import { root } from "./programs.ts";
import { snippetsOf } from "./snippets.ts";

// Here the recipes find both packages without a link, which Wine cannot create.
const folder = mkdtempSync(join(compiledRoot, "docs-"));
afterAll(() => rmSync(folder, { recursive: true }));

/** Imports the function `name`, without the rest of its program. */
async function recipe<F>(name: string): Promise<F> {
  const snippets = snippetsOf(readFileSync(join(root, "docs/adapters.md"), "utf8"));
  const source = snippets.find((each) => each.source.includes(`function ${name}`))?.source ?? "";
  const file = join(folder, `${name}.js`);
  const module = `${source.split(/^}$/m)[0]}}\nexport default ${name};`;
  writeFileSync(file, transformSync(module, { loader: "ts" }).code);
  return (await import(pathToFileURL(file).href)).default;
}

const toObservable =
  await recipe<
    <T>(open: (ctx: Context) => RecvChan<T>, onUndelivered?: (value: T) => void) => Observable<T>
  >("toObservable");
const sendAll =
  await recipe<<T>(source: Observable<T>, out: SendChan<T>, ctx: Context) => Promise<void>>(
    "sendAll",
  );

async function withoutLeaks(program: () => Promise<void>): Promise<void> {
  await simulate(1, program, { leaks: "fail" });
}

const all = <T>(source: Observable<T>) => lastValueFrom(source.pipe(toArray()));

async function drain<T>(ch: RecvChan<T>): Promise<T[]> {
  const values: T[] = [];
  for await (const value of ch) values.push(value);
  return values;
}

describe("toObservable", () => {
  it("emits each value of a feed as it comes, and a subscriber that has left holds nobody back", () =>
    withoutLeaks(async () => {
      const scores = chan<number>();
      using feed = broadcast(scores, { keepOpen: true });
      const scores$ = toObservable(() => feed.subscribe());
      scores$.subscribe().unsubscribe();
      const received = Promise.all([all(scores$.pipe(take(1))), all(scores$.pipe(take(4)))]);
      for (const score of [1, 2, 3, 4]) await scores.send(score);
      expect(await received).toEqual([[1], [1, 2, 3, 4]]);
    }));

  it("cancels the calls of a stream, and the senders of a channel, when the subscriber leaves", () =>
    withoutLeaks(async () => {
      const cancelled: string[] = [];
      const work = (name: string, ctx: Context) =>
        sleep(1000, ctx).catch(() => void cancelled.push(name));
      const subscription = toObservable(() => map(["call"], work, { limit: 1 })).subscribe();
      const open = (ctx: Context) => {
        go(work, "sender", ctx);
        return chan();
      };
      subscription.add(toObservable(open).subscribe());
      await allBlocked();
      subscription.unsubscribe();
      await allBlocked();
      expect(cancelled.sort()).toEqual(["call", "sender"]);
    }));

  it("ends as its source does", async () => {
    const error = new Error("broken");
    expect(await all(toObservable(() => map([1, 2], (n) => -n, { limit: 1 })))).toEqual([-1, -2]);
    await expect(
      all(toObservable(() => map([1], () => Promise.reject(error), { limit: 1 }))),
    ).rejects.toBe(error);
  });

  it("loses no value of a channel, whenever the subscriber leaves", async () => {
    let undelivered = 0;
    const law = fc.property(fc.nat(4), fc.nat(30), async (capacity, microtasks) => {
      const ch = chan<number>(capacity);
      go(async () => {
        for (const value of [1, 2, 3, 4, 5]) await ch.send(value);
        ch.close();
      });
      const emitted: number[] = [];
      const late: number[] = [];
      const source = toObservable(
        () => ch,
        (value) => late.push(value),
      );
      const subscription = source.subscribe((value) => emitted.push(value));
      for (let n = 0; n < microtasks; n++) await Promise.resolve();
      subscription.unsubscribe();
      const left = await drain(ch);
      await expect
        .poll(() => [...emitted, ...late, ...left], { interval: 1 })
        .toEqual([1, 2, 3, 4, 5]);
      expect(late.length).toBeLessThanOrEqual(1);
      undelivered += late.length;
    });
    await fc.assert(law);
    expect(undelivered).toBeGreaterThan(0);
  });

  it("leaves all other values in the channel if an operator unsubscribes", async () => {
    const ch = chan<number>(3);
    for (const value of [1, 2, 3]) ch.trySend(value);
    ch.close();
    expect(await all(toObservable(() => ch).pipe(take(1)))).toEqual([1]);
    expect(await drain(ch)).toEqual([2, 3]);
  });
});

describe("sendAll", () => {
  it.for([
    ["completes", of(1, 2), undefined],
    [
      "fails",
      concat(
        of(1, 2),
        throwError(() => new Error("broken")),
      ),
      "broken",
    ],
    ["overflows the buffer", range(1, Infinity), "the channel is full"],
  ] as const)(
    "keeps the values and closes the channel if the source %s",
    async ([, source, message]) => {
      const ch = chan<number>(2);
      const outcome = await sendAll(source, ch, background()).catch(
        (error: Error) => error.message,
      );
      expect([outcome, await drain(ch)]).toEqual([message, [1, 2]]);
    },
  );

  it("unsubscribes when the context ends, and does not subscribe after that", async () => {
    const [ctx, cancel] = withCancel(background());
    const [source, ch] = [new Subject<number>(), chan<number>(2)];
    const sending = sendAll(source, ch, ctx);
    source.next(1);
    cancel();
    expect(source.observed).toBe(false);
    await sending;
    expect(await drain(ch)).toEqual([1]);

    const late = sendAll(source, chan(), ctx);
    expect(source.observed).toBe(false);
    await late;
  });
});
