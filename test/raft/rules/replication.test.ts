// Log replication on the leader (Raft paper 5.3), with pipelining and its limits (thesis 10.2.1).

import { describe, expect, it } from "vitest";
import {
  type Append,
  broadcastCommit,
  heartbeatTimeout,
  LimitError,
  type Message,
  MessageError,
  NotLeaderError,
  propose,
  receive,
  takeEffects,
  unreachable,
} from "../../../src/raft/rules/index.ts";
import { Cluster } from "./cluster.ts";
import {
  accept,
  acceptAll,
  answerHeartbeat,
  appendFrom,
  appendsTo,
  bytes,
  drain,
  heartbeatFrom,
  logOf,
  makeLeader,
  makeSettledLeader,
  ofKind,
  rejectAppend,
  startMs,
  startNode,
} from "./one-node.ts";

function indexesOf({ entries }: Append): number[] {
  return entries.map(({ index }) => index);
}

describe("section 5.3: the leader", () => {
  it("appends a command to its log with its own term, and sends it to all", () => {
    const raft = makeSettledLeader(startNode({ terms: [1, 1], term: 4 }));
    expect(propose(raft, bytes("x"))).toBe(4);
    const entry = { index: 4, term: 5, kind: "command", data: bytes("x") };
    expect(drain(raft).messages).toEqual(
      [2, 3].map((to) => ({
        kind: "append",
        from: 1,
        to,
        term: 5,
        prevIndex: 3,
        prevTerm: 5,
        entries: [entry],
        commit: 3,
        origin: "000003e8",
      })),
    );
  });

  it("is the only node that accepts commands; others name it in their error", () => {
    const raft = startNode();
    expect(() => propose(raft, bytes("x"))).toThrow(
      "node 1 is a follower, not the leader; the leader is not known",
    );
    receive(raft, heartbeatFrom(2, 1, 1), startMs);
    expect(() => propose(raft, bytes("x"))).toThrow(
      "node 1 is a follower, not the leader; the leader is node 2",
    );
    expect(() => propose(raft, bytes("x"))).toThrow(NotLeaderError);
    expect(raft.log.entries).toEqual([]);
  });

  it("never overwrites or deletes its own entries (leader append-only)", () => {
    const raft = startNode({ terms: [1, 2, 2] });
    makeLeader(raft);
    const before = [...raft.log.entries];
    receive(raft, appendFrom(2, 1, 2, { prevIndex: 0, entries: logOf([1]) }), startMs);
    rejectAppend(raft, 2, 3, 1, 1);
    propose(raft, bytes("x"));
    expect(raft.log.entries.slice(0, before.length)).toEqual(before);
  });

  it("continues after the last matching entry when a follower rejects an append", () => {
    const raft = startNode({ terms: [1, 1, 2, 2] });
    makeLeader(raft);
    rejectAppend(raft, 2, 4, 2, 1);
    const [probe] = appendsTo(raft, 2);
    expect([probe?.prevIndex, probe?.prevTerm, indexesOf(probe as Append)]).toEqual([
      2,
      1,
      [3, 4, 5],
    ]);
  });

  it("repeats an unanswered probe after each heartbeat reply", () => {
    const raft = startNode({ terms: [1] });
    makeLeader(raft);
    for (let beat = 1; beat <= 3; beat++) {
      heartbeatTimeout(raft, startMs + beat);
      expect(appendsTo(raft, 2)).toEqual([]);
      answerHeartbeat(raft, 2, beat, startMs + beat);
      expect(appendsTo(raft, 2).map(indexesOf)).toEqual([[2]]);
    }
  });

  it("rejects an acknowledgement of entries that it does not have", () => {
    const raft = makeSettledLeader(startNode());
    expect(() => accept(raft, 2, 7)).toThrow(
      new MessageError("node 2 acknowledged entry 7, but the log ends at 1"),
    );
    expect(raft.commitIndex).toBe(1);
  });

  it("ignores acknowledgements that are outdated, duplicated or from unknown nodes", () => {
    const raft = makeSettledLeader(startNode());
    for (let i = 0; i < 3; i++) propose(raft, bytes("x"));
    drain(raft);
    for (const match of [3, 2, 3, 1]) accept(raft, 2, match);
    accept(raft, 9, 4);
    expect(raft.progress.get(2)?.matchIndex).toBe(3);
    expect(raft.commitIndex).toBe(3);
  });
});

