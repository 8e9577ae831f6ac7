// Conversion of events and async iterables to channels.

import { EventEmitter, getEventListeners } from "node:events";
import { Readable } from "node:stream";
import * as fc from "fast-check";
import { describe, expect, it, vi } from "vitest";
import {
  fromAsyncIterable,
  fromEmitter,
  fromEventTarget,
  type Overflow,
  OverflowError,
  OverflowPolicyError,
} from "../../../src/csp/interop/events.ts";
import {
  background,
  CapacityError,
  chan,
  go,
  NumGoroutine,
  type RecvChan,
  withCancel,
} from "../../../src/index.ts";
import { drain, errorOf, settle } from "./outcomes.ts";

const oops = new Error("oops");

describe("fromAsyncIterable", () => {
  it("delivers every value in order, and reads at most one ahead of its buffer", () =>
    fc.assert(
      fc.property(
        fc.array(fc.anything(), { maxLength: 20 }),
        fc.nat({ max: 5 }),
        fc.array(fc.boolean(), { maxLength: 20 }),
        async (values, capacity, pace) => {
          let yielded = 0;
          const { channel, done } = fromAsyncIterable(
            (async function* () {
              for (const value of values) {
                yielded++;
                yield value;
              }
            })(),
            { capacity },
          );
          const received: unknown[] = [];
          for (let i = 0; ; i++) {
            if (pace[i]) await settle();
            expect(yielded - received.length).toBeLessThanOrEqual(capacity + 1);
            const next = await channel.recvOk();
            if (!next.ok) break;
            received.push(next.value);
          }
          await done;
          expect(received).toEqual(values);
        },
      ),
      { numRuns: 50 },
    ));

  it("closes the channel and rejects done when the iterable throws", async () => {
    const { channel, done } = fromAsyncIterable(
      (async function* () {
        yield 1;
        throw oops;
      })(),
    );
    const end = errorOf(done);
    expect(await drain(channel)).toEqual([1]);
    expect(await end).toBe(oops);
  });

  it("returns from the iterable when it is stopped", async () => {
    const steps: string[] = [];
    const source = fromAsyncIterable(
      (async function* () {
        try {
          for (let n = 0; ; n++) yield n;
        } finally {
          await settle();
          steps.push("cleaned up");
        }
      })(),
    );
    expect(await source.channel.recv()).toBe(0);
    source.stop();
    expect((await source.channel.recvOk()).ok).toBe(false);
    await source.done;
    expect(steps).toEqual(["cleaned up"]);
  });

  it("rejects done with an error that the iterable throws after stop", async () => {
    const begun = chan<void>();
    const source = fromAsyncIterable(
      (async function* () {
        await begun.send();
        await settle();
        yield await Promise.reject(oops);
      })(),
    );
    await begun.recv();
    const end = errorOf(source.done);
    source.stop();
    expect(await end).toBe(oops);
  });

  it("stops when it is cancelled, and leaves no goroutine behind", async () => {
    const [ctx, cancel] = withCancel(background());
    const endless = { [Symbol.asyncIterator]: () => ({ next: async () => ({ value: 1 }) }) };
    const { channel, done } = fromAsyncIterable(endless, { cancel: ctx });
    expect(await channel.recv()).toBe(1);
    cancel();
    await done;
    while (NumGoroutine() > 0) await settle();
    expect((await channel.recvOk()).ok).toBe(false);
  });
});

describe("a channel", () => {
  it("is an async iterable that Readable.from accepts", async () => {
    const ch = chan<number>();
    go(async () => {
      for (const n of [1, 2, 3]) await ch.send(n);
      ch.close();
    });
    expect(await Readable.from(ch).toArray()).toEqual([1, 2, 3]);
  });
});

