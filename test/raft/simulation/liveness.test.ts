// A sample of the checks under persistent faults. faults.seeds.test.ts and cut-links.long.test.ts have the rest.

import { describe, expect, it } from "vitest";
import { noFaults } from "../../../src/raft/simulation/bugs.ts";
import type { FaultProfile } from "../../../src/raft/simulation/fault-profile.ts";
import type { RunOptions } from "../../../src/raft/simulation/run.ts";
import { runSeed } from "../../../src/raft/simulation/sweep.ts";
import { bothRafts } from "../both-rafts.ts";
import { distinctShapes, everySet, stalls } from "./cut-links.ts";

const onlyRecovery = (profile: FaultProfile): FaultProfile => ({
  ...profile,
  cluster: { ...profile.cluster, electionTimeoutMs: 300, heartbeatMs: 100 },
  weights: noFaults,
  clients: { ...profile.clients, count: 0 },
});

describe.each(bothRafts)("a cluster in %s", (_, makeNode) => {
  it("commits under any cuts of three nodes, or both ways among four, that leave a hub", async () => {
    expect(await stalls(makeNode, 3, everySet(3, "either way"))).toEqual([]);
    expect(await stalls(makeNode, 4, distinctShapes(4, everySet(4, "both ways")))).toEqual([]);
  });

  it("makes progress beside each kind of lasting fault", async () => {
    const kinds = new Set<string>();
    const transcript = (line: string) => {
      const kind = /stays (.*)|the (\w+) of node \d hangs/.exec(line);
      if (kind !== null) kinds.add(kind[1] ?? kind[2] ?? "");
    };
    for (let seed = 1; seed <= 8; seed++)
      await runSeed(seed, { makeNode, transcript }, onlyRecovery);
    expect([...kinds].sort().join()).toBe("cut,cut inwards,cut outwards,disk,restore,slow,working");
  });

  it("fails the run if a request never ends", async () => {
    const broken: RunOptions["makeNode"] = (options) =>
      Object.assign(makeNode(options), { transferLeadership: () => new Promise<void>(() => {}) });
    await expect(runSeed(1, { makeNode: broken }, onlyRecovery)).rejects.toThrow(
      "under lasting faults, no end of transferLeadership",
    );
  });
});

it("enumerates the sets of cuts", () => {
  // Of the 64 sets among three nodes, 27 damage all three links. Eight of the eleven graphs of four nodes have a hub.
  expect(everySet(3, "either way")).toHaveLength(64 - 27);
  expect(distinctShapes(4, everySet(4, "both ways"))).toHaveLength(8);
});
