// A snapshot whose transfer takes longer than the time between two snapshots.
// @module-tag slow

import { describe, expect, it } from "vitest";
import { simulate } from "../../../src/testing/index.ts";
import { bothRafts } from "../both-rafts.ts";
import { distantFollower } from "./distant-follower.ts";

// At one byte for each round trip, this takes 32 seconds.
const state = Uint8Array.from({ length: 400 }, (_, at) => at);
const limits = { maxChunkBytes: 1, maxInflightAppends: 1, keptEntries: 5, maxAppendEntries: 4 };

describe.each(bothRafts)("a leader in %s", (_, makeNode) => {
  it(
    "finishes the transfer, keeps the log after it, and then takes snapshots again",
    { tags: "slow" },
    () =>
      simulate(1, async () => {
        await using cluster = await distantFollower(makeNode, state, 100, limits);
        await cluster.write(50);
        expect(cluster.restored).toEqual([state]);
        expect(await cluster.lag()).toBeLessThan(1);
        expect((await cluster.leader.status()).snapshotIndex).toBe(600);
      }),
  );

  it.each(["has stopped", "needs too much log"])("does not wait for a follower that %s", (why) =>
    simulate(1, async () => {
      const maxCatchUpBytes = why === "has stopped" ? undefined : 200 * 264;
      await using cluster = await distantFollower(makeNode, state, 100, {
        ...limits,
        maxCatchUpBytes,
      });
      await cluster.write(5);
      expect((await cluster.leader.status()).snapshotIndex).toBe(100);
      if (why === "has stopped") await cluster.follower.stop();
      await cluster.write(11);
      expect((await cluster.leader.status()).snapshotIndex).toBeGreaterThan(100);
    }),
  );
});
