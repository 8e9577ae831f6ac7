// A thread collects the loans that it has dropped, which an engine would not count.

import { MessageChannel } from "node:worker_threads";
import { expect, it, onTestFinished, vi } from "vitest";
import { Borrower } from "../../src/workers/calls/loans.ts";
import { message, RUN } from "../../src/workers/calls/message.ts";
import { collectGarbage } from "../../src/workers/platform/collector.ts";
import { laterIfAlive } from "../../src/workers/platform/keep-alive.ts";
import type { Port } from "../../src/workers/platform/start-data.ts";
import { currentAgent } from "../../src/workers/threads/current-agent.ts";
import { newSlot } from "../../src/workers/wire/slot-layout.ts";

vi.mock("../../src/workers/platform/collector.ts");
vi.mock("../../src/workers/platform/keep-alive.ts", { spy: true });

function borrowing() {
  const { port1, port2 } = new MessageChannel();
  onTestFinished(() => port1.close());
  const [borrower, body] = [new Borrower(port2 as unknown as Port), newSlot()];
  currentAgent().slots.put([new SharedArrayBuffer(1)], body, 0);
  const later = vi.mocked(laterIfAlive).mockClear().mockReturnValue();
  vi.mocked(collectGarbage).mockClear();
  return {
    /** Returns the number of timers that were started so far. */
    drop: (object: object) => {
      port1.postMessage([1, 0, 0, object]);
      borrower.settle(message(RUN, 1, body), false);
      return later.mock.calls.length;
    },
    call: () => borrower.settle(message(RUN, 2, null), true),
    fireTimer: () => later.mock.lastCall?.[1](),
  };
}

it("collects once for every burst of 16 MiB, in buffers, views and Blobs", () => {
  const { drop, fireTimer } = borrowing();
  const half = new SharedArrayBuffer(2 ** 23);
  expect([half, new Uint8Array(half, 0, 1), half].map(drop)).toEqual([0, 1, 1]);
  fireTimer();
  fireTimer();
  expect(collectGarbage).toHaveBeenCalledOnce();
  expect([half, new Blob([new Uint8Array(2 ** 23)])].map(drop)).toEqual([2, 3]);
});

it("puts the collection off while calls keep arriving, but not for ever", () => {
  const { call, drop, fireTimer } = borrowing();
  const stayBusy = (intervals: number) => {
    for (let n = 0; n < intervals; n++) {
      call();
      fireTimer();
    }
  };
  drop(new SharedArrayBuffer(2 ** 24));
  stayBusy(59);
  expect(collectGarbage).not.toHaveBeenCalled();
  stayBusy(1);
  expect(collectGarbage).toHaveBeenCalledOnce();
});
