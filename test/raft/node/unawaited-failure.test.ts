// The failure of a node is reported unless the program asks for it. In a simulation, such a report fails the run.

import { describe, expect, it } from "vitest";
import { sleep } from "../../../src/index.ts";
import type { RaftNode } from "../../../src/raft/node/index.ts";
import { MemoryDisk, MemoryStorage } from "../../../src/raft/storage/index.ts";
import { simulate } from "../../../src/testing/index.ts";
import { bothRafts } from "../both-rafts.ts";
import { startTrio } from "./trio.ts";

const ignore = () => {};

describe.each(bothRafts)("the failure of a follower in %s", (_name, newNode) => {
  type Handler = (node: RaftNode<unknown>) => unknown;
  const run = (before: Handler, after: Handler) =>
    simulate(1, async () => {
      let broken = 0;
      const { leader, followers } = await startTrio(newNode, (id) => ({
        snapshotEveryEntries: 2,
        stateMachine: {
          apply: ignore,
          restore: ignore,
          capture: () => () => (id === broken ? expect.unreachable("bad state") : Uint8Array.of()),
        },
      }));
      broken = followers[0].id;
      before(followers[0]);
      await leader.propose(Uint8Array.of(1));
      await sleep(1000);
      await after(followers[0]);
      for (const node of [leader, followers[1]]) await node.stop();
    });

  it("is reported if nobody waits for the node", () =>
    expect(run(ignore, ignore)).rejects.toThrow(/bad state.*Raft node \d has failed, and nobody/));

  it("is reported even if its storage never closes", async () => {
    const run = simulate(
      1,
      async () => {
        const { leader } = await startTrio(newNode, () => ({
          storage: Object.assign(new MemoryStorage(new MemoryDisk()), { close: () => sleep(1e9) }),
          snapshotEveryEntries: 2,
          stateMachine: {
            apply: ignore,
            restore: ignore,
            capture: () => expect.unreachable("bad state"),
          },
        }));
        await leader.propose(Uint8Array.of(1));
        await sleep(100);
      },
      { leaks: "abandon" },
    );
    await expect(run).rejects.toThrow(/bad state.*has failed, and nobody/);
  });

  it.each<[string, Handler, Handler]>([
    ["a pending ended", (node) => node.ended().catch(ignore), ignore],
    ["a later ended", ignore, (node) => expect(node.ended()).rejects.toThrow("bad state")],
    ["a later stop", ignore, (node) => expect(node.stop()).rejects.toThrow("bad state")],
  ])("is handled by %s", (_how, before, after) =>
    expect(run(before, after)).resolves.toBeUndefined(),
  );

  it("does not include its removal", () =>
    simulate(1, async () => {
      const stopped: number[] = [];
      const { leader, followers } = await startTrio(newNode, (id) => ({
        onLeaderChange: (change) => change.stopped && stopped.push(id),
      }));
      await leader.propose(Uint8Array.of(1));
      await leader.changeMembership([{ kind: "remove", node: followers[0].id }]);
      await sleep(1000);
      expect(stopped).toEqual([followers[0].id]);
      for (const node of [leader, followers[1]]) await node.stop();
    }));
});
