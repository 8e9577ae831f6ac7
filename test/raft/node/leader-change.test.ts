// The option onLeaderChange.

import { describe, expect, it } from "vitest";
import { sleep } from "../../../src/index.ts";
import { type LeaderChange, RemovedError } from "../../../src/raft/node/index.ts";
import { simulate } from "../../../src/testing/index.ts";
import { bothRafts } from "../both-rafts.ts";
import { startTrio } from "./trio.ts";

const following = (leader: number | null, term: number) => ({
  leader,
  isLeader: false,
  term,
  stopped: false,
});
const leading = (id: number, term: number) => ({ ...following(id, term), isLeader: true });
const stopped = (term: number) => ({ ...following(null, term), stopped: true });

describe.each(bothRafts)("onLeaderChange in %s", (_name, newNode) => {
  /** Node 1 leads first, and node 2 next. */
  async function start(then: (id: number, change: LeaderChange) => void = () => {}) {
    const changes: LeaderChange[][] = [[], [], []];
    const trio = await startTrio(newNode, (id) => ({
      random: () => id / 4,
      onLeaderChange(change) {
        expect(this).toBeUndefined();
        changes[id - 1]?.push(change);
        then(id, change);
      },
    }));
    await sleep(100);
    return { ...trio, changes };
  }

  it("reports each change once, but no election without a winner", () =>
    simulate(1, async () => {
      const {
        leader,
        followers: [second, third],
        changes,
      } = await start();
      await leader.stop();
      await sleep(1000);
      await third.stop();
      await sleep(3000);
      await Promise.all([second.stop(), second.stop()]);
      expect(changes).toEqual([
        [leading(1, 1), stopped(1)],
        [following(1, 1), following(null, 1), leading(2, 2), following(null, 2), stopped(2)],
        [following(1, 1), following(null, 2), following(2, 2), stopped(2)],
      ]);
    }));

  it("is called a last time when the node is removed", () =>
    simulate(1, async () => {
      const { leader, followers, changes } = await start();
      await leader.changeMembership([{ kind: "remove", node: 1 }]);
      await expect(leader.ended()).rejects.toThrow(RemovedError);
      expect(changes[0]).toEqual([leading(1, 1), following(null, 1), stopped(1)]);
      await Promise.all(followers.map((node) => node.stop()));
    }));

  it("tells a learner that its leader has gone", () =>
    simulate(1, async () => {
      const { leader, followers, changes } = await start();
      await leader.changeMembership([{ kind: "addLearner", node: 3 }]);
      await sleep(100);
      await leader.stop();
      await sleep(1000);
      expect(changes[2]).toEqual([following(1, 1), following(null, 1)]);
      await Promise.all(followers.map((node) => node.stop()));
    }));

  it("can call the node", () =>
    simulate(1, async () => {
      let answer: Promise<unknown> | undefined;
      const { leader, followers } = await start((id, { isLeader }) => {
        if (id === 2 && isLeader) answer = followers[0].propose(Uint8Array.of(5));
      });
      await leader.transferLeadership(2);
      expect(await answer).toBe(5);
      await Promise.all([leader, ...followers].map((node) => node.stop()));
    }));

  it("fails the node if it throws, and is then called a last time", () =>
    simulate(1, async () => {
      const { leader, followers, changes } = await start((id, { isLeader }) => {
        if (id === 2 && isLeader) throw new Error("no job");
      });
      await leader.stop();
      await expect(followers[0].ended()).rejects.toThrow("no job");
      expect(changes[1]?.slice(-2)).toEqual([leading(2, 2), stopped(2)]);
      await followers[1].stop();
    }));
});
