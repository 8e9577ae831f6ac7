// Cluster membership changes (Raft paper section 6, thesis chapter 4). A node uses the latest configuration in its log,
// whether or not it is committed (4.1).

import { describe, expect, it } from "vitest";
import {
  ChangePendingError,
  type Configuration,
  ConfigurationError,
  changeJointly,
  changeSimply,
  configurationOf,
  currentConfiguration,
  type Decisions,
  decisions,
  describeConfiguration,
  type Entry,
  electionTimeout,
  encodeConfiguration,
  enterJoint,
  heartbeatTimeout,
  type MembershipChange,
  NotLeaderError,
  noConfiguration,
  propose,
  type Raft,
  RemovedError,
  receive,
  transferLeadership,
} from "../../../src/raft/rules/index.ts";
import { SafetyViolation } from "../../../src/raft/simulation/invariants.ts";
import { Cluster } from "./cluster.ts";
import {
  accept,
  acceptAll,
  appendFrom,
  bytes,
  command,
  drain,
  electionTimeoutMs,
  heartbeatFrom,
  logOf,
  makeCandidate,
  makeLeader,
  makeSettledLeader,
  ofKind,
  startMs,
  startNode,
  voteFrom,
} from "./one-node.ts";

const add4: MembershipChange[] = [{ kind: "addVoter", node: 4 }];
const remove3: MembershipChange[] = [{ kind: "remove", node: 3 }];
const replace23: MembershipChange[] = [
  { kind: "addVoter", node: 4 },
  { kind: "addVoter", node: 5 },
  { kind: "remove", node: 2 },
  { kind: "remove", node: 3 },
];

function configurationEntry(index: number, term: number, configuration: Configuration): Entry {
  return { index, term, kind: "configuration", data: encodeConfiguration(configuration) };
}

function inForce(raft: Raft): string {
  return describeConfiguration(currentConfiguration(raft));
}

describe("thesis 4.1: a configuration takes effect once it is in the log", () => {
  it("the leader uses it as soon as it appends the entry, and to commit the entry itself", () => {
    const raft = makeSettledLeader(startNode());
    const index = changeSimply(raft, add4, startMs);
    expect(inForce(raft)).toBe("voters 1 2 3 4");
    const { messages } = drain(raft);
    expect(new Set(messages.map(({ to }) => to))).toEqual(new Set([2, 3, 4]));
    accept(raft, 2, index);
    expect(raft.commitIndex).toBe(index - 1);
    accept(raft, 3, index);
    expect(raft.commitIndex).toBe(index);
  });

  it("a follower uses it as soon as it receives the entry", () => {
    const raft = startNode();
    const entry = configurationEntry(1, 1, configurationOf([1, 2, 3, 4]));
    receive(raft, appendFrom(2, 1, 1, { entries: [entry] }), startMs);
    expect([raft.commitIndex, inForce(raft)]).toEqual([0, "voters 1 2 3 4"]);
  });

  it("a follower returns to the previous one if the entry is deleted", () => {
    const raft = startNode();
    const four = configurationEntry(1, 1, configurationOf([1, 2, 3, 4]));
    receive(raft, appendFrom(2, 1, 1, { entries: [four, command(2, 1)] }), startMs);
    receive(raft, appendFrom(3, 1, 2, { entries: logOf([2]) }), startMs + 500);
    expect(inForce(raft)).toBe("voters 1 2 3");
  });

  it("a restarted node uses the latest one in its log", () => {
    const entries = [
      configurationEntry(1, 1, configurationOf([1, 2])),
      command(2, 1),
      configurationEntry(3, 2, configurationOf([1, 2, 5])),
    ];
    expect(inForce(startNode({ entries }))).toBe("voters 1 2 5");
  });

  it("a node accepts vote requests and entries from nodes outside its configuration", () => {
    const raft = startNode({ bootstrap: noConfiguration });
    receive(raft, voteFrom(7, 1, 1), startMs);
    expect(raft.votedFor).toBe(7);
    receive(raft, appendFrom(7, 1, 1, { entries: logOf([1]) }), startMs);
    expect(raft.leader).toBe(7);
    expect(ofKind(drain(raft).messages, "appendAccepted")).toHaveLength(1);
  });

  it("a leader neither counts a removed node nor sends it entries", () => {
    const raft = makeSettledLeader(startNode());
    const index = changeSimply(raft, remove3, startMs);
    const { messages } = drain(raft);
    expect(messages.map(({ to }) => to)).toEqual([2]);
    accept(raft, 3, index);
    expect(raft.commitIndex).toBe(index - 1);
    accept(raft, 2, index);
    expect(raft.commitIndex).toBe(index);
  });

  it("removing a node that is down can commit entries that waited for it", () => {
    const raft = makeSettledLeader(startNode({ voters: [1, 2, 3, 4] }));
    const before = propose(raft, bytes("x"));
    drain(raft);
    accept(raft, 2, before);
    expect(raft.commitIndex).toBe(before - 1);
    changeSimply(raft, [{ kind: "remove", node: 4 }], startMs);
    expect(raft.commitIndex).toBe(before);
  });
});

