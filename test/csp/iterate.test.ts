// Loops over a channel: `for await`, `until`, which also ends with a context or signal, and the iterator.

import { once } from "node:events";
import { Readable } from "node:stream";
import { describe, expect, it } from "vitest";
import {
  background,
  Canceled,
  type Chan,
  chan,
  Gosched,
  go,
  NotACancelError,
  withCancel,
} from "../../src/index.ts";
import { leakCheck, simulate } from "../../src/testing/index.ts";
import { variants } from "./contract.ts";

describe.each(variants)("%s", (_kind, make) => {
  function filled(...values: number[]): Chan<number> {
    const ch = make<number>(values.length);
    for (const value of values) ch.trySend(value);
    return ch;
  }

  it("break leaves the remaining values in the channel", async () => {
    const ch = filled(1, 2, 3);
    for await (const n of ch) if (n === 1) break;
    expect(ch.len).toBe(2);
    expect(await ch.recv()).toBe(2);
  });

  it("an iterator is itself iterable, and is done after break", async () => {
    const ch = filled(1, 2, 3);
    const iterator = ch[Symbol.asyncIterator]();
    expect(iterator[Symbol.asyncIterator]()).toBe(iterator);
    for await (const n of iterator) if (n === 1) break;
    expect(await iterator.next()).toEqual({ value: undefined, done: true });
    expect(await iterator.return()).toEqual({ value: undefined, done: true });
    expect(ch.len).toBe(2);
  });

  it("until ends the loop without an error when the context is cancelled, and receives nothing more", async () => {
    await using _ = leakCheck();
    const [ctx, cancel] = withCancel(background());
    const ch = make<number>();
    const seen: number[] = [];
    const over = make<unknown>();
    go(async () => {
      for await (const n of ch.until(ctx)) seen.push(n);
      await over.send(ctx.err());
    });
    await ch.send(1);
    await ch.send(2);
    await Gosched();
    cancel();
    expect(await over.recv()).toBe(Canceled);
    expect(seen).toEqual([1, 2]);
    expect(ch.trySend(3)).toBe(false);
  });

  it("until receives no further value once the signal is aborted, even from a full buffer", async () => {
    const controller = new AbortController();
    const ch = filled(1, 2, 3);
    const seen: number[] = [];
    for await (const n of ch.until(controller.signal)) {
      seen.push(n);
      if (n === 2) controller.abort();
    }
    expect(seen).toEqual([1, 2]);
    expect(ch.len).toBe(1);
  });

  it("until ends when the channel is closed and drained", async () => {
    const ch = filled(1, 2, 3);
    ch.close();
    for await (const n of ch.until(background())) if (n === 1) break;
    const rest: number[] = [];
    for await (const n of ch.until(background())) rest.push(n);
    expect(rest).toEqual([2, 3]);
  });

  it("until throws at once if its argument cannot cancel", () => {
    expect(() => make().until({} as never)).toThrow(NotACancelError);
  });

  const loops: readonly (readonly [string, (ch: Chan<number>) => AsyncIterable<number>])[] = [
    ["a channel", (ch) => ch],
    ["until", (ch) => ch.until(background())],
  ];

  describe.each(loops)("a stream that reads %s", (_name, iterate) => {
    it("takes no value after it was destroyed", async () => {
      const ch = make<number>();
      const stream = Readable.from(iterate(ch));
      const first = once(stream, "data");
      await ch.send(1);
      expect(await first).toEqual([1]);
      await Gosched(); // it has requested the next value
      stream.destroy();
      await once(stream, "close");
      expect(ch.trySend(2)).toBe(false);
    });
  });

  it.each(loops)("return ends all pending calls of next of %s", async (_name, iterate) => {
    const ch = make<number>();
    const iterator = iterate(ch)[Symbol.asyncIterator]();
    const other = ch.recv();
    const pending = [iterator.next(), iterator.next()];
    await iterator.return?.();
    const end = { value: undefined, done: true };
    expect(await Promise.all([...pending, iterator.next()])).toEqual([end, end, end]);
    expect([ch.trySend(1), ch.trySend(2)]).toEqual([true, false]);
    expect(await other).toBe(1);
  });
});

it("until loses no value, whenever the cancellation comes", async () => {
  for (let seed = 0; seed < 200; seed++) {
    const total = await simulate(seed, async () => {
      const [ctx, cancel] = withCancel(background());
      const ch = chan<number>(2);
      const seen: number[] = [];
      let sent = 0;
      go(async () => {
        for (let n = 0; n < 5; n++) {
          await ch.send(n);
          sent++;
        }
        ch.close();
      });
      go(() => cancel());
      for await (const n of ch.until(ctx)) seen.push(n);
      for await (const n of ch) seen.push(n);
      return [sent, ...seen];
    });
    expect(total).toEqual([5, 0, 1, 2, 3, 4]);
  }
});
