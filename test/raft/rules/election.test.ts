// Terms, roles and elections: Raft paper 5.1, 5.2 and 5.4.1.

import { describe, expect, it } from "vitest";
import {
  BrokenSafetyError,
  configurationOf,
  electionTimeout,
  type Message,
  MessageError,
  noConfiguration,
  receive,
} from "../../../src/raft/rules/index.ts";
import { becomeCandidate, becomeFollower, becomeLeader } from "../../../src/raft/rules/roles.ts";
import {
  accept,
  appendFrom,
  drain,
  electionTimeoutMs,
  heartbeatFrom,
  makeCandidate,
  makeLeader,
  ofKind,
  startMs,
  startNode,
  voteFrom,
} from "./one-node.ts";

describe("section 5.1: terms and roles", () => {
  it("a server starts as a follower", () => {
    const raft = startNode({ terms: [1, 2] });
    expect([raft.role, raft.term, raft.leader]).toEqual(["follower", 2, null]);
  });

  it.each([
    ["a follower", (raft: ReturnType<typeof startNode>) => raft],
    ["a candidate", (raft: ReturnType<typeof startNode>) => (makeCandidate(raft), raft)],
    ["a leader", (raft: ReturnType<typeof startNode>) => (makeLeader(raft), raft)],
  ])("%s that sees a later term adopts it and becomes a follower", (_who, prepare) => {
    const raft = prepare(startNode({ terms: [1] }));
    receive(raft, appendFrom(2, 1, 9), startMs);
    expect([raft.role, raft.term, raft.leader, raft.votedFor]).toEqual(["follower", 9, 2, null]);
  });

  it("a candidate that has become a follower ignores late votes of the same term", () => {
    const raft = startNode();
    makeCandidate(raft);
    receive(raft, appendFrom(2, 1, 1), startMs);
    for (const from of [2, 3])
      receive(raft, { kind: "voteReply", from, to: 1, term: 1, granted: true }, startMs);
    expect([raft.role, raft.term, raft.leader]).toEqual(["follower", 1, 2]);
  });

  it("a leader steps down if a reply has a later term", () => {
    const raft = startNode();
    makeLeader(raft);
    receive(
      raft,
      { kind: "appendRejected", from: 2, to: 1, term: 7, prevIndex: 0, hintIndex: 0, hintTerm: 0 },
      startMs,
    );
    expect([raft.role, raft.term, raft.leader]).toEqual(["follower", 7, null]);
  });

  it.each([
    ["vote", voteFrom(2, 1, 2), { kind: "voteReply", term: 3, granted: false }],
    [
      "pre-vote",
      { kind: "preVote", from: 2, to: 1, term: 2, lastIndex: 9, lastTerm: 2 },
      { kind: "preVoteReply", term: 3, granted: false },
    ],
    ["append", appendFrom(2, 1, 2), { kind: "appendRejected", term: 3 }],
    ["heartbeat", heartbeatFrom(2, 1, 2), { kind: "appendRejected", term: 3 }],
  ] as [string, Message, Partial<Message>][])(
    "a stale %s is rejected, and its sender learns the current term",
    (_what, message, answer) => {
      const raft = startNode({ term: 3 });
      receive(raft, message, startMs);
      expect(raft.term).toBe(3);
      expect(raft.leader).toBeNull();
      expect(drain(raft).messages).toEqual([expect.objectContaining({ ...answer, to: 2 })]);
    },
  );

  it("a stale reply changes nothing and gets no reply", () => {
    const raft = startNode({ term: 3 });
    for (const kind of ["voteReply", "preVoteReply"] as const)
      receive(raft, { kind, from: 2, to: 1, term: 2, granted: true }, startMs);
    receive(raft, { kind: "appendAccepted", from: 2, to: 1, term: 2, matchIndex: 9 }, startMs);
    receive(raft, { kind: "timeoutNow", from: 2, to: 1, term: 2 }, startMs);
    expect(drain(raft).messages).toEqual([]);
    expect([raft.role, raft.term]).toEqual(["follower", 3]);
  });

  it("roles change only as in figure 4", () => {
    const follower = startNode();
    expect(() => becomeLeader(follower)).toThrow("node 1, a follower, would become leader");
    const leader = startNode();
    makeLeader(leader);
    expect(() => becomeCandidate(leader)).toThrow(BrokenSafetyError);
    expect(() => becomeFollower(leader, 0, null)).toThrow("node 1 would go back to term 0");
  });

  it("a message for another node or from the node itself is refused", () => {
    const raft = startNode();
    expect(() => receive(raft, voteFrom(2, 3, 5), startMs)).toThrow(
      new MessageError("node 1 received a vote from node 2 to node 3"),
    );
    expect(() => receive(raft, voteFrom(1, 1, 5), startMs)).toThrow(MessageError);
    expect(raft.term).toBe(0);
  });
});