describe("thesis 4.1: one change at a time", () => {
  it("a change is rejected until the previous one is committed", () => {
    const raft = makeSettledLeader(startNode());
    changeSimply(raft, add4, startMs);
    drain(raft);
    const next = (): number => changeSimply(raft, remove3, startMs);
    expect(next).toThrow(ChangePendingError);
    expect(next).toThrow(
      "the configuration at index 2 is not committed yet; the commit index is 1",
    );
    expect(inForce(raft)).toBe("voters 1 2 3 4");
    acceptAll(raft);
    expect(next()).toBe(3);
  });

  it("a change is rejected until the leader has committed an entry of its own term", () => {
    const raft = startNode({ terms: [1, 1] });
    makeLeader(raft);
    expect(() => changeSimply(raft, add4, startMs)).toThrow(
      "the leader has not committed an entry of its term 2 yet",
    );
    acceptAll(raft);
    expect(changeSimply(raft, add4, startMs)).toBe(4);
  });

  /**
   * Ongaro's counterexample, which shows that the first condition alone is not enough. Leader 1 of the voters 1 to 4
   * adds node 5, and reaches only that. Leader 2 of the next term removes node 1 and reaches only node 3, but 2 and 3
   * are a majority of the remaining voters 2 to 4. Then node 1 is elected by 4 and 5, and does not know of its removal.
   */
  function playTwoLeaders(mayChange: Decisions["mayChangeMembership"]): void {
    const faults = { decisions: { mayChangeMembership: mayChange } };
    const cluster = new Cluster({ seed: 2, voters: [1, 2, 3, 4], spares: [5], faults });
    const reach = (...groups: number[][]): void => {
      cluster.cut.clear();
      for (const group of groups)
        for (const one of group)
          for (const { id } of cluster.nodes) if (!group.includes(id)) cluster.cutOff(one, id);
    };
    const first = cluster.elect(1);
    reach([1, 5], [2, 3, 4]);
    const add5 = [{ kind: "addVoter", node: 5 } as const];
    cluster.act(first, "adds 5", (raft) => changeSimply(raft, add5, cluster.nowMs));
    cluster.quiesce();
    const second = cluster.node(2);
    cluster.nowMs += 300;
    cluster.act(second, "times out", (raft) => electionTimeout(raft, cluster.nowMs));
    while (second.raft.role !== "leader") {
      for (const message of cluster.network.splice(0)) cluster.deliver(message);
      for (const node of cluster.nodes) while (node.disk.queue.length > 0) cluster.sync(node);
    }
    reach([1, 4, 5], [2, 3]);
    cluster.quiesce();
    const remove1 = [{ kind: "remove", node: 1 } as const];
    cluster.act(second, "removes 1", (raft) => changeSimply(raft, remove1, cluster.nowMs));
    cluster.quiesce();
    cluster.crash(first);
    cluster.restart(first);
    // Node 1 learns of term 2 in the first attempt, and wins term 3 in the second.
    cluster.elect(1);
    cluster.elect(1);
  }

  it("without the second condition, a change by a deposed leader breaks safety", () => {
    const firstOnly: Decisions["mayChangeMembership"] = ({ configurationIndex, commitIndex }) =>
      configurationIndex <= commitIndex;
    expect(() => playTwoLeaders(firstOnly)).toThrow(SafetyViolation);
    expect(() => playTwoLeaders(decisions.mayChangeMembership)).toThrow(ChangePendingError);
  });

  it("a change is rejected on other nodes than the leader, and if its result is invalid", () => {
    expect(() => changeSimply(startNode(), add4, startMs)).toThrow(NotLeaderError);
    const raft = makeSettledLeader(startNode());
    expect(() => changeSimply(raft, replace23, startMs)).toThrow(ConfigurationError);
    expect(() => changeSimply(raft, [{ kind: "addVoter", node: -1 }], startMs)).toThrow(
      "each node id in voters must be a positive integer, but got -1",
    );
    expect(inForce(raft)).toBe("voters 1 2 3");
  });
});