describe("fromEmitter", () => {
  const options = { capacity: 10, overflow: "fail" } as const;

  it("delivers the arguments of each event in order until it is stopped", async () => {
    const emitter = new EventEmitter();
    const source = fromEmitter<[number, string]>(emitter, "line", options);
    emitter.emit("line", 1, "one");
    emitter.emit("other", 0);
    emitter.emit("line", 2, "two");
    source.stop();
    emitter.emit("line", 3, "three");
    expect(await drain(source.channel)).toEqual([
      [1, "one"],
      [2, "two"],
    ]);
    await source.done;
    expect(emitter.eventNames()).toEqual([]);
  });

  it.each(["end", "error"])("removes only the listeners that it added, until %s", (until) => {
    const emitter = new EventEmitter();
    const [on, off] = [vi.spyOn(emitter, "on"), vi.spyOn(emitter, "off")];
    fromEmitter(emitter, "line", { ...options, until }).stop();
    expect(new Set(off.mock.calls)).toEqual(new Set(on.mock.calls));
  });

  it("delivers an event to a waiting receiver without a buffer", async () => {
    const emitter = new EventEmitter();
    using source = fromEmitter(emitter, "line", { capacity: 0, overflow: "dropNewest" });
    emitter.emit("line", "nobody waits");
    const received = source.channel.recv();
    emitter.emit("line", "somebody waits");
    expect(await received).toEqual(["somebody waits"]);
  });

  it.each<[Overflow, number, unknown[]]>([
    ["dropNewest", 3, [[0], [1], [2]]],
    ["dropOldest", 3, [[2], [3], [4]]],
    ["dropOldest", 0, []],
    ["fail", 5, [[0], [1], [2], [3], [4]]],
  ])(
    "with overflow %s and capacity %i keeps %j of five events",
    async (overflow, capacity, kept) => {
      const emitter = new EventEmitter();
      const source = fromEmitter(emitter, "line", { capacity, overflow });
      for (let n = 0; n < 5; n++) emitter.emit("line", n);
      source.stop();
      expect(await drain(source.channel)).toEqual(kept);
      await source.done;
    },
  );

  it("rejects done after an event for which the buffer has no room, with overflow fail", async () => {
    const emitter = new EventEmitter();
    const { channel, done } = fromEmitter(emitter, "line", { capacity: 2, overflow: "fail" });
    const end = errorOf(done);
    for (let n = 0; n < 4; n++) emitter.emit("line", n);
    expect(await drain(channel)).toEqual([[0], [1]]);
    expect(await end).toEqual(new OverflowError("line", 2));
    expect(emitter.eventNames()).toEqual([]);
  });

  it("rejects done with the error of an error event", async () => {
    const emitter = new EventEmitter();
    const { channel, done } = fromEmitter(emitter, "line", options);
    const end = errorOf(done);
    emitter.emit("line", 1);
    emitter.emit("error", oops);
    expect(await drain(channel)).toEqual([[1]]);
    expect(await end).toBe(oops);
    expect(emitter.eventNames()).toEqual([]);
  });

  it("delivers error events if they are requested", async () => {
    const emitter = new EventEmitter();
    const source = fromEmitter(emitter, "error", options);
    emitter.emit("error", oops);
    expect(await source.channel.recv()).toEqual([oops]);
    source.stop();
  });

  it("ends with the event named by until", async () => {
    const emitter = new EventEmitter();
    const { channel, done } = fromEmitter(emitter, "line", { ...options, until: "close" });
    emitter.emit("line", 1);
    emitter.emit("close");
    expect(await drain(channel)).toEqual([[1]]);
    await done;
    expect(emitter.eventNames()).toEqual([]);
  });

  it("stops when it is cancelled, and does not listen if it is already cancelled", async () => {
    const emitter = new EventEmitter();
    const [ctx, cancel] = withCancel(background());
    const { channel, done } = fromEmitter(emitter, "line", { ...options, cancel: ctx });
    cancel();
    await done;
    expect((await channel.recvOk()).ok).toBe(false);
    const late = fromEmitter(emitter, "line", { ...options, cancel: ctx });
    await late.done;
    expect(emitter.eventNames()).toEqual([]);
  });

  it("removes its listeners if an event during registration ends it", async () => {
    class Eager extends EventEmitter {
      override on(name: string | symbol, listener: (...args: unknown[]) => void): this {
        super.on(name, listener);
        if (name !== "line") this.emit("line", 1);
        return this;
      }
    }
    const emitter = new Eager();
    const { done } = fromEmitter(emitter, "line", { capacity: 0, overflow: "fail" });
    expect(await errorOf(done)).toBeInstanceOf(OverflowError);
    expect(emitter.eventNames()).toEqual([]);
  });

  it("ignores an event during which another listener stops it", async () => {
    const emitter = new EventEmitter();
    emitter.on("line", () => source.stop());
    const source = fromEmitter(emitter, "line", options);
    emitter.emit("line", 1);
    expect(await drain(source.channel)).toEqual([]);
    await source.done;
  });

  it("rejects an invalid capacity or overflow policy, and does not listen", () => {
    const emitter = new EventEmitter();
    expect(() => fromEmitter(emitter, "line", { ...options, capacity: -1 })).toThrow(CapacityError);
    for (const overflow of ["block", undefined, "toString"]) {
      const bad = { ...options, overflow: overflow as Overflow };
      expect(() => fromEmitter(emitter, "line", bad)).toThrow(OverflowPolicyError);
    }
    expect(emitter.eventNames()).toEqual([]);
  });

  it("names the event and the capacity in an OverflowError", () => {
    expect(new OverflowError("line", 2).message).toBe(
      'an event "line" came while its channel was full (capacity 2)',
    );
  });
});

describe("fromEventTarget", () => {
  const options = { capacity: 10, overflow: "dropOldest" } as const;

  it("delivers events in order until the one named by until", async () => {
    const target = new EventTarget();
    const { channel, done } = fromEventTarget(target, "ping", { ...options, until: "close" });
    const events = [new Event("ping"), new Event("ping")];
    for (const event of events) target.dispatchEvent(event);
    target.dispatchEvent(new Event("close"));
    target.dispatchEvent(new Event("ping"));
    expect(await drain(channel)).toEqual(events);
    await done;
  });

  it("removes its listeners when it is stopped", async () => {
    const target = new EventTarget();
    const sources = [];
    {
      using source = fromEventTarget(target, "ping", { ...options, until: "close" });
      sources.push(source);
      target.dispatchEvent(new Event("ping"));
    }
    target.dispatchEvent(new Event("ping"));
    expect(await drain(sources[0]?.channel as RecvChan<Event>)).toHaveLength(1);
    const left = ["ping", "close"].map((type) => getEventListeners(target, type).length);
    expect(left).toEqual([0, 0]);
  });
});
