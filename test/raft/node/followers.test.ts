// A leader's report of its own disk and its followers in `status()`.

import { describe, expect, it } from "vitest";
import { sleep } from "../../../src/index.ts";
import { MemoryDisk, MemoryStorage } from "../../../src/raft/storage/index.ts";
import { simulate } from "../../../src/testing/index.ts";
import { bothRafts } from "../both-rafts.ts";
import { HEARTBEAT_MS, startTrio } from "./trio.ts";

describe.each(bothRafts)("status() in %s", (_, newNode) => {
  it("shows which follower is behind, and for how long it has been silent", () =>
    simulate(1, async () => {
      const { leader, followers } = await startTrio(newNode);
      const [stopped, running] = followers;
      await sleep(100);
      await stopped.stop();
      await leader.propose(Uint8Array.of(1));
      await sleep(1000);
      const status = await leader.status();
      expect(status.followers).toMatchObject([
        { id: stopped.id, matchIndex: status.lastIndex - 1 },
        { id: running.id, matchIndex: status.lastIndex },
      ]);
      const silentMs = status.followers?.[0]?.sinceAnswerMs as number;
      expect(silentMs).toBeGreaterThan(1000);
      expect(status.followers?.[1]?.sinceAnswerMs).toBeLessThanOrEqual(HEARTBEAT_MS);
      await sleep(7);
      expect((await leader.status()).followers?.[0]?.sinceAnswerMs).toBeCloseTo(silentMs + 7);
      await Promise.all([leader.stop(), running.stop()]);
    }));

  it("shows that the leader's own disk hangs, although its followers commit", () =>
    simulate(1, async () => {
      let hung = 0;
      const { leader, followers } = await startTrio(newNode, (id) => ({
        storage: new MemoryStorage(new MemoryDisk(), async () => {
          if (id === hung) await sleep(1000);
        }),
      }));
      await sleep(100);
      hung = leader.id;
      await leader.propose(Uint8Array.of(1));
      expect(await leader.status()).toMatchObject({ commitIndex: 2, matchIndex: 1 });
      await sleep(1000);
      expect(await leader.status()).toMatchObject({ commitIndex: 2, matchIndex: 2 });
      await Promise.all([leader, ...followers].map((node) => node.stop()));
    }));

  it("lists learners too, and only while the node leads", () =>
    simulate(1, async () => {
      const { leader, followers } = await startTrio(newNode);
      await sleep(100);
      await leader.changeMembership([{ kind: "addLearner", node: 9 }]);
      const learner = { id: 9, matchIndex: 0, sinceAnswerMs: null };
      expect((await leader.status()).followers?.[2]).toEqual(learner);
      await leader.changeMembership([{ kind: "remove", node: 9 }]);
      expect((await leader.status()).followers).toHaveLength(2);
      await leader.transferLeadership(null);
      expect(await leader.status()).not.toHaveProperty("followers");
      expect(await leader.status()).not.toHaveProperty("matchIndex");
      await Promise.all([leader, ...followers].map((node) => node.stop()));
    }));
});
