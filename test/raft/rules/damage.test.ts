// A node whose log lacks acknowledged entries fails. It marks its directory only if its own leader confirms the loss.

import { describe, expect, it } from "vitest";
import { DAMAGED } from "../../../src/raft/rules/durability.ts";
import {
  BrokenSafetyError,
  electionTimeout,
  type Message,
  persisted,
  type Raft,
  receive,
  unreachable,
} from "../../../src/raft/rules/index.ts";
import {
  appendFrom,
  drain,
  drainUnwritten,
  heartbeatFrom,
  logOf,
  makeSettledLeader,
  rejectAppend,
  startMs,
  startNode,
  voteFrom,
} from "./one-node.ts";

const LATER_MS = startMs + 1000;

/** Returns a node with two entries, after a heartbeat that commits seven. */
function doubting(origin: string | null = "ours"): Raft {
  const raft = startNode({ terms: [1, 5] });
  raft.origin = origin;
  receive(raft, heartbeatFrom(2, 1, 5, 7), startMs);
  return raft;
}

function confirmation(loss: object = {}, from = 2, term = 5): Message {
  const refusal = { kind: "preVoteReply", from, to: 1, term, granted: false } as const;
  return { ...refusal, loss: { acknowledged: 7, origin: "ours", ...loss } };
}

describe("a node that doubts its log", () => {
  it("shows the leader where it ends after each heartbeat, and ignores everything else", () => {
    const raft = doubting();
    const append = appendFrom(2, 1, 5, { prevIndex: 2, prevTerm: 5, entries: logOf([5], 3) });
    for (const message of [voteFrom(3, 1, 6, 9, 5, "transfer"), append, heartbeatFrom(2, 1, 5, 7)])
      receive(raft, message, LATER_MS);
    const question = { kind: "preVote", to: 2, lastIndex: 2 };
    expect(drain(raft)).toMatchObject({ messages: [question, question], writes: [] });
  });

  it("records a confirmed loss before it fails", () => {
    const raft = doubting();
    receive(raft, confirmation(), startMs);
    electionTimeout(raft, LATER_MS);
    const hardState = { term: 5, votedFor: DAMAGED };
    expect(drainUnwritten(raft).writes).toMatchObject([{ hardState }]);
    expect(() => persisted(raft, 1, LATER_MS)).toThrow(BrokenSafetyError);
    expect(() => startNode({ ...hardState, terms: [1, 5] })).toThrow("with an empty directory");
  });

  it("does not fail when only an earlier write has reached the disk", () => {
    const raft = startNode({ terms: [1, 5] });
    raft.origin = "ours";
    receive(raft, heartbeatFrom(2, 1, 6, 7), startMs);
    expect(drainUnwritten(raft).writes).toHaveLength(1);
    receive(raft, confirmation({}, 2, 6), startMs);
    const [mark] = drainUnwritten(raft).writes;
    persisted(raft, 1, LATER_MS);
    expect(() => persisted(raft, mark?.number ?? 0, LATER_MS)).toThrow(BrokenSafetyError);
  });

  it("does not fail before its mark is even part of a write", () => {
    const raft = startNode({ terms: [1, 5] });
    raft.origin = "ours";
    receive(raft, heartbeatFrom(2, 1, 6, 7), startMs);
    drainUnwritten(raft);
    receive(raft, confirmation({}, 2, 6), startMs);
    persisted(raft, 1, LATER_MS);
    expect(drainUnwritten(raft).writes).toMatchObject([{ hardState: { votedFor: DAMAGED } }]);
  });

  it.each([
    ["names another origin", doubting(), confirmation({ origin: "theirs" })],
    ["may be any cluster's, since the node has no origin", doubting(null), confirmation()],
  ])("fails without a record if the leader %s", (_what, raft, reply) => {
    expect(() => receive(raft, reply, startMs)).toThrow("belongs to another cluster");
    expect(raft.votedFor).toBeNull();
  });

  it.each([
    ["counts on no more than it has", confirmation({ acknowledged: 2 })],
    ["is from another node", confirmation({}, 3)],
    ["is from another term", confirmation({}, 2, 4)],
  ])("fails without a record at its timeout if the only reply %s", (_what, reply) => {
    const raft = doubting();
    receive(raft, reply, startMs);
    expect(() => electionTimeout(raft, LATER_MS)).toThrow(BrokenSafetyError);
    expect(raft.votedFor).toBeNull();
  });
});

describe("a leader that counts on three entries of a follower", () => {
  const leader = () => makeSettledLeader(startNode({ terms: [1, 1] }));

  it.each([
    [2, [{ granted: false, loss: { acknowledged: 3, origin: "000003e8" } }]],
    [3, []],
  ])("answers a pre-vote whose log ends at %i with %j", (lastIndex, replies) => {
    const raft = leader();
    receive(raft, { kind: "preVote", from: 2, to: 1, term: 3, lastIndex, lastTerm: 1 }, startMs);
    expect(drain(raft).messages).toMatchObject(replies);
  });

  it("does not repeat a probe for them at once, which would never end", () => {
    const raft = leader();
    unreachable(raft, 2);
    rejectAppend(raft, 2, 3, 1, 1);
    expect(drain(raft).messages).toEqual([]);
  });
});

it("no node can have the id that marks a damaged directory", () => {
  expect(() => startNode({ id: DAMAGED, options: { reader: 1 } })).toThrow("id must be less than");
});
