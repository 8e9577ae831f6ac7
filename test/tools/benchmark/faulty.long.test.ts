// The measured cluster under message loss and leader changes.

import { expect, it, onTestFinished } from "vitest";
import type { Transport } from "../../../src/raft/transport/index.ts";
import {
  AppliedCommands,
  commandOf,
  settled,
} from "../../../src/tools/benchmark/raft/applied-commands.ts";
import { awaitLeader, type ClusterSettings } from "../../../src/tools/benchmark/raft/cluster.ts";
import { drawOf, FaultyCluster } from "../../../src/tools/benchmark/raft/faulty.ts";

/** Counts the messages, and can make a node deaf. */
class Observed extends FaultyCluster {
  deaf = 0;
  received = 0;

  protected override endpoint(id: number): Transport {
    const endpoint = super.endpoint(id);
    const open: Transport["open"] = (receiver) =>
      endpoint.open({
        ...receiver,
        deliver: (message) => {
          this.received++;
          if (id !== this.deaf) receiver.deliver(message);
        },
      });
    return { ...endpoint, open };
  }
}

async function started(differs: Partial<ClusterSettings>): Promise<Observed> {
  const cluster = new Observed({
    style: "csp",
    storage: "memory",
    nodes: 3,
    clients: 4,
    batching: "on",
    delayMs: 0,
    loss: 0,
    electionTimeoutMs: 45,
    seed: 1,
    folder: "",
    ...differs,
  });
  onTestFinished(() => cluster.stop());
  await cluster.start();
  await awaitLeader(cluster);
  return cluster;
}

it.each(["csp", "threads"] as const)(
  "%s: counts a leader change, and applies retried commands once",
  async (style) => {
    const cluster = await started({ style });
    await cluster.load({ isMeasured: false, clients: 4, each: 1 });
    const { elections = 0 } = await cluster.traffic();
    // The followers get the next commands, but the leader never learns of it.
    cluster.deaf = await awaitLeader(cluster);
    const loading = cluster.load({ isMeasured: true, clients: 4, each: 3 });
    await expect
      .poll(async () => (await cluster.digests()).some(({ count }) => count > 4), {
        timeout: 20_000,
      })
      .toBe(true);
    cluster.deaf = 0;
    expect((await loading).commits).toBe(12);
    await settled(() => cluster.digests(), 16);
    expect((await cluster.traffic()).elections).toBeGreaterThan(elections);
  },
);

it("loses messages only while it is measured", async () => {
  const cluster = await started({ loss: 0.2 });
  const lostIn = async (isMeasured: boolean): Promise<number> => {
    const before = (await cluster.traffic()).messages - cluster.received;
    await cluster.load({ isMeasured, clients: 1, each: 30 });
    await settled(() => cluster.digests(), isMeasured ? 60 : 30);
    return (await cluster.traffic()).messages - cluster.received - before;
  };
  expect(await lostIn(false)).toBe(0);
  expect(await lostIn(true)).toBeGreaterThan(10);
});

it("ends a turn in which nothing commits, and reports the stall", async () => {
  const cluster = await started({ loss: 1 });
  const loaded = await cluster.load({ isMeasured: true, clients: 4, each: 1 });
  expect(loaded).toMatchObject({ commits: 4, hasStalled: true });
  await settled(() => cluster.digests(), 4);
});

it("draws losses at the given rate, independently for each link", () => {
  const counts = Array.from({ length: 100_000 }, (_, count) => count);
  const lost = counts.filter((count) => drawOf(7, 1, count) < 0.05);
  expect(lost.length / counts.length).toBeCloseTo(0.05, 2);
  expect(lost.filter((count) => drawOf(7, 2, count) < 0.05).length / lost.length).toBeCloseTo(
    0.05,
    1,
  );
});

it("a ledger that skips retries still notices a lost command", () => {
  const appliedCommands = new AppliedCommands(1, true);
  for (const sequence of [1, 1, 3]) appliedCommands.apply(commandOf(0, sequence));
  expect(appliedCommands.digest).toMatchObject({ count: 2, disorder: 1 });
});