describe("section 5.2: leader election", () => {
  it("a candidate increments its term, votes for itself and requests the votes of all others", () => {
    const raft = startNode({ voters: [1, 2, 3, 4, 5], terms: [1, 1, 2] });
    const { messages } = makeCandidate(raft);
    expect([raft.role, raft.term, raft.votedFor]).toEqual(["candidate", 3, 1]);
    expect(messages).toEqual([2, 3, 4, 5].map((to) => voteFrom(1, to, 3, 3, 2)));
  });

  it.each([
    [1, [], "leader"],
    [3, [true], "leader"],
    [3, [false], "candidate"],
    [3, [false, false], "follower"],
    [5, [true], "candidate"],
    [5, [true, true], "leader"],
    [5, [false, true, false], "candidate"],
    [5, [false, false, false], "follower"],
    [4, [true], "candidate"],
    [4, [true, true], "leader"],
    [4, [false, false], "follower"],
  ] as [number, boolean[], string][])(
    "a candidate among %i voters that gets the replies %j is then a %s",
    (size, answers, role) => {
      const raft = startNode({ voters: Array.from({ length: size }, (_, i) => i + 1), terms: [1] });
      makeCandidate(raft);
      answers.forEach((granted, i) => {
        receive(raft, { kind: "voteReply", from: i + 2, to: 1, term: 2, granted }, startMs);
      });
      drain(raft);
      expect(raft.role).toBe(role);
    },
  );

  it("only the first reply of a voter counts", () => {
    const raft = startNode({ voters: [1, 2, 3, 4, 5], terms: [1] });
    makeCandidate(raft);
    const granted: Message = { kind: "voteReply", from: 2, to: 1, term: 2, granted: true };
    receive(raft, granted, startMs);
    receive(raft, granted, startMs);
    expect(raft.role).toBe("candidate");
    receive(raft, { ...granted, from: 3 }, startMs);
    expect(raft.role).toBe("leader");
  });

  it("the votes of learners and unknown nodes do not count", () => {
    const raft = startNode({ voters: [1, 2, 3], learners: [4] });
    makeCandidate(raft);
    for (const from of [4, 9])
      receive(raft, { kind: "voteReply", from, to: 1, term: 1, granted: true }, startMs);
    expect(raft.role).toBe("candidate");
  });

  it("a server votes for the first candidate of a term, and repeats this vote on request", () => {
    const raft = startNode();
    receive(raft, voteFrom(2, 1, 1), startMs);
    receive(raft, voteFrom(3, 1, 1), startMs);
    receive(raft, voteFrom(2, 1, 1), startMs);
    expect(
      ofKind(drain(raft).messages, "voteReply").map(({ to, granted }) => [to, granted]),
    ).toEqual([
      [2, true],
      [3, false],
      [2, true],
    ]);
    expect(raft.votedFor).toBe(2);
  });

  it("a server can vote again in a new term", () => {
    const raft = startNode({ term: 4, votedFor: 2 });
    receive(raft, voteFrom(3, 1, 4), startMs);
    receive(raft, voteFrom(3, 1, 5), startMs);
    expect(
      ofKind(drain(raft).messages, "voteReply").map(({ term, granted }) => [term, granted]),
    ).toEqual([
      [4, false],
      [5, true],
    ]);
  });

  it("a candidate becomes a follower if another node is leader of its term", () => {
    for (const message of [appendFrom(2, 1, 1), heartbeatFrom(2, 1, 1)]) {
      const raft = startNode();
      makeCandidate(raft);
      receive(raft, message, startMs);
      expect([raft.role, raft.leader, raft.term]).toEqual(["follower", 2, 1]);
    }
  });

  it("a new leader sends an append to every other server at once", () => {
    const raft = startNode({ terms: [1, 1] });
    const { messages } = makeLeader(raft);
    expect(
      ofKind(messages, "append").map(({ to, prevIndex, prevTerm }) => [to, prevIndex, prevTerm]),
    ).toEqual([
      [2, 2, 1],
      [3, 2, 1],
    ]);
  });

  it("a candidate whose election times out starts another in a new term", () => {
    const raft = startNode();
    makeCandidate(raft);
    makeCandidate(raft, startMs + 2 * electionTimeoutMs);
    expect([raft.role, raft.term]).toEqual(["candidate", 2]);
  });

  it("the election timer restarts on a leader's message, a granted vote and an election", () => {
    const raft = startNode();
    receive(raft, voteFrom(2, 1, 1), startMs + 1);
    expect(raft.timerMs).toBe(startMs + 1);
    receive(raft, voteFrom(3, 1, 1), startMs + 2);
    expect(raft.timerMs).toBe(startMs + 1);
    receive(raft, heartbeatFrom(2, 1, 1), startMs + 3);
    expect(raft.timerMs).toBe(startMs + 3);
    receive(raft, appendFrom(2, 1, 1), startMs + 4);
    expect(raft.timerMs).toBe(startMs + 4);
    electionTimeout(raft, startMs + 500);
    expect(raft.timerMs).toBe(startMs + 500);
  });

  it("a message from a second leader of a term throws BrokenSafetyError", () => {
    const raft = startNode();
    receive(raft, heartbeatFrom(2, 1, 1), startMs);
    expect(() => receive(raft, heartbeatFrom(3, 1, 1), startMs)).toThrow(BrokenSafetyError);
    expect(() => receive(raft, appendFrom(3, 1, 1), startMs)).toThrow(
      "nodes 2 and 3 both lead term 1",
    );
    expect(raft.leader).toBe(2);
  });

  it("a node without a configuration starts no election and sends no messages", () => {
    const raft = startNode({ bootstrap: noConfiguration });
    electionTimeout(raft, startMs);
    expect([raft.role, drain(raft).messages]).toEqual(["follower", []]);
    expect(raft.timerMs).toBe(startMs);
  });

  it("a learner starts no election, but sends pre-votes so that it can learn of its removal", () => {
    const raft = startNode({ bootstrap: configurationOf([2, 3], [1]) });
    electionTimeout(raft, startMs);
    expect(raft.role).toBe("follower");
    expect(drain(raft).messages.map(({ kind, to }) => [kind, to])).toEqual([
      ["preVote", 2],
      ["preVote", 3],
    ]);
    for (const from of [2, 3])
      receive(raft, { kind: "preVoteReply", from, to: 1, term: 1, granted: true }, startMs);
    expect([raft.role, raft.term, drain(raft).messages]).toEqual(["follower", 0, []]);
  });
});

