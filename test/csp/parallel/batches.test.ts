// Batches: many values sent to or received from a shared channel at once.

import * as fc from "fast-check";
import { go } from "goroutine-kit";
import { describe, expect, it } from "vitest";
import { sharedChan } from "../../../src/csp/parallel/index.ts";

const range = (n: number) => Array.from({ length: n }, (_, i) => i);

describe("a batch", () => {
  it("arrives in order, with any capacity and batch size", async () => {
    const values = fc.array(fc.oneof(fc.integer(), fc.string(), fc.constant(null)), {
      maxLength: 700,
    });
    await fc.assert(
      fc.property(
        fc.integer({ min: 0, max: 300 }),
        fc.array(values, { maxLength: 4 }),
        fc.integer({ min: 1, max: 600 }),
        async (capacity, batches, max) => {
          const channel = sharedChan<unknown>(capacity);
          go(async () => {
            for (const batch of batches) await channel.sendBatch(batch);
            channel.close();
          });
          const received: unknown[] = [];
          for (;;) {
            const batch = await channel.recvBatch(max);
            if (batch.length === 0) break;
            expect(batch.length).toBeLessThanOrEqual(max);
            received.push(...batch);
          }
          expect(received).toEqual(batches.flat());
        },
      ),
      { numRuns: 60 },
    );
  });

  it("also reaches waiting receivers of single values", async () => {
    const channel = sharedChan<number>(2);
    const waiting = [channel.recv(), channel.recv(), channel.recv()];
    await channel.sendBatch([1, 2, 3, 4, 5]);
    expect(await Promise.all(waiting)).toEqual([1, 2, 3]);
    expect(await channel.recvBatch(9)).toEqual([4, 5]);
  });

  it("includes the values of waiting senders, in order", async () => {
    const channel = sharedChan<number>(1);
    const sending = [1, 2, 3, 4].map((n) => channel.send(n));
    expect(await channel.recvBatch(2)).toEqual([1, 2]);
    expect(await channel.recvBatch(9)).toEqual([3, 4]);
    await Promise.all(sending);
  });

  it("can be sent as a typed array", async () => {
    const channel = sharedChan<number>(8);
    await channel.sendBatch(Int32Array.of(1, -2, 3));
    await channel.sendBatch(Float64Array.of(0.5, -0));
    expect(await channel.recvBatch(8)).toEqual([1, -2, 3, 0.5, -0]);
  });

  it("can be sent and received synchronously", () => {
    const channel = sharedChan<number>(300);
    channel.sendBatchSync(range(300));
    expect(channel.recvBatchSync(1000)).toEqual(range(300));
    channel.close();
    expect(channel.recvBatchSync(1)).toEqual([]);
    expect(() => channel.sendBatchSync([1])).toThrow("send on closed channel");
  });

  it("is rejected as a whole if one value is not supported", async () => {
    const channel = sharedChan<unknown>(8);
    await expect(channel.sendBatch([1, { f: () => 1 }])).rejects.toThrow(
      "value.f is the function f",
    );
    expect(channel.len).toBe(0);
  });

  it("rejects if the channel is closed while it waits, and keeps the values already sent", async () => {
    const channel = sharedChan<string>(1);
    const sending = channel.sendBatch(["sent", "a longer text that waits", "another one"]);
    channel.close();
    await expect(sending).rejects.toThrow("send on closed channel");
    expect(await channel.recvBatch(9)).toEqual(["sent"]);
    expect(await channel.recvBatch(9)).toEqual([]);
  });

  it("can be cancelled by a signal", async () => {
    const channel = sharedChan<number>(1);
    const controller = new AbortController();
    const sending = channel.sendBatch([1, 2, 3], controller.signal);
    controller.abort(new Error("enough"));
    await expect(sending).rejects.toThrow("enough");
    expect(await channel.recvBatch(9)).toEqual([1]);
    const receiving = channel.recvBatch(9, AbortSignal.abort(new Error("before")));
    await expect(receiving).rejects.toThrow("before");
  });

  it.each([0, -1, 1.5, Number.NaN])("cannot have the size %s", async (max) => {
    await expect(sharedChan(1).recvBatch(max)).rejects.toThrow(
      `recvBatch: the batch size must be a positive integer, but got ${max}`,
    );
  });
});