describe("thesis 10.2.1: pipelining and its limits", () => {
  it("a leader sends one append as a probe, and pipelines further ones once it is accepted", () => {
    const raft = startNode({ options: { maxAppendEntries: 1 } });
    makeLeader(raft);
    for (let i = 0; i < 3; i++) propose(raft, bytes("x"));
    expect(appendsTo(raft, 2)).toEqual([]);
    accept(raft, 2, 1);
    expect(appendsTo(raft, 2).map(indexesOf)).toEqual([[2], [3], [4]]);
  });

  it("an append has all entries that were proposed before it is sent, up to the limit", () => {
    const raft = makeSettledLeader(startNode({ options: { maxAppendEntries: 3 } }));
    for (let i = 0; i < 5; i++) propose(raft, bytes("x"));
    expect(appendsTo(raft, 2).map(indexesOf)).toEqual([
      [2, 3, 4],
      [5, 6],
    ]);
  });

  it("an append has at most maxAppendBytes, unless it has only one entry", () => {
    const raft = makeSettledLeader(startNode({ options: { maxAppendBytes: 300 } }));
    for (const size of [100, 100, 100, 500, 10]) propose(raft, new Uint8Array(size));
    expect(appendsTo(raft, 2).map(indexesOf)).toEqual([[2, 3], [4], [5], [6]]);
  });

  it("a leader has at most maxInflightAppends unacknowledged appends per follower", () => {
    const options = { maxAppendEntries: 1, maxInflightAppends: 2 };
    const raft = makeSettledLeader(startNode({ options }));
    for (let i = 0; i < 4; i++) propose(raft, bytes("x"));
    expect(appendsTo(raft, 2).map(indexesOf)).toEqual([[2], [3]]);
    accept(raft, 2, 2);
    expect(appendsTo(raft, 2).map(indexesOf)).toEqual([[4]]);
    accept(raft, 2, 4);
    expect(appendsTo(raft, 2).map(indexesOf)).toEqual([[5]]);
  });

  it("a leader stops sending once maxInflightBytes are unacknowledged", () => {
    const options = { maxAppendEntries: 1, maxInflightBytes: 250, maxAppendBytes: 200 };
    const raft = makeSettledLeader(startNode({ options }));
    for (let i = 0; i < 4; i++) propose(raft, new Uint8Array(100));
    expect(appendsTo(raft, 2).map(indexesOf)).toEqual([[2], [3]]);
    accept(raft, 2, 3);
    expect(appendsTo(raft, 2).map(indexesOf)).toEqual([[4], [5]]);
  });

  it("an empty append detects that all appends in flight were lost", () => {
    const options = { maxAppendEntries: 1, maxInflightAppends: 2 };
    const raft = makeSettledLeader(startNode({ options }));
    for (let i = 0; i < 4; i++) propose(raft, bytes("x"));
    drain(raft);
    heartbeatTimeout(raft, startMs + 1);
    drain(raft);
    answerHeartbeat(raft, 2, 1, startMs + 1);
    expect(appendsTo(raft, 2).map(({ prevIndex, entries }) => [prevIndex, entries.length])).toEqual(
      [[3, 0]],
    );
    rejectAppend(raft, 2, 3, 1, 1);
    expect(appendsTo(raft, 2).map(indexesOf)).toEqual([[2]]);
    accept(raft, 2, 2);
    expect(appendsTo(raft, 2).map(indexesOf)).toEqual([[3], [4]]);
  });

  it("one heartbeat detects a lost append even if an earlier one is acknowledged meanwhile", () => {
    const raft = makeSettledLeader(startNode({ options: { maxAppendEntries: 1 } }));
    for (let i = 0; i < 2; i++) propose(raft, bytes("x"));
    drain(raft);
    heartbeatTimeout(raft, startMs + 1);
    accept(raft, 2, 2);
    answerHeartbeat(raft, 2, 1, startMs + 1);
    expect(appendsTo(raft, 2)).toMatchObject([{ prevIndex: 3, entries: [] }]);
  });

  it("a leader probes a follower again after the transport could not reach it", () => {
    const raft = makeSettledLeader(startNode());
    propose(raft, bytes("x"));
    drain(raft);
    unreachable(raft, 2);
    unreachable(raft, 9);
    propose(raft, bytes("y"));
    expect(raft.progress.get(2)?.state).toBe("probe");
    expect(appendsTo(raft, 2)).toEqual([]);
    accept(raft, 2, 1);
    expect(appendsTo(raft, 2).map(indexesOf)).toEqual([[2, 3]]);
  });

  it("replicate sends several appends to a follower if one does not hold all entries", () => {
    const raft = makeSettledLeader(startNode({ options: { maxAppendEntries: 1 } }));
    for (let i = 0; i < 2; i++) propose(raft, bytes("x"));
    expect(takeEffects(raft).messages).toEqual([]);
    expect(appendsTo(raft, 3).map(indexesOf)).toEqual([[2], [3]]);
    expect(appendsTo(raft, 3)).toEqual([]);
  });

  it("a new commit index is sent with the next append, or by broadcastCommit in a heartbeat", () => {
    const raft = makeSettledLeader(startNode());
    const notices = () => {
      broadcastCommit(raft);
      const beats = ofKind(drain(raft).messages, "heartbeat");
      return beats.map(({ to, commit, round }) => [to, commit, round]);
    };
    notices();
    propose(raft, bytes("x"));
    drain(raft);
    accept(raft, 2, 2);
    expect(drain(raft).messages).toEqual([]);
    expect(notices()).toEqual([[2, 2, 0]]);
    expect(notices()).toEqual([]);
    accept(raft, 3, 2);
    expect(notices()).toEqual([[3, 2, 0]]);
    propose(raft, bytes("y"));
    drain(raft);
    accept(raft, 2, 3);
    propose(raft, bytes("z"));
    expect(notices()).toEqual([]);
    expect(raft.progress.get(2)?.sentCommit).toBe(3);
  });

  it("a follower does not answer the heartbeat of broadcastCommit", () => {
    const follower = startNode();
    const entries = logOf([1]);
    receive(follower, appendFrom(2, 1, 1, { entries }), startMs);
    drain(follower);
    receive(follower, { ...heartbeatFrom(2, 1, 1, 1), round: 0 } as Message, startMs);
    expect([follower.commitIndex, drain(follower).messages]).toEqual([1, []]);
  });

  it("a leader rejects commands that are too large or exceed the limit of uncommitted bytes", () => {
    const options = { maxCommandBytes: 100, maxUncommittedBytes: 300 };
    const raft = makeSettledLeader(startNode({ options }));
    expect(() => propose(raft, new Uint8Array(101))).toThrow(
      new LimitError("bytes of a command", 101, 100),
    );
    for (let i = 0; i < 2; i++) propose(raft, new Uint8Array(100));
    expect(() => propose(raft, new Uint8Array(100))).toThrow(
      "uncommitted bytes: 364 is over the limit of 300",
    );
    drain(raft);
    acceptAll(raft);
    expect(raft.uncommittedBytes).toBe(0);
    expect(propose(raft, new Uint8Array(100))).toBe(4);
  });

  it("uncommitted entries of earlier leaders count, and one command is always allowed", () => {
    const options = { maxUncommittedBytes: 50, maxCommandBytes: 100 };
    const raft = startNode({ terms: [1, 1, 1], options });
    makeLeader(raft);
    expect(() => propose(raft, bytes("x"))).toThrow(LimitError);
    acceptAll(raft);
    expect(propose(raft, new Uint8Array(100))).toBe(5);
  });
});

describe("a cluster", () => {
  it("replicates, commits and applies commands on all nodes (figure 1)", () => {
    const cluster = new Cluster({ seed: 1, voters: [1, 2, 3, 4, 5] });
    const leader = cluster.elect(1);
    for (const text of ["a", "b", "c"])
      cluster.act(leader, "proposes", (raft) => propose(raft, bytes(text)));
    cluster.quiesce();
    expect(cluster.nodes.map(({ machine }) => machine.commands)).toEqual(
      new Array(5).fill(["a", "b", "c"]),
    );
  });

  it("brings a node that was isolated for a long time up to date", () => {
    const cluster = new Cluster({ seed: 1, voters: [1, 2, 3] });
    const leader = cluster.elect(1);
    for (const other of [1, 2]) cluster.cutOff(3, other);
    for (let i = 0; i < 50; i++)
      cluster.act(leader, "proposes", (raft) => propose(raft, bytes(`${i}`)));
    cluster.quiesce();
    expect(cluster.node(3).machine.commands).toEqual([]);
    cluster.cut.clear();
    expect(
      cluster.runWithoutFaults(500, () => cluster.node(3).machine.commands.length === 50),
    ).toBe(true);
  });
});
