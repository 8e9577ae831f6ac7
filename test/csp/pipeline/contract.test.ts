// The rules that all stages and adapters keep, with every kind of source. Vitest fails on an unhandled rejection.

import { AsyncLocalStorage } from "node:async_hooks";
import { Readable } from "node:stream";
import { setImmediate as turn } from "node:timers/promises";
import { describe, expect, it } from "vitest";
import { fromAsyncIterable } from "../../../src/csp/interop/events.ts";
import {
  type Source as Fed,
  fromReadableStream,
  toReadableStream,
} from "../../../src/csp/interop/streams.ts";
import { sharedChan } from "../../../src/csp/parallel/index.ts";
import {
  batch,
  broadcast,
  debounce,
  idleTimeout,
  map,
  mapParallel,
  mapUnordered,
  merge,
  type Source,
  type Stream,
  throttle,
} from "../../../src/csp/pipeline/index.ts";
import { type Chan, chan } from "../../../src/index.ts";
import { leakCheck } from "../../../src/testing/index.ts";
import { identity } from "../parallel/map-parallel-functions.ts";

const failure = new Error("first");

/** A source of the value 7, which then ends, fails or stays quiet. */
type Make = (then: "ends" | "fails" | "waits") => { source: Source<number>; isReleased(): boolean };

const webStream: Make = (then) => {
  let isCancelled = false;
  const source = new ReadableStream<number>({
    start: (controller) => controller.enqueue(7),
    pull(controller) {
      if (then === "fails") throw failure;
      if (then === "ends") controller.close();
    },
    cancel() {
      isCancelled = true;
    },
  });
  return { source, isReleased: () => isCancelled && !source.locked };
};

const releasable: Record<string, Make> = {
  "a Web stream": webStream,
  "a Node stream": (then) => {
    // A value pushed in advance would make Node call `read` on the next tick, and fail before the stream has a reader.
    let reads = 0;
    const read = () => {
      if (reads++ === 0) source.push(7);
      else if (then === "fails") source.destroy(failure);
      else if (then === "ends") source.push(null);
    };
    const source: Readable = new Readable({ objectMode: true, read });
    return { source, isReleased: () => source.destroyed };
  },
  "another stage": (then) => {
    const { source, isReleased } = webStream(then);
    return { source: merge([source]), isReleased };
  },
  "a generator": (then) => {
    function* values() {
      yield 7;
      if (then === "fails") throw failure;
      while (then === "waits") yield new Promise<number>(() => {});
    }
    const source = values();
    return { source, isReleased: () => source.next().done === true };
  },
};

const stages: Record<string, (source: Source<number>, signal?: AbortSignal) => Stream<unknown>> = {
  map: (source, signal) => map(source, async (n) => n, { limit: 2, signal }),
  mapUnordered: (source, signal) => mapUnordered(source, (n) => n, { limit: 2 }, signal),
  mapParallel: (source, signal) => mapParallel(source, identity, signal),
  batch: (source, signal) => batch(source, 1e9, 1, signal),
  merge: (source, signal) => merge([source], signal),
  broadcast: (source, signal) => broadcast(source, { signal }).subscribe(),
  subscribe: (source, signal) => broadcast(source).subscribe(signal),
  idleTimeout: (source, signal) => idleTimeout(source, 60_000, signal),
  throttle: (source, signal) => throttle(source, 1, signal),
  debounce: (source, signal) => debounce(source, 1, signal),
};

/** Reads an adapter's source as the guide says, and is slow to ask for its error. */
async function* read<T>(source: Fed<T>): AsyncGenerator<T> {
  try {
    yield* source.channel;
    await turn();
  } finally {
    source.stop();
    await source.done;
  }
}

const readers: Record<string, (source: Source<number>) => AsyncIterable<unknown>> = {
  ...stages,
  fromAsyncIterable: (source) =>
    read(fromAsyncIterable(Symbol.asyncIterator in source ? source : merge([source]))),
  fromReadableStream: (source) =>
    read(
      fromReadableStream(
        source instanceof ReadableStream ? source : toReadableStream(merge([source])),
      ),
    ),
  toReadableStream: (source) =>
    toReadableStream("recv" in source ? (source as Chan<number>) : merge([source])),
};

async function all(values: AsyncIterable<unknown>, into: unknown[] = []): Promise<unknown[]> {
  for await (const value of values) into.push(...[value].flat());
  return into;
}

describe.each(Object.entries(readers))("%s", (_name, reader) => {
  describe.each(Object.entries(releasable))("with %s", (_kind, make) => {
    it("delivers the values", async () => {
      expect(await all(reader(make("ends").source))).toEqual([7]);
    });

    it("throws the error", async () => {
      await using _ = leakCheck();
      await expect(all(reader(make("fails").source))).rejects.toBe(failure);
    });

    it("releases the quiet source when it is left", async () => {
      await using _ = leakCheck();
      const { source, isReleased } = make("waits");
      for await (const _value of reader(source)) {
        await turn();
        break;
      }
      expect(isReleased()).toBe(true);
    });
  });

  it.each([chan, sharedChan])("takes nothing from a %o after it is left", async (make) => {
    const ch = make<number>(1);
    await ch.send(7);
    for await (const _ of reader(ch)) break;
    await ch.send(8);
    ch.close();
    expect(await all(reader(ch))).toEqual([8]);
  });

  it("delivers a value before the error of promises that have rejected early", async () => {
    const got: unknown[] = [];
    const failing = turn()
      .then(() => turn())
      .then(() => Promise.reject(failure));
    await expect(all(reader([7, failing, Promise.reject(new Error("later"))]), got)).rejects.toBe(
      failure,
    );
    expect(got).toEqual([7]);
  });

  it("runs in the async context of its creator", async () => {
    const user = new AsyncLocalStorage<number>();
    async function* source() {
      yield user.getStore() as number;
    }
    const values = user.run(1, () => reader(source()));
    expect(await user.run(2, () => all(values))).toEqual([1]);
    user.disable();
  });

  it("lets the event loop run", async () => {
    let turns = 0;
    async function* source() {
      setImmediate(() => turns++);
      for (let n = 0; turns === 0; n++) yield n < 1e5 ? n : Promise.reject(failure);
    }
    expect(await all(reader(source()))).not.toEqual([]);
  });
});

describe.each(Object.entries(stages))("the stage %s", (_name, stage) => {
  it.each(Object.entries(releasable))("releases %s that it has never read", async (_kind, make) => {
    const [stopped, cancelled] = [make("waits"), make("waits")];
    await stage(stopped.source)[Symbol.asyncDispose]();
    expect(await stage(cancelled.source, AbortSignal.abort("no")).catch((reason) => reason)).toBe(
      "no",
    );
    expect([stopped.isReleased(), cancelled.isReleased()]).toEqual([true, true]);
  });

  it("throws the first error, not that of the clean-up", async () => {
    const source: IterableIterator<Promise<number>> = {
      [Symbol.iterator]: () => source,
      next: () => ({ value: Promise.reject(failure) }),
      return() {
        throw new Error("clean-up");
      },
    };
    await expect(stage(source).finally(() => {})).rejects.toBe(failure);
    await expect(stage(source)[Symbol.asyncDispose]()).rejects.toThrow("clean-up");
  });
});
