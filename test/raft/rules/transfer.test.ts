// Leadership transfers (thesis 3.10).

import { describe, expect, it } from "vitest";
import {
  ConfigurationError,
  changeJointly,
  changeSimply,
  currentConfiguration,
  heartbeatTimeout,
  NotLeaderError,
  propose,
  type Raft,
  receive,
  TransferInProgressError,
  transferLeadership,
  unreachable,
} from "../../../src/raft/rules/index.ts";
import { Cluster } from "./cluster.ts";
import {
  accept,
  acceptAll,
  answerHeartbeat,
  bytes,
  drain,
  electionTimeoutMs,
  heartbeatFrom,
  makeCandidate,
  makeSettledLeader,
  ofKind,
  startMs,
  startNode,
} from "./one-node.ts";

function timeoutsNow(raft: Raft): number[] {
  return ofKind(drain(raft).messages, "timeoutNow").map(({ to }) => to);
}

describe("the choice of a successor", () => {
  /** Returns a leader whose follower 2 has a longer log than follower 3, after heartbeats that the given nodes answer. */
  function leaderAfter(...rounds: number[][]): Raft {
    const raft = makeSettledLeader(startNode());
    const last = propose(raft, bytes("x"));
    drain(raft);
    accept(raft, 2, last);
    for (const answering of rounds) {
      heartbeatTimeout(raft, startMs);
      for (const node of answering) answerHeartbeat(raft, node);
    }
    return raft;
  }

  it("falls on the longer log, even if the reply to the latest heartbeat is outstanding", () => {
    expect(transferLeadership(leaderAfter([2, 3], [2, 3], [3]), null, startMs)).toBe(2);
  });

  it("passes over a follower that has missed a heartbeat, unless all have", () => {
    expect(transferLeadership(leaderAfter([3], [3]), null, startMs)).toBe(3);
    expect(transferLeadership(leaderAfter([3], [], []), null, startMs)).toBe(2);
  });

  it("passes over a follower that the transport has reported unreachable", () => {
    const raft = leaderAfter([2, 3]);
    unreachable(raft, 2);
    expect(transferLeadership(raft, null, startMs)).toBe(3);
  });

  it("falls on the follower that has answered the latest heartbeat, if the logs are equal", () => {
    const raft = leaderAfter([3]);
    acceptAll(raft);
    expect(transferLeadership(raft, null, startMs)).toBe(3);
  });
});

