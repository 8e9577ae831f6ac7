// Known bugs of Raft implementations, which test the checks. A bug is either a wrong decision or a disk that loses
// data; everything else is correct.

import { decisions, majorityTally, majorityValue } from "../../../src/raft/rules/index.ts";
import { isUpToDate } from "../../../src/raft/rules/replication/log.ts";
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

export const bugs: readonly Bug[] = [
  {
    name: "votes for a candidate with a shorter log (5.4.1)",
    faults: {
      decisions: {
        mayVote: (votedFor, candidate) => votedFor === null || votedFor === candidate,
        wouldVote: () => true,
      },
    },
    seeds: 50,
  },
  {
    name: "votes twice in a term (5.2)",
    faults: { decisions: { mayVote: (_vote, _candidate, ...logs) => isUpToDate(...logs) } },
    seeds: 50,
  },
  {
    name: "forgets its vote when it restarts (3.8)",
    faults: {
      corruptDisk: (disk) => {
        disk.hardState = { ...disk.hardState, votedFor: null };
      },
    },
    profile: profiles.frequentReboots,
    seeds: 500,
  },
  {
    name: "sends its vote before it is on disk (3.8)",
    faults: {
      decisions: {
        waitsForDisk: (message) => message.kind !== "voteReply" && decisions.waitsForDisk(message),
      },
    },
    seeds: 5,
  },
  {
    name: "acknowledges entries before they are on disk (figure 2)",
    faults: {
      decisions: {
        waitsForDisk: (message) =>
          message.kind !== "appendAccepted" && decisions.waitsForDisk(message),
      },
    },
    seeds: 5,
  },
  {
    name: "loses its last entry when it restarts (figure 2)",
    faults: {
      corruptDisk: (disk) => {
        disk.entries.pop();
      },
    },
    seeds: 50,
  },
  {
    name: "commits an entry of an earlier term by counting replicas (5.4.2, figure 8)",
    faults: { decisions: { mayCommit: (entryTerm) => entryTerm !== undefined } },
    profile: profiles.shortLeaderships,
    seeds: 1000,
  },
  {
    name: "commits entries that only half of the voters have (5.3)",
    faults: {
      decisions: {
        agreedValue: ({ voters }, valueOf) =>
          voters.map(valueOf).sort((one, other) => other - one)[
            Math.max(0, Math.floor(voters.length / 2) - 1)
          ] as number,
      },
    },
    seeds: 50,
  },
  {
    name: "deletes entries that match the leader's log (5.3)",
    faults: { decisions: { conflicts: () => true } },
    seeds: 500,
  },
  {
    name: "keeps entries that conflict with the leader's log (5.3)",
    faults: { decisions: { conflicts: () => false } },
    seeds: 50,
  },
  {
    name: "does not ignore vote requests while it has a leader (4.2.3)",
    faults: { decisions: { hasRecentLeader: () => false } },
    seeds: 50,
  },
  {
    name: "answers reads without a quorum (6.4)",
    faults: { decisions: { confirmedRound: () => Number.POSITIVE_INFINITY } },
    seeds: 500,
  },
  {
    name: "relies on its lease for too long (6.4.1)",
    faults: { decisions: { leaseEndMs: (sentMs, timeoutMs) => sentMs + 10 * timeoutMs } },
    profile: profiles.isolatedReaders,
    seeds: 200,
  },
  {
    name: "installs a stale snapshot (7)",
    faults: { decisions: { snapshotAdvances: () => true } },
    profile: profiles.lateSnapshots,
    seeds: 500,
  },
  {
    name: "commits with a majority of only the new voters during joint consensus (6)",
    faults: {
      decisions: { agreedValue: ({ voters }, valueOf) => majorityValue(voters, valueOf) },
    },
    profile: profiles.frequentMembershipChanges,
    seeds: 1000,
  },
  {
    name: "elects a leader with a majority of only the new voters during joint consensus (6)",
    faults: {
      decisions: { electionTally: ({ voters }, voteOf) => majorityTally(voters, voteOf) },
    },
    profile: {
      ...profiles.frequentMembershipChanges,
      weights: { ...profiles.frequentMembershipChanges.weights, partition: 12 },
    },
    seeds: 1000,
  },
  {
    name: "begins a membership change before the previous one is committed (4.1)",
    faults: { decisions: { mayChangeMembership: () => true } },
    profile: profiles.frequentMembershipChanges,
    seeds: 1000,
  },
];
