// Elections with fixed random numbers for the timeouts: all implementations must elect the same leader at the same
// time, whatever else the seed decides.

import { expect, it } from "vitest";
import { Cluster } from "../../../src/raft/simulation/index.ts";
import { reliableNetwork } from "../../../src/raft/transport/memory.ts";
import { monotonicNow } from "../../../src/runtime/time/clock.ts";
import { simulate } from "../abandoning.ts";
import { bothRafts, type NewNode } from "../both-rafts.ts";

/** The random number of each node. Node 5 has the shortest timeout. */
const DRAWS = [0.5, 0.91, 0.37, 0.72, 0.13];

async function election(newNode: NewNode, seed: number): Promise<{ id: number; atMs: number }> {
  return simulate(seed, async () => {
    const cluster = new Cluster({
      voters: DRAWS.length,
      syncMs: [1, 1],
      network: { ...reliableNetwork, minDelayMs: 2, maxDelayMs: 2 },
      makeNode: (options) =>
        newNode({ ...options, random: () => DRAWS[options.id - 1] ?? Number.NaN }),
    });
    await cluster.startAll();
    const { id } = await cluster.leader();
    return { id, atMs: monotonicNow() };
  });
}

it.each([1, 2, 3])(
  "all implementations elect the node with the shortest timeout at the same time, under seed %i",
  async (seed) => {
    const elections = [];
    for (const [, newNode] of bothRafts) elections.push(await election(newNode, seed));
    expect(elections[0]?.id).toBe(5);
    for (const each of elections) expect(each).toEqual(elections[0]);
  },
);