describe("section 6 and thesis 4.3: joint consensus", () => {
  it("entries need a majority of both halves", () => {
    const raft = makeSettledLeader(startNode());
    const joint = changeJointly(raft, replace23, "explicit", startMs);
    expect(inForce(raft)).toBe("voters 1 4 5, outgoing 1 2 3");
    drain(raft);
    accept(raft, 4, joint);
    accept(raft, 5, joint);
    expect(raft.commitIndex).toBe(joint - 1);
    accept(raft, 2, joint);
    expect(raft.commitIndex).toBe(joint);
  });

  it("elections need a majority of both halves", () => {
    const joint = enterJoint(configurationOf([1, 2, 3]), replace23, "explicit");
    const elected = (voters: readonly number[]): string => {
      const raft = startNode({ bootstrap: joint, terms: [1] });
      makeCandidate(raft);
      for (const from of voters)
        receive(raft, { kind: "voteReply", from, to: 1, term: 2, granted: true }, startMs);
      return raft.role;
    };
    expect(elected([4, 5])).toBe("candidate");
    expect(elected([2, 3])).toBe("candidate");
    expect(elected([2, 4])).toBe("leader");
  });

  it("candidates request the votes of both halves", () => {
    const joint = enterJoint(configurationOf([1, 2, 3]), replace23, "explicit");
    const raft = startNode({ bootstrap: joint });
    expect(ofKind(makeCandidate(raft).messages, "vote").map(({ to }) => to)).toEqual([2, 3, 4, 5]);
  });

  it("the leader leaves the joint configuration automatically once it is committed", () => {
    const raft = makeSettledLeader(startNode());
    const joint = changeJointly(raft, replace23, "automatic", startMs);
    drain(raft);
    accept(raft, 4, joint);
    accept(raft, 2, joint);
    expect([raft.commitIndex, inForce(raft)]).toEqual([joint, "voters 1 4 5"]);
    drain(raft);
    accept(raft, 2, joint + 1);
    expect(raft.commitIndex).toBe(joint);
    accept(raft, 5, joint + 1);
    expect(raft.commitIndex).toBe(joint + 1);
  });

  it("the leader stays in an explicit joint configuration, and refuses other changes", () => {
    const raft = makeSettledLeader(startNode());
    const joint = changeJointly(raft, replace23, "explicit", startMs);
    drain(raft);
    accept(raft, 4, joint);
    accept(raft, 2, joint);
    expect(inForce(raft)).toBe("voters 1 4 5, outgoing 1 2 3");
    expect(() => changeSimply(raft, add4, startMs)).toThrow(
      "a joint configuration must be left before the next change",
    );
    expect(() => changeJointly(raft, add4, "explicit", startMs)).toThrow(ConfigurationError);
  });

  it("a new leader leaves the joint configuration of its predecessor", () => {
    const joint = enterJoint(configurationOf([1, 2, 3]), replace23, "automatic");
    const raft = startNode({ entries: [configurationEntry(1, 1, joint)] });
    makeLeader(raft);
    acceptAll(raft);
    expect(inForce(raft)).toBe("voters 1 4 5");
  });

  it("a new leader leaves a committed joint configuration only after a commit in its own term", () => {
    const joint = enterJoint(configurationOf([1, 2, 3]), replace23, "automatic");
    const raft = startNode();
    receive(
      raft,
      appendFrom(2, 1, 1, { entries: [configurationEntry(1, 1, joint)], commit: 1 }),
      startMs,
    );
    drain(raft);
    makeLeader(raft, startMs + electionTimeoutMs);
    // Besides a commit, only an expired transfer makes a leader check its configuration.
    transferLeadership(raft, 4, raft.nowMs);
    heartbeatTimeout(raft, raft.nowMs + electionTimeoutMs);
    expect([raft.role, raft.transfer, raft.commitIndex]).toEqual(["leader", null, 1]);
    expect(inForce(raft)).toBe(describeConfiguration(joint));
    acceptAll(raft);
    expect(inForce(raft)).toBe("voters 1 4 5");
  });

  it("all nodes of a running cluster can be replaced, including the leader", () => {
    const cluster = new Cluster({ seed: 6, voters: [1, 2, 3], spares: [4, 5, 6] });
    const leader = cluster.elect(1);
    cluster.act(leader, "proposes", (raft) => propose(raft, bytes("before")));
    const changes = [
      ...[4, 5, 6].map((node) => ({ kind: "addVoter", node }) as const),
      ...[1, 2, 3].map((node) => ({ kind: "remove", node }) as const),
    ];
    cluster.act(leader, "exchanges all", (raft) =>
      changeJointly(raft, changes, "automatic", cluster.nowMs),
    );
    const led = (): boolean => [4, 5, 6].includes(cluster.leader()?.id ?? 0);
    expect(cluster.runWithoutFaults(3000, led)).toBe(true);
    for (const id of [1, 2, 3]) cluster.crash(cluster.node(id));
    const next = cluster.leader() as NonNullable<ReturnType<typeof cluster.leader>>;
    cluster.act(next, "proposes", (raft) => propose(raft, bytes("after")));
    cluster.quiesce();
    expect(inForce(next.raft)).toBe("voters 4 5 6");
    for (const id of [4, 5, 6])
      expect(cluster.node(id).machine.commands).toEqual(["before", "after"]);
  });
});

