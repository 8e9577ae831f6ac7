// The known bugs of the simulator, with the conditions under which the rules alone show them, and two more that only
// these tests catch.

import { bugs as known } from "../../../src/raft/simulation/bugs.ts";
import type { FaultProfile } from "./chaos.ts";
import type { Faults } from "./cluster.ts";

export interface Bug {
  /** The faulty behaviour: a verb phrase that completes "a node that …". */
  readonly name: string;
  readonly faults: Faults;
  /** The profile that makes the conditions of the bug frequent, if it needs one. */
  readonly profile?: FaultProfile;
  /** The number of seeds within which the bug must be caught. */
  readonly seeds: number;
}

/** Profiles that expose bugs which random profiles would rarely show. */
export const profiles = {
  /** Leaders are deposed before they have replicated much, and replicate one entry at a time. */
  shortLeaderships: {
    voters: 3,
    spares: 0,
    weights: {
      deliver: 400,
      time: 20,
      work: 200,
      propose: 60,
      read: 0,
      lose: 20,
      repeat: 0,
      snapshot: 0,
      crash: 25,
      restart: 25,
      partition: 6,
      heal: 6,
      transfer: 0,
    },
    limits: { maxAppendEntries: 1 },
  },
  /** Isolated leaders continue to read while the others elect a new one. */
  isolatedReaders: {
    voters: 3,
    weights: { read: 120, partition: 30, time: 80 },
  },
  /** Nodes crash and restart while votes are in transit. Messages are lost, so several nodes start elections. */
  frequentReboots: {
    voters: 5,
    spares: 0,
    weights: {
      deliver: 300,
      time: 40,
      work: 200,
      propose: 10,
      read: 0,
      lose: 60,
      repeat: 0,
      snapshot: 0,
      crash: 30,
      restart: 60,
      partition: 6,
      heal: 6,
      transfer: 0,
    },
  },
  /** Followers fall behind a log that is purged at once, and old chunks of snapshots are delivered again. */
  lateSnapshots: {
    voters: 3,
    spares: 0,
    weights: {
      deliver: 200,
      time: 20,
      work: 200,
      propose: 60,
      read: 0,
      lose: 10,
      repeat: 150,
      snapshot: 60,
      crash: 5,
      restart: 20,
      partition: 4,
      heal: 20,
      transfer: 0,
    },
    limits: { keptEntries: 0, maxAppendEntries: 1 },
  },
  /** The membership changes all the time, and the network is often partitioned. */
  frequentMembershipChanges: {
    voters: 3,
    spares: 3,
    weights: {
      deliver: 400,
      time: 20,
      work: 200,
      propose: 30,
      read: 0,
      lose: 5,
      repeat: 0,
      snapshot: 0,
      crash: 4,
      restart: 20,
      partition: 10,
      heal: 10,
      transfer: 0,
      change: 30,
    },
  },
} as const satisfies Record<string, FaultProfile>;

const { frequentMembershipChanges: changes } = profiles;

/** By the first words of a bug's name. Any other bug is caught within 50 seeds of random profiles. */
const conditions: Readonly<Record<string, Pick<Bug, "profile" | "seeds">>> = {
  "forgets its vote": { profile: profiles.frequentReboots, seeds: 500 },
  "sends its vote": { seeds: 5 },
  acknowledges: { seeds: 5 },
  "commits an entry": { profile: profiles.shortLeaderships, seeds: 1000 },
  deletes: { seeds: 500 },
  "answers reads": { seeds: 500 },
  "relies on its lease": { profile: profiles.isolatedReaders, seeds: 200 },
  installs: { profile: profiles.lateSnapshots, seeds: 500 },
  "commits with a majority": { profile: changes, seeds: 1000 },
  elects: {
    profile: { ...changes, weights: { ...changes.weights, partition: 5, heal: 4, change: 100 } },
    seeds: 1000,
  },
};

export const bugs: readonly Bug[] = [
  // A forgotten term ends in a RangeOfStateError here, so it says nothing about the safety checks.
  // No disk is lost here, either; the tests of abstention, founding, origins and damage cover those rules.
  ...known
    .filter(
      ({ name }) =>
        !/^forgets its term|has lost its disk|empty log|refilled founder|old copy|lone founder|origin|second cluster/.test(
          name,
        ),
    )
    .map((bug) => ({
      name: bug.name,
      faults: bug,
      seeds: 50,
      ...Object.entries(conditions).find(([words]) => bug.name.startsWith(words))?.[1],
    })),
  {
    name: "loses its last entry when it restarts (figure 2)",
    faults: { corruptDisk: (disk) => void disk.entries.pop() },
    seeds: 50,
  },
  {
    name: "begins a membership change before the previous one is committed (4.1)",
    faults: { decisions: { mayChangeMembership: () => true } },
    profile: changes,
    seeds: 1000,
  },
];