describe("section 5.4.1: election restriction", () => {
  it.each([
    ["grants it for a later last term", 3, 1, true],
    ["grants it for the same last term and a longer log", 2, 4, true],
    ["grants it for the same log", 2, 3, true],
    ["denies it for the same last term and a shorter log", 2, 2, false],
    ["denies it for an earlier last term, even with a longer log", 1, 9, false],
  ])(
    "a voter with log terms 1 1 2 that is asked for its vote %s",
    (_what, lastTerm, lastIndex, granted) => {
      const raft = startNode({ terms: [1, 1, 2] });
      receive(raft, voteFrom(2, 1, 5, lastIndex, lastTerm), startMs);
      expect(drain(raft).messages).toEqual([
        { kind: "voteReply", from: 1, to: 2, term: 5, granted },
      ]);
      expect(raft.votedFor).toBe(granted ? 2 : null);
      expect(raft.term).toBe(5);
    },
  );

  it("a voter whose log is a snapshot compares the snapshot's last entry", () => {
    const snapshot = {
      index: 8,
      term: 4,
      configuration: configurationOf([1, 2, 3]),
      configurationIndex: 0,
    };
    const raft = startNode({ snapshot, term: 4 });
    receive(raft, voteFrom(2, 1, 5, 7, 4), startMs);
    receive(raft, voteFrom(3, 1, 5, 8, 4), startMs);
    expect(ofKind(drain(raft).messages, "voteReply").map(({ granted }) => granted)).toEqual([
      false,
      true,
    ]);
  });
});

describe("a single voter", () => {
  it("elects itself and commits entries once they are on disk", () => {
    const raft = startNode({ voters: [1] });
    electionTimeout(raft, startMs);
    const { committed, messages } = drain(raft);
    expect([raft.role, raft.commitIndex]).toEqual(["leader", 1]);
    expect(committed.map(({ kind }) => kind)).toEqual(["noop"]);
    expect(messages).toEqual([]);
  });

  it("becomes the leader of its learners only once its own vote is durable", () => {
    const raft = startNode({ voters: [1], learners: [2] });
    electionTimeout(raft, startMs);
    expect(raft.role).toBe("candidate");
    const { messages } = drain(raft);
    expect(raft.role).toBe("leader");
    expect(messages.map(({ kind, to }) => [kind, to])).toEqual([["append", 2]]);
    accept(raft, 2, 1);
    expect(raft.progress.get(2)?.matchIndex).toBe(1);
  });
});
