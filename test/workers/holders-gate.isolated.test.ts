// A thread may be terminated whenever it is outside its gate, so it must not leave the gate with a new holder in its hands.

import { expect, it, vi } from "vitest";
import { SharedSemaphore } from "../../src/csp/parallel/index.ts";
import { Agent, currentAgent, joinHolders, locationOf } from "../../src/workers/index.ts";
import { useGate } from "../../src/workers/memory/gate.ts";
import { GATE, recordOf } from "../../src/workers/memory/thread-records.ts";
import { holderOf } from "../../src/workers/sync/holders.ts";
import { HOLDERS } from "../../src/workers/sync/semaphore.ts";

it("a thread has joined the holders of a lock when it first leaves its gate", () => {
  const { words } = currentAgent().heap;
  const semaphore = new SharedSemaphore(1);
  const { address } = locationOf(semaphore);
  const there = new Agent(words.buffer as SharedArrayBuffer);
  const { threadNumber } = there.heap;
  useGate(words, threadNumber);
  const gate = recordOf(words, threadNumber) + GATE;
  const outside = words[gate];

  const holdersOnLeaving: number[] = [];
  const sub = Atomics.sub.bind(Atomics) as (...args: unknown[]) => never;
  using _ = vi.spyOn(Atomics, "sub").mockImplementation((...args: unknown[]) => {
    const [wasInside, result] = [words[gate] !== outside, sub(...args)];
    if (wasInside && words[gate] === outside)
      holdersOnLeaving.push(holderOf(words, address + HOLDERS, threadNumber));
    return result;
  });
  const holder = joinHolders(there, address, HOLDERS);
  expect([holdersOnLeaving, semaphore.size]).toEqual([[holder], 1]);
});
