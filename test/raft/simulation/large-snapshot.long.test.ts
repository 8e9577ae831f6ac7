// A large snapshot with the default limits, at a round trip of 80 ms and 1,000 commands a second.

import { describe, expect, it } from "vitest";
import { simulate } from "../../../src/testing/index.ts";
import { bothRafts } from "../both-rafts.ts";
import { distantFollower } from "./distant-follower.ts";

describe.each(bothRafts)("a follower in %s", (_, makeNode) => {
  it("has 400 MiB and the log after them within four seconds of virtual time", () =>
    simulate(1, async () => {
      // A period that no chunk is a multiple of shows chunks in the wrong place.
      const state = Buffer.alloc(
        400 << 20,
        Uint8Array.from({ length: 251 }, (_, at) => at),
      );
      await using cluster = await distantFollower(makeNode, state, 10_000);
      await cluster.write(4);
      expect(cluster.restored.map((bytes) => state.equals(bytes))).toEqual([true]);
      expect(await cluster.lag()).toBeLessThan(0.5);
    }));
});