describe("thesis 4.2.1: learners", () => {
  it("receive the log, but do not count for commits", () => {
    const raft = makeSettledLeader(startNode());
    const index = changeSimply(raft, [{ kind: "addLearner", node: 4 }], startMs);
    const toLearner = ofKind(drain(raft).messages, "append").filter(({ to }) => to === 4);
    expect(toLearner).toHaveLength(1);
    accept(raft, 4, index);
    expect(raft.commitIndex).toBe(index - 1);
  });

  it("can be added in any number at once", () => {
    const raft = makeSettledLeader(startNode());
    const changes = [4, 5, 6].map((node) => ({ kind: "addLearner", node }) as const);
    changeSimply(raft, changes, startMs);
    expect(inForce(raft)).toBe("voters 1 2 3, learners 4 5 6");
  });

  it("keep their replication progress when they become voters", () => {
    const raft = makeSettledLeader(startNode({ learners: [4] }));
    expect(raft.progress.get(4)?.matchIndex).toBe(1);
    changeSimply(raft, add4, startMs);
    expect(raft.progress.get(4)?.matchIndex).toBe(1);
    expect(raft.progress.get(4)?.state).toBe("replicate");
  });

  it("vote if they are asked, since they may be voters in a later configuration", () => {
    const raft = startNode({ bootstrap: configurationOf([2, 3], [1]) });
    receive(raft, voteFrom(2, 1, 1), startMs);
    expect(drain(raft).messages).toEqual([expect.objectContaining({ granted: true })]);
  });

  it("start elections only once they know that they are voters", () => {
    const raft = startNode({ bootstrap: configurationOf([2, 3], [1]) });
    electionTimeout(raft, startMs);
    expect(raft.role).toBe("follower");
    const entry = configurationEntry(1, 1, configurationOf([1, 2, 3]));
    receive(raft, appendFrom(2, 1, 1, { entries: [entry] }), startMs);
    electionTimeout(raft, startMs + 500);
    expect(raft.role).toBe("preCandidate");
  });
});

describe("thesis 4.2.2: removing the leader", () => {
  const remove1: MembershipChange[] = [{ kind: "remove", node: 1 }];

  it("a leader that removes itself does not count itself, and steps down once the change is committed", () => {
    const raft = makeSettledLeader(startNode());
    const index = changeSimply(raft, remove1, startMs);
    drain(raft);
    accept(raft, 2, index);
    expect([raft.role, raft.commitIndex]).toEqual(["leader", index - 1]);
    accept(raft, 3, index);
    expect([raft.role, raft.commitIndex, raft.term]).toEqual(["follower", index, 1]);
  });

  it("a leader that becomes a learner steps down", () => {
    const raft = makeSettledLeader(startNode());
    changeSimply(raft, [{ kind: "addLearner", node: 1 }], startMs);
    acceptAll(raft);
    expect(raft.role).toBe("follower");
  });

  it("a removed server can start elections until the change is committed (figure 4.7)", () => {
    const removed = configurationEntry(2, 1, configurationOf([2]));
    const raft = startNode({ voters: [1, 2], entries: [command(1, 1), removed] });
    makeLeader(raft);
    expect(raft.role).toBe("leader");
    expect(raft.votes.has(1)).toBe(false);
    acceptAll(raft);
    expect([raft.commitIndex, raft.role]).toEqual([3, "follower"]);
  });

  it("a removed server starts no elections once it knows that the change is committed", () => {
    const removed = configurationEntry(2, 1, configurationOf([2]));
    const raft = startNode({ voters: [1, 2], entries: [command(1, 1), removed] });
    receive(raft, heartbeatFrom(2, 1, 1, 2), startMs);
    electionTimeout(raft, startMs + 500);
    expect(raft.role).toBe("follower");
  });

  it("a removed server does not count its own vote", () => {
    const removed = configurationEntry(2, 1, configurationOf([2, 3]));
    const raft = startNode({ voters: [1, 2, 3], entries: [command(1, 1), removed] });
    makeCandidate(raft);
    drain(raft);
    receive(raft, { kind: "voteReply", from: 2, to: 1, term: 2, granted: true }, startMs);
    expect(raft.role).toBe("candidate");
    receive(raft, { kind: "voteReply", from: 3, to: 1, term: 2, granted: true }, startMs);
    expect(raft.role).toBe("leader");
  });
});