describe("thesis 3.10: leadership transfer", () => {
  it("step 1: the leader rejects new requests", () => {
    const raft = makeSettledLeader(startNode());
    transferLeadership(raft, 2, startMs);
    expect(() => propose(raft, bytes("x"))).toThrow(TransferInProgressError);
    expect(() => propose(raft, bytes("x"))).toThrow("leadership is being transferred to node 2");
    expect(() => changeSimply(raft, [{ kind: "remove", node: 3 }], startMs)).toThrow(
      TransferInProgressError,
    );
  });

  it("step 2: the leader first brings the target's log up to date", () => {
    const raft = makeSettledLeader(startNode());
    const last = propose(raft, bytes("x"));
    transferLeadership(raft, 2, startMs);
    const { messages } = drain(raft);
    expect(ofKind(messages, "timeoutNow")).toEqual([]);
    expect(ofKind(messages, "append").map(({ to }) => to)).toContain(2);
    accept(raft, 3, last);
    expect(timeoutsNow(raft)).toEqual([]);
    accept(raft, 2, last);
    expect(timeoutsNow(raft)).toEqual([2]);
  });

  it("step 3: the leader sends TimeoutNow at once if the target is up to date", () => {
    const raft = makeSettledLeader(startNode());
    transferLeadership(raft, 2, startMs);
    expect(timeoutsNow(raft)).toEqual([2]);
  });

  it("step 3: the target starts an election at once, without a pre-vote", () => {
    const raft = startNode({ terms: [1] });
    receive(raft, heartbeatFrom(2, 1, 1), startMs);
    drain(raft);
    receive(raft, { kind: "timeoutNow", from: 2, to: 1, term: 1 }, startMs);
    expect([raft.role, raft.term]).toEqual(["candidate", 2]);
    const votes = ofKind(drain(raft).messages, "vote");
    expect(votes.map(({ to, cause }) => [to, cause])).toEqual([
      [2, "transfer"],
      [3, "transfer"],
    ]);
  });

  it("a transfer succeeds at once, although all nodes hear the leader", () => {
    const cluster = new Cluster({ seed: 1, voters: [1, 2, 3, 4, 5] });
    const leader = cluster.elect(1);
    cluster.act(leader, "hands over", (raft) => transferLeadership(raft, 4, cluster.nowMs));
    cluster.quiesce();
    expect(cluster.nodes.map(({ raft }) => [raft.leader, raft.term])).toEqual(
      new Array(5).fill([4, 2]),
    );
  });

  it("a transfer is abandoned after an election timeout, and the leader accepts requests again", () => {
    const raft = makeSettledLeader(startNode());
    propose(raft, bytes("x"));
    transferLeadership(raft, 2, startMs);
    heartbeatTimeout(raft, startMs + electionTimeoutMs - 1);
    expect(raft.transfer?.target).toBe(2);
    heartbeatTimeout(raft, startMs + electionTimeoutMs);
    expect(raft.transfer).toBeNull();
    expect(propose(raft, bytes("y"))).toBe(3);
  });

  it("the leader repeats TimeoutNow after each heartbeat reply of the target", () => {
    const raft = makeSettledLeader(startNode());
    transferLeadership(raft, 2, startMs);
    drain(raft);
    for (const from of [3, 2]) {
      answerHeartbeat(raft, from, raft.round, startMs + 20);
      expect(timeoutsNow(raft)).toEqual(from === 2 ? [2] : []);
    }
  });

  it("a repeated request changes nothing, and one to another node is rejected", () => {
    const raft = makeSettledLeader(startNode());
    transferLeadership(raft, 2, startMs);
    transferLeadership(raft, 2, startMs + 50);
    expect(raft.transfer?.sinceMs).toBe(startMs);
    expect(() => transferLeadership(raft, 3, startMs)).toThrow(TransferInProgressError);
  });

  it.each([
    ["itself", 1, "node 1 is already the leader"],
    ["a learner", 4, "node 4 is not a voter"],
    ["an unknown node", 9, "node 9 is not a voter"],
  ])("a transfer to %s is rejected", (_who, target, text) => {
    const raft = makeSettledLeader(startNode({ learners: [4] }));
    expect(() => transferLeadership(raft, target, startMs)).toThrow(ConfigurationError);
    expect(() => transferLeadership(raft, target, startMs)).toThrow(text);
    expect(raft.transfer).toBeNull();
  });

  it("a transfer by another node than the leader is rejected", () => {
    expect(() => transferLeadership(startNode(), 2, startMs)).toThrow(NotLeaderError);
  });

  it("the leader leaves a joint configuration only after a transfer has been abandoned", () => {
    const cluster = new Cluster({ seed: 1, voters: [1, 2, 3] });
    const leader = cluster.elect(1);
    for (const other of [1, 2]) cluster.cutOff(3, other);
    const leave3 = [{ kind: "remove", node: 3 } as const];
    cluster.act(leader, "leaves 3 by the joint way", (raft) =>
      changeJointly(raft, leave3, "automatic", cluster.nowMs),
    );
    cluster.act(leader, "hands over to 3", (raft) => transferLeadership(raft, 3, cluster.nowMs));
    cluster.quiesce();
    // It leaves the joint configuration only when the transfer has been abandoned.
    expect(currentConfiguration(leader.raft).outgoing).toEqual([1, 2, 3]);
    cluster.nowMs += electionTimeoutMs;
    cluster.act(leader, "beats", (raft) => heartbeatTimeout(raft, cluster.nowMs));
    expect(currentConfiguration(leader.raft).voters).toEqual([1, 2]);
    expect(currentConfiguration(leader.raft).outgoing).toEqual([]);
    expect(leader.raft.transfer).toBeNull();
  });

  it("TimeoutNow has an effect only on followers that are voters, and only from their leader", () => {
    const follower = startNode({ terms: [1] });
    receive(follower, heartbeatFrom(2, 1, 1), startMs);
    receive(follower, { kind: "timeoutNow", from: 3, to: 1, term: 1 }, startMs);
    expect(follower.role).toBe("follower");
    const learner = startNode({ voters: [2, 3], learners: [1], terms: [1] });
    receive(learner, heartbeatFrom(2, 1, 1), startMs);
    receive(learner, { kind: "timeoutNow", from: 2, to: 1, term: 1 }, startMs);
    expect(learner.role).toBe("follower");
    const candidate = startNode();
    makeCandidate(candidate);
    receive(candidate, { kind: "timeoutNow", from: 2, to: 1, term: 1 }, startMs);
    expect([candidate.role, candidate.term]).toEqual(["candidate", 1]);
  });

  it("a deposed leader discards the transfer", () => {
    const raft = makeSettledLeader(startNode());
    transferLeadership(raft, 2, startMs);
    drain(raft);
    receive(raft, heartbeatFrom(2, 1, 2), startMs);
    expect([raft.role, raft.leader, raft.transfer, raft.leaseGivenUp]).toEqual([
      "follower",
      2,
      null,
      false,
    ]);
    expect(acceptAll(raft).messages.map(({ kind }) => kind)).toEqual(["heartbeatReply"]);
  });
});
