// The log that a leader with forwardProposals keeps for absent followers, and its limits.

import { describe, expect, it } from "vitest";
import { sleep } from "../../../src/index.ts";
import type { RaftNode } from "../../../src/raft/node/index.ts";
import { MemoryDisk, MemoryStorage } from "../../../src/raft/storage/index.ts";
import { simulate } from "../abandoning.ts";
import { bothRafts, type NewNode } from "../both-rafts.ts";
import { altered, type Parts, startTrio } from "./trio.ts";

const SNAPSHOT_EVERY = 10;
const TEN_TIMEOUTS_MS = 1500;
const seven = Uint8Array.of(7);

/** Starts a cluster that node 1 leads. `state` lets a test cut a node off, and watch the logs. */
async function start(newNode: NewNode, parts: Parts = {}) {
  const state = { away: 0, inMemory: [0, 0, 0] };
  const disks = [1, 2, 3].map(() => new MemoryDisk());
  const trio = await startTrio(newNode, (id, endpoint) => ({
    forwardProposals: true,
    snapshotEveryEntries: SNAPSHOT_EVERY,
    random: () => id / 4,
    storage: new MemoryStorage(disks[id - 1] as MemoryDisk),
    transport: altered(endpoint, (message) =>
      [message.from, message.to].includes(state.away) ? null : message,
    ),
    observer: { turned: ({ log }) => void (state.inMemory[id - 1] = log.entries.length) },
    ...parts,
    limits: { keptEntries: 0, ...parts.limits },
  }));
  await sleep(100);
  /** Commits commands, about 100 a second. Returns the length of the node's longest log, in memory or on disk. */
  async function write(node: RaftNode<unknown>, count: number): Promise<number> {
    let longest = 0;
    for (let n = 0; n < count; n++) {
      await node.propose(seven);
      await sleep(8);
      const onDisk = disks[node.id - 1]?.recovered().entries.length ?? 0;
      longest = Math.max(longest, onDisk, state.inMemory[node.id - 1] ?? 0);
    }
    return longest;
  }
  return { ...trio, state, write };
}

describe.each(bothRafts)("a cluster of nodes in %s", (_name, newNode) => {
  it.each(["follower", "leader"])("answers the callers of a %s that missed snapshots", (role) =>
    simulate(1, async () => {
      const { leader, followers, state, write } = await start(newNode);
      await write(leader, 2 * SNAPSHOT_EVERY); // so that the logs no longer begin at index 1
      const away = role === "leader" ? leader : followers[1];
      state.away = away.id;
      const answer = away.propose(seven);
      await write(followers[0], 5 * SNAPSHOT_EVERY);
      state.away = 0;
      expect(await answer).toBe(7);
    }),
  );

  it.each(["follower", "leader"])("keeps the log for a dead %s for ten timeouts only", (role) =>
    simulate(1, async () => {
      const { leader, followers, write } = await start(newNode);
      await (role === "leader" ? leader : followers[1]).stop();
      const survivor = role === "leader" ? followers[0] : leader;
      const longest = await write(survivor, TEN_TIMEOUTS_MS / 10 + 2 * SNAPSHOT_EVERY);
      expect(longest).toBeGreaterThan(10 * SNAPSHOT_EVERY);
      expect(await write(survivor, 100)).toBeLessThan(3 * SNAPSHOT_EVERY);
      expect((await survivor.status()).role).toBe("leader");
    }),
  );

  it("keeps no more than maxCatchUpBytes, plus the entries of one snapshot", () =>
    simulate(1, async () => {
      const limits = { maxCatchUpBytes: 40 * (256 + seven.length) };
      const { leader, followers, write } = await start(newNode, { limits });
      await followers[1].stop();
      const longest = await write(leader, 100);
      expect(longest).toBeGreaterThanOrEqual(40);
      expect(longest).toBeLessThanOrEqual(40 + SNAPSHOT_EVERY + 1);
    }));

  it("keeps nothing without forwardProposals", () =>
    simulate(1, async () => {
      const { leader, followers, write } = await start(newNode, { forwardProposals: false });
      await followers[1].stop();
      expect(await write(leader, 100)).toBeLessThan(3 * SNAPSHOT_EVERY);
    }));
});
