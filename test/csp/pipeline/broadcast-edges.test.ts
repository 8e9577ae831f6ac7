// broadcast: readers that fall behind, and the release of a source after `stop`.

import { expect, it } from "vitest";
import { broadcast } from "../../../src/csp/pipeline/index.ts";
import { chan, sleep } from "../../../src/index.ts";
import { allBlocked, explore } from "../../../src/testing/index.ts";

it("a latest-value reader that never pauses skips a backlog", async () => {
  const source = chan<number>(1000);
  while (source.trySend(source.len));
  source.close();
  const got: number[] = [];
  for await (const value of broadcast(source, { capacity: 1, overflow: "dropOldest" }).subscribe())
    got.push(value);
  expect(got.at(-1)).toBe(999);
  expect(got.length).toBeLessThan(500);
});

it.each(["dropNewest", "dropOldest"] as const)(
  "a value that %s has dropped is not delivered later",
  async (overflow) => {
    await explore(10, async () => {
      const source = chan<number>(2);
      using shared = broadcast(source, { overflow });
      await using stream = shared.subscribe();
      const first = stream.recv();
      await allBlocked();
      for (const value of [1, 2]) source.trySend(value);
      await allBlocked();
      expect([await first, source.len, stream.tryRecvOk()]).toEqual([1, 0, undefined]);
    });
  },
);

it("the last reader of a stopped keepOpen broadcast waits until the source is released", () =>
  explore(10, async () => {
    let isReleased = false;
    async function* source() {
      try {
        for (;;) yield 1;
      } finally {
        await sleep(10);
        isReleased = true;
      }
    }
    const shared = broadcast(source(), { keepOpen: true });
    const stream = shared.subscribe();
    await stream.recv();
    await allBlocked();
    shared.stop();
    await stream;
    expect(isReleased).toBe(true);
  }));
