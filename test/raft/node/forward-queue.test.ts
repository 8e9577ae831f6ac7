// The queue of commands that wait for a leader.

import { expect, it } from "vitest";
import { ForwardQueue } from "../../../src/raft/node/forward-queue.ts";

it("drops cancelled commands behind a waiting one, and keeps the order of the others", () => {
  const queue = new ForwardQueue<void>(10);
  for (let n = 0; n < 250; n++) {
    const reply = { settled: false, resolve() {}, reject() {} };
    queue.push({ command: Uint8Array.of(n), reply, isInSlab: false }, 0);
    reply.settled = n % 100 !== 0;
  }
  const left = [];
  while (!queue.isEmpty) left.push(queue.shift().command[0]);
  expect(left.slice(0, 3)).toEqual([0, 100, 200]);
  expect(left.length).toBeLessThanOrEqual(10);
});
