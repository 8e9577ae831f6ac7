// Nodes with empty logs found a cluster only if all founders agree, and a lone founder adds no member.

import { describe, expect, it } from "vitest";
import {
  ConfigurationError,
  changeJointly,
  changeSimply,
  configurationOf,
  electionTimeout,
  type Message,
  notLeader,
  type Raft,
  receive,
  remindFounders,
} from "../../../src/raft/rules/index.ts";
import {
  acceptAll,
  drain,
  drainUnwritten,
  makeSettledLeader,
  startMs,
  startNode,
} from "./one-node.ts";

/** Returns the kind and the receiver of each message that the node sends. */
const sent = (raft: Raft) => drain(raft).messages.map(({ kind, to }) => `${kind} ${to}`);

function deliver(raft: Raft, message: Message): string[] {
  receive(raft, message, raft.nowMs);
  return sent(raft);
}

function timeOut(raft: Raft): string[] {
  electionTimeout(raft, raft.nowMs + 200);
  return sent(raft);
}

const emptyPreVote = (from: number, to = 1) =>
  ({ kind: "preVote", from, to, term: 1, lastIndex: 0, lastTerm: 0 }) as const;
const grant = (from: number, term = 1) =>
  ({ kind: "preVoteReply", from, to: 1, term, granted: true }) as const;
const vote = (from: number, granted = true) =>
  ({ ...grant(from), kind: "voteReply", granted }) as const;

function candidate(): Raft {
  const raft = startNode();
  timeOut(raft);
  deliver(raft, grant(2));
  expect(deliver(raft, grant(3))).toEqual(["vote 2", "vote 3"]);
  return raft;
}

describe("a founder on disk", () => {
  it.each([0, 1])(
    "in term %i, never starts an election with the pre-votes of a mere majority",
    (term) => {
      const raft = startNode({ term });
      for (let round = 0; round < 3; round++) {
        expect(timeOut(raft)).toEqual(["preVote 2", "preVote 3"]);
        expect(deliver(raft, grant(2, term + 1))).toEqual([]);
      }
      expect(raft.term).toBe(term);
    },
  );

  it("needs all votes too, and gives up at the first refusal", () => {
    const [winner, loser] = [candidate(), candidate()];
    deliver(winner, vote(2));
    expect(winner.role).toBe("candidate");
    deliver(winner, vote(3));
    deliver(loser, vote(2, false));
    expect([winner.role, loser.role]).toEqual(["leader", "follower"]);
  });

  it("does not count a pre-vote from an earlier round, whose sender may have a log by now", () => {
    const raft = startNode();
    timeOut(raft);
    deliver(raft, grant(2));
    timeOut(raft);
    expect(deliver(raft, grant(3))).toEqual([]);
  });

  it("repeats a request only to the founders that have not answered, and not while it waits for its disk", () => {
    const raft = startNode();
    timeOut(raft);
    deliver(raft, grant(2));
    remindFounders(raft);
    expect(sent(raft)).toEqual(["preVote 3"]);
    receive(raft, grant(3), raft.nowMs);
    remindFounders(raft);
    expect(sent(raft)).toEqual(["vote 2", "vote 3"]);
    deliver(raft, vote(3));
    remindFounders(raft);
    expect(drainUnwritten(raft).messages).toMatchObject([{ kind: "vote", to: 2 }]);
  });

  it("names the missing founder, also while it leaves the campaign to another", () => {
    const raft = startNode({ id: 2 });
    deliver(raft, emptyPreVote(1, 2));
    expect(notLeader(raft).message).toMatch(
      /needs all its founders, and lacks the consent of node 3 \(/,
    );
  });

  it("names a founder whose vote is missing, although it has granted its pre-vote", () => {
    const raft = candidate();
    deliver(raft, vote(3));
    expect(notLeader(raft).message).toMatch(/lacks the consent of node 2 \(/);
  });

  it("gets no pre-vote from a node that was started to join", () => {
    expect(deliver(startNode({ voters: [] }), emptyPreVote(2))).toEqual([]);
  });
});

describe("a founder in memory", () => {
  it("starts the first election at once only if all voters grant its pre-vote, and wins it with a majority", () => {
    const raft = startNode({ isVolatile: true });
    timeOut(raft);
    expect(deliver(raft, grant(2))).toEqual([]);
    expect(deliver(raft, grant(3))).toEqual(["vote 2", "vote 3"]);
    deliver(raft, vote(2));
    expect(raft.role).toBe("leader");
  });

  it("starts it with a majority at its next timeout, even if a smaller id has asked meanwhile", () => {
    const raft = startNode({ id: 3, isVolatile: true });
    timeOut(raft);
    deliver(raft, { ...grant(2), to: 3 });
    deliver(raft, emptyPreVote(1, 3));
    expect(timeOut(raft)).toEqual(["vote 1", "vote 2"]);
  });

  it("waits too if it has voted once, but never got a log", () => {
    const raft = startNode({ term: 1, votedFor: 3, isVolatile: true });
    timeOut(raft);
    expect(deliver(raft, grant(2, 2))).toEqual([]);
  });
});

it("a leader shows its log to an empty node, unless its heartbeats already do", () => {
  const raft = makeSettledLeader(startNode({ isVolatile: true }));
  expect(deliver(raft, emptyPreVote(2))).toEqual([]);
  expect(deliver(raft, emptyPreVote(4))).toEqual(["preVote 4"]);
});

describe("a lone founder", () => {
  const lone = (isVolatile = false) =>
    makeSettledLeader(startNode({ bootstrap: configurationOf([1], [2]), isVolatile }));

  it.each([
    [[{ kind: "addLearner", node: 3 }]],
    [[{ kind: "addVoter", node: 2 }]],
    [
      [
        { kind: "remove", node: 2 },
        { kind: "addLearner", node: 3 },
      ],
    ],
  ] as const)("refuses %j on disk, but not in memory", (changes) => {
    const raft = lone();
    expect(() => changeSimply(raft, changes, startMs)).toThrow(ConfigurationError);
    expect(() => changeJointly(raft, changes, "automatic", startMs)).toThrow("noConfiguration");
    expect(raft.history).toHaveLength(1);
    expect(changeSimply(lone(true), changes, startMs)).toBe(2);
  });

  it("may remove a learner", () => {
    expect(changeSimply(lone(), [{ kind: "remove", node: 2 }], startMs)).toBe(2);
  });

  it("may change a cluster that already has other voters", () => {
    const raft = lone(true);
    changeSimply(raft, [{ kind: "addVoter", node: 2 }], startMs);
    drain(raft);
    acceptAll(raft);
    raft.isVolatile = false;
    expect(changeSimply(raft, [{ kind: "addLearner", node: 3 }], startMs)).toBe(3);
  });
});
