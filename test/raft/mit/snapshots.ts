// The test cases of lab 3D of MIT's 6.5840: log compaction.

import { expect } from "vitest";
import { type Lab, type LabCase, unreliable } from "./lab.ts";

const SNAPSHOT_INTERVAL = 10;
const MAX_LOG_BYTES = 2_000;
/** As in the lab, a leader keeps no entries for slow followers, nor for those that receive a snapshot. */
const limits = { keptEntries: 0, maxCatchUpBytes: 1 } as const;
const options = { snapshotEveryEntries: SNAPSHOT_INTERVAL, limits } as const;

/** Makes a server miss commands. */
interface Outage {
  readonly begin: (lab: Lab, id: number) => Promise<void>;
  readonly end: (lab: Lab, id: number) => Promise<void>;
}

const disconnection: Outage = {
  begin: async (lab, id) => lab.disconnect(id),
  end: async (lab, id) => lab.connect(id),
};

const crash: Outage = {
  begin: (lab, id) => lab.crash(id),
  end: (lab, id) => lab.start(id),
};

/** The lab's snapcommon: thirty rounds of many commands, each with an outage of one server, if given. */
async function rounds(lab: Lab, outage: Outage | null): Promise<void> {
  await lab.agree(3);
  for (let round = 0; round < 30; round++) {
    const leader = await lab.leader();
    const victim = round % 3 === 1 ? leader : lab.pick(lab.others(leader));
    await outage?.begin(lab, victim);
    const running = outage === null ? 3 : 2;
    await lab.agree(running);
    await proposeMany(lab);
    await lab.agree(running);
    for (const id of lab.connected) expect(lab.logBytes(id)).toBeLessThan(MAX_LOG_BYTES);
    await outage?.end(lab, victim);
    await lab.agree(3);
  }
}

async function proposeMany(lab: Lab): Promise<void> {
  const sender = await lab.leader();
  const count = Math.floor(lab.draw(SNAPSHOT_INTERVAL / 2, 1.5 * SNAPSHOT_INTERVAL));
  for (let n = 0; n < count; n++) lab.propose(sender);
}

/** Checks that a server has received a snapshot instead of single entries. */
function expectInstalled(lab: Lab): void {
  expect(lab.cluster.tally.restores).toBeGreaterThan(0);
}

export const snapshots: readonly LabCase[] = [
  {
    name: "SnapshotBasic",
    title: "snapshots keep the logs short",
    servers: 3,
    options,
    run: (lab) => rounds(lab, null),
  },
  {
    name: "SnapshotInstall",
    title: "servers that were disconnected receive snapshots",
    servers: 3,
    options,
    run: async (lab) => {
      await rounds(lab, disconnection);
      expectInstalled(lab);
    },
  },
  {
    name: "SnapshotInstallUnreliable",
    title: "servers that were disconnected receive snapshots on an unreliable network",
    servers: 3,
    options: { ...options, network: unreliable },
    run: async (lab) => {
      await rounds(lab, disconnection);
      expectInstalled(lab);
    },
  },
  {
    name: "SnapshotInstallCrash",
    title: "servers that crashed receive snapshots",
    servers: 3,
    options,
    run: async (lab) => {
      await rounds(lab, crash);
      expectInstalled(lab);
    },
  },
  {
    name: "SnapshotInstallUnCrash",
    title: "servers that crashed receive snapshots on an unreliable network",
    servers: 3,
    options: { ...options, network: unreliable },
    run: async (lab) => {
      await rounds(lab, crash);
      expectInstalled(lab);
    },
  },
  {
    name: "SnapshotAllCrash",
    title: "the cluster continues after all servers have restarted from snapshots",
    servers: 3,
    options,
    run: async (lab) => {
      const agreed = [await lab.agree(3)];
      for (let round = 0; round < 5; round++) {
        await proposeMany(lab);
        agreed.push(await lab.agree(3));
        const { commitIndex } = await lab.cluster.node(await lab.leader()).status();
        await lab.crash(...lab.ids);
        await lab.start(...lab.ids);
        agreed.push(await lab.agree(3));
        const after = await lab.cluster.node(await lab.leader()).status();
        expect(after.commitIndex).toBeGreaterThan(commitIndex);
      }
      for (const value of agreed) expect(lab.appliedOn(value)).toBe(3);
    },
  },
  {
    name: "SnapshotInit",
    title: "servers that have restarted from a snapshot still have it after the next crash",
    servers: 3,
    options,
    run: async (lab) => {
      const agreed: string[] = [];
      for (let n = 0; n < 2 * SNAPSHOT_INTERVAL; n++) agreed.push(await lab.agree(3));
      for (let crashes = 0; crashes < 2; crashes++) {
        await lab.crash(...lab.ids);
        await lab.start(...lab.ids);
        agreed.push(await lab.agree(3));
      }
      for (const id of lab.ids)
        expect((await lab.cluster.node(id).status()).snapshotIndex).toBeGreaterThan(0);
      for (const value of agreed) expect(lab.appliedOn(value)).toBe(3);
    },
  },
];
