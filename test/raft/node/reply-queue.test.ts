// The queue of callers that wait for the answers to log entries.

import { describe, expect, it } from "vitest";
import { ReplyQueue } from "../../../src/raft/node/reply-queue.ts";

/** Returns a reply that records its answers. */
function reply() {
  const got: unknown[] = [];
  return {
    got,
    settled: false,
    resolve: (value: unknown) => got.push(value),
    reject: (e: unknown) => got.push(e),
  };
}

describe("a queue of replies", () => {
  it("returns the reply of an entry, or null if nobody waits for it", () => {
    const queue = new ReplyQueue<unknown>();
    const [one, two] = [reply(), reply()];
    queue.push(3, one);
    queue.push(5, two);
    expect([1, 2, 3, 4, 5, 6].map((index) => queue.take(index))).toEqual([
      null,
      null,
      one,
      null,
      two,
      null,
    ]);
  });

  it("moves replies up to an index to the end of another queue", () => {
    const [waiting, moved] = [new ReplyQueue<unknown>(), new ReplyQueue<unknown>()];
    const replies = [1, 2, 3, 4, 5].map((index) => {
      const each = reply();
      waiting.push(index, each);
      return each;
    });
    waiting.moveUpTo(2, moved);
    waiting.moveUpTo(4, moved);
    expect([1, 2, 3, 4, 5].map((index) => moved.take(index))).toEqual([
      ...replies.slice(0, 4),
      null,
    ]);
    expect(waiting.take(5)).toBe(replies[4]);
  });

  it("refuses the replies that it contains, each once", () => {
    const queue = new ReplyQueue<unknown>();
    const replies = [1, 2, 3].map((index) => {
      const each = reply();
      queue.push(index, each);
      return each;
    });
    queue.take(1);
    queue.reject("no");
    queue.reject("again");
    expect(replies.map(({ got }) => got)).toEqual([[], ["no"], ["no"]]);
  });

  it("keeps its order with thousands of replies", () => {
    const queue = new ReplyQueue<number>();
    const answered: number[] = [];
    let taken = 0;
    for (let index = 1; index <= 5_000; index++) {
      queue.push(index, {
        settled: false,
        resolve: (value) => answered.push(value),
        reject: () => undefined,
      });
      if (index % 3 > 0) queue.take(++taken)?.resolve(taken);
    }
    while (taken < 5_000) queue.take(++taken)?.resolve(taken);
    expect(answered).toEqual(Array.from({ length: 5_000 }, (_, i) => i + 1));
  });
});
