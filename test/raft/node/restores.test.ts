// Clusters that are restored from a backup, in both Rafts: a failed first term strands no node, and two restores never mix.

import { describe, expect, it } from "vitest";
import { sleep } from "../../../src/index.ts";
import { noConfiguration } from "../../../src/raft/node/index.ts";
import { type MemoryDisk, MemoryStorage } from "../../../src/raft/storage/index.ts";
import { MemoryNetwork, reliableNetwork } from "../../../src/raft/transport/index.ts";
import { explore, randomBelow } from "../../../src/testing/index.ts";
import { collectWarnings } from "../../runtime/warnings.ts";
import { bothRafts } from "../both-rafts.ts";
import { restoredDisk } from "./restored-disk.ts";

const ids = [1, 2, 3];

/** Restores all nodes. Up to two elections have split the vote since, so the first leader's term varies. */
function restoreAll(): MemoryDisk[] {
  const hardState = { term: 1 + randomBelow(3), votedFor: null };
  return ids.map(() => Object.assign(restoredDisk(ids), { hardState }));
}

describe.each(bothRafts)("a restored cluster in %s", (_name, makeNode) => {
  /** Starts a node on each disk, except for the absent one. Their state is the text of all commands. */
  async function start(disks: readonly MemoryDisk[], absent?: number) {
    const network = new MemoryNetwork({ ...reliableNetwork, minDelayMs: 5, maxDelayMs: 10 });
    const startOne = async (id: number) => {
      let text = "";
      const node = makeNode({
        id,
        bootstrap: noConfiguration,
        storage: new MemoryStorage(disks[id - 1] as MemoryDisk),
        transport: network.endpoint(id),
        stateMachine: {
          apply: (bytes) => (text += Buffer.from(bytes).toString()),
          capture: () => () => new Uint8Array(),
          restore() {},
        },
        electionTimeoutMs: 100,
        heartbeatMs: 20,
        forwardProposals: true,
      });
      await node.start();
      const add = (letter: string) => node.propose(Buffer.from(letter));
      return { node, add, read: () => node.read(() => text).catch(() => null) };
    };
    const nodes = await Promise.all(ids.filter((id) => id !== absent).map(startOne));
    const stop = () => Promise.all(nodes.map(({ node }) => node.stop()));
    return { network, nodes, stop };
  }

  /** Lets up to three leaders in a row be cut off early in their terms, while they have callers, and then stop. */
  async function failTerms(disks: readonly MemoryDisk[], letter: string, absent?: number) {
    for (let left = randomBelow(4); left > 0; left--) {
      const { network, nodes, stop } = await start(disks, absent);
      const calls = nodes.map(({ add }) => add(letter).catch(() => {}));
      let leader: number | undefined;
      while (leader === undefined) {
        await sleep(1);
        for (const { node } of nodes) if ((await node.status()).role === "leader") leader = node.id;
      }
      if (randomBelow(3) === 0) await sleep(randomBelow(40));
      network.partition(
        [leader],
        ids.filter((id) => id !== leader),
      );
      await sleep(randomBelow(400));
      await stop();
      await Promise.all(calls);
    }
  }

  it("keeps all its nodes, however its first terms end", () =>
    explore(30, async () => {
      const disks = restoreAll();
      await failTerms(disks, "a");
      const { nodes, stop } = await start(disks);
      for (const { add } of nodes) await add("b");
      const texts = await Promise.all(nodes.map(({ read }) => read()));
      expect(texts[0]).toMatch(/^a*bbb$/);
      expect(new Set(texts).size).toBe(1);
      await stop();
    }));

  it("never mixes with a node of another restore, which keeps what it has acknowledged", () =>
    explore(30, async () => {
      collectWarnings();
      const [first, second] = [restoreAll(), restoreAll()];
      await failTerms(first, "x", 2);
      const hasWritten = randomBelow(2) === 0;
      if (hasWritten) {
        const { nodes, stop } = await start(first, 2);
        await nodes[0]?.add("y");
        await stop();
      }
      await failTerms(second, "a", 3);
      const alone = await start(second, 3);
      await alone.nodes[0]?.add("b");
      await alone.stop();

      const leftover = first[2] as MemoryDisk;
      const { entries } = leftover.recovered();
      const { nodes, stop } = await start(second.with(2, leftover));
      const text = await nodes[0]?.add("c");
      expect(text).toMatch(/^a*bc$/);
      expect([text, null]).toContain(await nodes[2]?.read());
      if (hasWritten) expect(leftover.recovered().entries).toEqual(entries);
      await stop();
    }));
});
