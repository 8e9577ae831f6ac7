// The line of callers in front of the thread Raft's queue of commands.

import { describe, expect, it } from "vitest";
import type { Proposal } from "../../../src/raft/node/proposals.ts";
import { QueuedProposals } from "../../../src/raft/threads/proposals.ts";
import { simulate } from "../../../src/testing/index.ts";
import { Future } from "../../../src/threading/index.ts";

const [first, second, third] = [1, 2, 3].map((id) => ({ id }) as unknown as Proposal<number>) as [
  Proposal<number>,
  Proposal<number>,
  Proposal<number>,
];

describe("a caller that waits for room", () => {
  it("is not overtaken by a later one", () =>
    simulate(1, async () => {
      const queue = new QueuedProposals<number>(1);
      queue.tryPut(first);
      const waiting = queue.put(second, new Future());
      expect(queue.shift()).toBe(first);
      expect(queue.tryPut(third)).toBe(false);
      expect([queue.shift(), await waiting]).toEqual([second, true]);
    }));

  it("leaves the line as soon as it cancels", () =>
    simulate(1, async () => {
      const [queue, answer] = [new QueuedProposals<number>(1), new Future<number>()];
      queue.tryPut(first);
      const waiting = queue.put(second, answer);
      answer.cancel();
      expect([await waiting, queue.length]).toEqual([false, 1]);
    }));
});
