// The test cases of lab 3C of MIT's 6.5840: persistence over crashes and on unreliable networks.

import { expect } from "vitest";
import { pause, together } from "../../../src/raft/simulation/waiting.ts";
import { reliableNetwork } from "../../../src/raft/transport/memory.ts";
import { type Lab, type LabCase, reordering, SETTLE_MS, unreliable } from "./lab.ts";

/** Waits for up to 13 ms, or in one of ten cases for up to half a second. */
async function pauseBriefly(lab: Lab): Promise<void> {
  await pause(lab.chance(0.1) ? lab.draw(0, SETTLE_MS / 2) : lab.draw(0, 13));
}

/** Proposes a command to each connected server. Returns the leader. */
function proposeToAll(lab: Lab): number | null {
  for (const id of lab.connected) lab.propose(id);
  return lab.leaderNow();
}

/**
 * Crashes, disconnects and restarts servers while three clients propose commands. Checks that all servers have applied
 * the acknowledged ones in the end.
 */
async function churn(lab: Lab): Promise<void> {
  const answered: string[] = [];
  let isOver = false;
  const client = async () => {
    while (!isOver) {
      const value = lab.newValue();
      const leader = lab.leaderNow();
      if (leader !== null && (await lab.tryPropose(leader, value, 1_000))) answered.push(value);
      await pause(lab.draw(5, 80));
    }
  };
  const injectFaults = async () => {
    for (let round = 0; round < 20; round++) {
      if (lab.chance(0.2)) lab.disconnect(lab.pick(lab.ids));
      if (lab.chance(0.5)) {
        const id = lab.pick(lab.ids);
        await lab.start(id);
        lab.connect(id);
      }
      if (lab.chance(0.2)) await lab.crash(lab.pick(lab.ids));
      await pause(0.7 * SETTLE_MS);
    }
    isOver = true;
  };
  await together([injectFaults, client, client, client]);
  lab.cluster.network.faults = reliableNetwork;
  await lab.start(...lab.ids);
  lab.connect(...lab.ids);
  await lab.agree(lab.ids.length);
  expect(answered.length).toBeGreaterThan(0);
  for (const value of answered) expect(lab.appliedOn(value)).toBe(lab.ids.length);
}

export const persistence: readonly LabCase[] = [
  {
    name: "Persist1",
    title: "no command is lost when all servers, a leader or a follower restart",
    servers: 3,
    run: async (lab) => {
      const agreed = [await lab.agree(3)];
      await lab.crash(...lab.ids);
      await lab.start(...lab.ids);
      agreed.push(await lab.agree(3));
      const first = await lab.leader();
      await lab.crash(first);
      await lab.start(first);
      agreed.push(await lab.agree(3));
      const second = await lab.leader();
      await lab.crash(second);
      agreed.push(await lab.agree(2));
      await lab.start(second);
      agreed.push(await lab.agree(3));
      const follower = lab.pick(lab.others(await lab.leader()));
      await lab.crash(follower);
      agreed.push(await lab.agree(2));
      await lab.start(follower);
      agreed.push(await lab.agree(3));
      for (const value of agreed) expect(lab.appliedOn(value)).toBe(3);
    },
  },
  {
    name: "Persist2",
    title: "no command is lost when successive majorities share only one server",
    servers: 5,
    run: async (lab) => {
      const agreed: string[] = [];
      for (let round = 0; round < 5; round++) {
        agreed.push(await lab.agree(5));
        const leader = await lab.leader();
        const [a, b, c, d] = lab.others(leader) as [number, number, number, number];
        await lab.crash(a, b);
        agreed.push(await lab.agree(3));
        await lab.crash(leader, c, d);
        await lab.start(a, b);
        await pause(SETTLE_MS);
        await lab.start(c);
        agreed.push(await lab.agree(3));
        await lab.start(d, leader);
      }
      agreed.push(await lab.agree(5));
      for (const value of agreed) expect(lab.appliedOn(value)).toBe(5);
    },
  },
  {
    name: "Persist3",
    title: "no command is lost when a leader and a follower restart one after the other",
    servers: 3,
    run: async (lab) => {
      const agreed = [await lab.agree(3)];
      const leader = await lab.leader();
      const [one, other] = lab.others(leader) as [number, number];
      lab.disconnect(other);
      agreed.push(await lab.agree(2));
      await lab.crash(leader, one);
      lab.connect(other);
      await lab.start(leader);
      agreed.push(await lab.agree(2));
      await lab.start(one);
      agreed.push(await lab.agree(3));
      for (const value of agreed) expect(lab.appliedOn(value)).toBe(3);
    },
  },
  {
    name: "Figure8",
    title: "the servers agree after a thousand rounds in which leaders crash",
    servers: 5,
    run: async (lab) => {
      await lab.agree(1);
      for (let round = 0; round < 1_000; round++) {
        const leader = proposeToAll(lab);
        await pauseBriefly(lab);
        if (leader !== null) await lab.crash(leader);
        if (lab.cluster.up().length < 3) await lab.start(lab.pick(lab.cluster.down()).id);
      }
      await lab.start(...lab.ids);
      await lab.agree(5);
    },
  },
  {
    name: "UnreliableAgree",
    title: "the servers agree on a network that loses and delays messages",
    servers: 5,
    options: { network: unreliable },
    run: async (lab) => {
      const agreed: string[] = [];
      const agree = async () => {
        agreed.push(await lab.agree(1));
      };
      for (let round = 0; round < 50; round++) await together([agree, agree, agree, agree, agree]);
      lab.cluster.network.faults = reliableNetwork;
      await lab.agree(5);
      for (const value of agreed) expect(lab.appliedOn(value)).toBe(5);
    },
  },
  {
    name: "Figure8Unreliable",
    title: "the servers agree after a thousand rounds in which leaders are disconnected",
    servers: 5,
    options: { network: unreliable },
    run: async (lab) => {
      await lab.agree(1);
      for (let round = 0; round < 1_000; round++) {
        if (round === 200) lab.cluster.network.faults = reordering;
        const leader = proposeToAll(lab);
        await pauseBriefly(lab);
        if (leader !== null && lab.chance(0.5)) lab.disconnect(leader);
        if (lab.connected.length < 3) lab.connect(lab.pick(lab.ids));
      }
      lab.connect(...lab.ids);
      await lab.agree(5);
    },
  },
  {
    name: "ReliableChurn",
    title: "no acknowledged command is lost while servers crash and disconnect",
    servers: 5,
    run: churn,
  },
  {
    name: "UnreliableChurn",
    title:
      "no acknowledged command is lost while servers crash and disconnect, on an unreliable network",
    servers: 5,
    options: { network: unreliable },
    run: churn,
  },
];