describe("thesis 4.2.3: disruptive servers", () => {
  it("a server that does not know of its removal does not depose the leader", () => {
    const cluster = new Cluster({ seed: 4, voters: [1, 2, 3, 4] });
    const leader = cluster.elect(1);
    for (const other of [1, 2, 3]) cluster.cutOff(4, other);
    cluster.act(leader, "removes 4", (raft) =>
      changeSimply(raft, [{ kind: "remove", node: 4 }], cluster.nowMs),
    );
    cluster.quiesce();
    cluster.cut.clear();
    cluster.runWithoutFaults(3000, () => false);
    expect([leader.raft.role, leader.raft.term]).toEqual(["leader", 1]);
    expect(cluster.node(4).raft.role).toBe("preCandidate");
    expect(cluster.node(4).raft.term).toBe(1);
    expect(cluster.nodes.map(({ toldOfRemoval }) => toldOfRemoval)).toEqual([
      false,
      false,
      false,
      true,
    ]);
  });

  it("removed learners and a leader that removed itself learn of their removal", () => {
    const cluster = new Cluster({ seed: 4, voters: [1, 2, 3], spares: [4] });
    const leader = cluster.elect(1);
    const change = (kind: MembershipChange["kind"], node: number) => {
      cluster.act(leader, `${kind} ${node}`, (raft) =>
        changeSimply(raft, [{ kind, node }], cluster.nowMs),
      );
      cluster.quiesce();
    };
    change("addLearner", 4);
    change("remove", 4);
    change("remove", 1);
    cluster.runWithoutFaults(3000, () => false);
    expect(cluster.nodes.filter((node) => node.toldOfRemoval).map(({ id }) => id)).toEqual([1, 4]);
  });

  it("only a leader reports a removal, once it is committed, and a node that was added again ignores it", () => {
    const preVote = {
      kind: "preVote",
      from: 4,
      to: 1,
      term: 2,
      lastIndex: 1,
      lastTerm: 1,
    } as const;
    const raft = startNode();
    makeLeader(raft);
    acceptAll(raft);
    receive(raft, preVote, startMs);
    expect(drain(raft).messages).toEqual([]);
    changeSimply(raft, [{ kind: "remove", node: 3 }], startMs);
    drain(raft);
    receive(raft, { ...preVote, from: 3 }, startMs);
    expect(drain(raft).messages).toEqual([]);
    acceptAll(raft);
    drain(raft);
    receive(raft, { ...preVote, from: 3 }, startMs);
    expect(drain(raft).messages).toMatchObject([{ kind: "removed", to: 3, configurationIndex: 2 }]);

    const follower = startNode({ bootstrap: configurationOf([1, 2, 3]) });
    receive(follower, preVote, startMs);
    expect(drain(follower).messages.map(({ kind }) => kind)).not.toContain("removed");
    const data = encodeConfiguration(configurationOf([1, 2, 3]));
    const entry = { index: 1, term: 1, kind: "configuration", data } as const;
    receive(follower, appendFrom(2, 1, 1, { entries: [entry], commit: 1 }), startMs);
    const notice = { kind: "removed", from: 3, to: 1, term: 9 } as const;
    receive(follower, { ...notice, configurationIndex: 0 }, startMs);
    expect(follower.term).toBe(1);
    expect(() => receive(follower, { ...notice, configurationIndex: 2 }, startMs)).toThrow(
      RemovedError,
    );
  });
});
