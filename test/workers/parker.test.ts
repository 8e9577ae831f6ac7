// A waiter belongs to its receiver from the moment of its delivery.

import { expect, it, onTestFinished, vi } from "vitest";
import { deliver, deliverNotice, fallAsleep, futexOf } from "../../src/workers/waiting/parker.ts";
import { makeNotice } from "../../src/workers/waiting/shared-waiter.ts";

it.each([deliver, deliverNotice])(
  "%o wakes the right thread, even if that reuses the block at once",
  (send) => {
    const [words, record, notice] = [new Int32Array(new SharedArrayBuffer(256)), 16, 32];
    const { compareExchange } = Atomics;
    const notify = vi.spyOn(Atomics, "notify");
    vi.spyOn(Atomics, "compareExchange").mockImplementation((...args) => {
      words.fill(7, notice);
      return compareExchange(...args);
    });
    onTestFinished(() => void vi.restoreAllMocks());
    makeNotice(words, notice, record, 0);
    fallAsleep(words, record);
    send(words, notice);
    expect(new Set(notify.mock.calls.map(([, at]) => at))).toEqual(new Set([futexOf(record)]));
  },
);
