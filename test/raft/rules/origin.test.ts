// A node drops the requests of another founding, and only a stray stops. A cluster whose name changes is still one.

import { describe, expect, it } from "vitest";
import { hasRoom } from "../../../src/raft/node/batching.ts";
import { DAMAGED, STRAY_TERM } from "../../../src/raft/rules/durability.ts";
import {
  applied,
  awaitsOrigin,
  changeSimply,
  configurationOf,
  describeSnapshot,
  describeStranger,
  type Entry,
  electionTimeout,
  encodeConfiguration,
  heartbeatTimeout,
  type Message,
  persisted,
  type Raft,
  REFUSED_TERM,
  receive,
} from "../../../src/raft/rules/index.ts";
import { claimOf } from "../../../src/raft/transport/foreign-nodes.ts";
import { helloOf, type NodeHello } from "../../../src/raft/transport/handshake.ts";
import { valueOfMessage } from "../../../src/raft/transport/message-frames.ts";
import { messageOf } from "../../../src/raft/transport/message-reader.ts";
import {
  appendFrom,
  bytes,
  command,
  drain,
  drainUnwritten,
  heartbeatFrom,
  type InitialState,
  makeLeader,
  makeSettledLeader,
  noop,
  startMs,
  startNode,
  voteFrom,
} from "./one-node.ts";

const announced = (origin: string, index = 1, term = 1): Entry => ({
  ...noop(index, term),
  data: bytes(JSON.stringify({ origin })),
});
const change = (voters: number[]): Entry => ({
  ...noop(2, 1),
  kind: "configuration",
  data: encodeConfiguration(configurationOf(voters)),
});

/** Returns node 1 of three after a restart, when it does not know what is committed. */
const named = (origin: string, more: InitialState = {}) =>
  startNode({ entries: [announced(origin)], ...more });
const grown = (origin: string, more: InitialState = {}) =>
  startNode({ entries: [announced(origin), change([1, 2, 3])], ...more });

const heartbeat = (from: number, origin?: string, more: object = {}, term = 5): Message => ({
  ...heartbeatFrom(from, 1, term),
  origin,
  ...more,
});

function follows(raft: Raft, message: Message): boolean {
  receive(raft, message, startMs);
  return raft.leader === message.from;
}

/** The snapshot that a restore writes, and one that 0.17.0 has taken. */
const ofRestore = {
  index: 7,
  term: 1,
  configuration: configurationOf([1, 2, 3]),
  configurationIndex: 7,
};
const nameless = { ...ofRestore, index: 1, configurationIndex: 0 };

/** Returns node 1 of a restored cluster after a restart, with a name from term 2 and then these entries. */
const restored = (origin: string, ...more: Entry[]) =>
  startNode({ snapshot: ofRestore, entries: [announced(origin, 8, 2), ...more] });

const snapshot = {
  index: 9,
  term: 5,
  configuration: configurationOf([1, 2]),
  configurationIndex: 2,
};
const requests: Message[] = [
  heartbeat(2),
  appendFrom(2, 1, 5, { prevIndex: 2, prevTerm: 1, entries: [noop(3, 5)], commit: 3 }),
  voteFrom(2, 1, 5, 9, 5, "transfer"),
  { kind: "preVote", from: 2, to: 1, term: 5, lastIndex: 9, lastTerm: 5 },
  {
    kind: "snapshotChunk",
    from: 2,
    to: 1,
    term: 5,
    snapshot,
    offset: 0,
    data: bytes("x"),
    done: true,
  },
  { kind: "removed", from: 2, to: 1, term: 5, configurationIndex: 9 },
];

describe.each(requests)("a $kind of another origin", (request) => {
  const foreign = {
    ...request,
    origin: "1+b",
    ...(request.kind === "heartbeat" && { confirmedRound: 0 }),
  };

  it("changes nothing, and gets no reply", () => {
    const raft = grown("1+a");
    receive(raft, foreign, startMs);
    expect(drain(raft)).toMatchObject({ messages: [], writes: [], committed: [] });
    expect([raft.term, raft.leader]).toEqual([1, null]);
  });

  it("keeps its origin and its claim on the wire", () => {
    const limits = { maxEntries: 9, maxBytes: 9 };
    expect(messageOf(valueOfMessage(foreign), 2, limits)).toEqual(foreign);
  });
});

it("leaders and candidates name their origin, and leaders claim their voters once the members have changed", () => {
  const raft = startNode({ voters: [1, 2], learners: [3] });
  raft.wallTime = () => 36 ** 2;
  const origin = "1+100.03e8";
  expect(makeLeader(raft).messages).toMatchObject([{ origin }, { origin }]);
  const claims = (leader: Raft) => {
    heartbeatTimeout(leader, startMs);
    const heartbeats = drain(leader).messages.filter((each) => each.kind === "heartbeat");
    return heartbeats.map((each) => each.confirmedRound);
  };
  const leader = makeSettledLeader(startNode({ voters: [1, 2], learners: [3] }));
  expect(claims(leader)).toEqual([undefined, undefined]);
  changeSimply(leader, [{ kind: "addLearner", node: 4 }], startMs);
  expect(claims(leader)).toEqual([0, undefined, undefined]);
  const { term, round } = leader;
  receive(leader, { kind: "heartbeatReply", from: 2, to: 1, term, round, sentMs: 0 }, startMs);
  expect([claims(leader)[0], claims(leader)[0]]).toEqual([round, round]);
  expect(claims(makeSettledLeader(restored("b")))).toEqual([undefined, undefined]);
  for (const preVote of [true, false]) {
    const follower = grown("1+a", { options: { preVote } });
    electionTimeout(follower, startMs);
    expect(drain(follower).messages[0]).toMatchObject({ origin: "1+a" });
  }
});

it("a leader claims its voters if its snapshot has an origin and ends with a change of members in term 1", () => {
  const snapshot = { ...ofRestore, origin: "1+a" };
  const leader = makeSettledLeader(startNode({ snapshot, term: 1 }));
  heartbeatTimeout(leader, startMs);
  expect(drain(leader).messages).toMatchObject([{ confirmedRound: 0 }, { confirmedRound: 0 }]);
});

it("a leader names its origin when it tells a node of its removal", () => {
  const leader = makeSettledLeader(grown("1+a"));
  receive(leader, voteFrom(4, 1, 1, 2, 1), startMs);
  expect(drain(leader).messages[0]).toMatchObject({ kind: "removed", origin: "1+a" });
});

it("a claim needs whole numbers, in a heartbeat and in a hello", () => {
  const sent = valueOfMessage(heartbeat(2, "1+b", { confirmedRound: "7" }));
  expect(() => messageOf(sent, 2, { maxEntries: 9, maxBytes: 9 })).toThrow("confirmedRound");
  const hello = ["goroutine-kit raft", 1, "name", "node", 2, 1, null, null, "id"];
  const claimOfHello = (claim: unknown) =>
    (helloOf([...hello, claim], "name", null) as NodeHello).claim;
  const claims = [
    ["1+b", 5, 4],
    ["1+b", 5],
    ["1+b", "5", 4],
    [1, 5, 4],
  ];
  expect(claims.map(claimOfHello)).toEqual([claims[0], undefined, undefined, undefined]);
});

it("the claim in a refused hello is foreign, even to a node that could not tell by its origin", () => {
  const addresses = { address: null, service: null };
  const hello = {
    role: "node",
    cluster: "name",
    clusterId: "id",
    from: 2,
    to: 1,
    ...addresses,
  } as const;
  const raft = named("a");
  const claim = claimOf({ ...hello, claim: ["b", 5, 4] }) ?? expect.unreachable();
  expect([follows(raft, claim), drain(raft).messages]).toEqual([false, []]);
});

it.each<[string, InitialState, string]>([
  ["was made by 0.18.0 at the founding", { entries: [announced("b")] }, "b"],
  ["has replaced another", { entries: [announced("1+a"), announced("b", 2, 2)] }, "b"],
  ["is in a snapshot", { snapshot: { ...ofRestore, origin: "b" }, term: 1 }, "b"],
  ["is new to a log of 0.17.0", { terms: [1] }, "000003e8"],
  ["is new to a snapshot of 0.17.0", { snapshot: nameless, term: 1 }, "000003e8"],
  [
    "is new to such a snapshot of a later term",
    { snapshot: { ...ofRestore, term: 2 }, term: 2 },
    "000003e8",
  ],
  ["is new after a restore", { snapshot: ofRestore, term: 1 }, "2+.000003e8"],
  ["was made after a restore", { snapshot: ofRestore, entries: [announced("2+.a", 8, 2)] }, "2+.a"],
])("a leader's requests show a name that %s", (_what, initial, shown) => {
  const raft = startNode(initial);
  const messages = makeLeader(raft).messages;
  heartbeatTimeout(raft, startMs);
  messages.push(...drain(raft).messages);
  expect(new Set(messages.map(({ origin }) => origin))).toEqual(new Set([shown]));
});

it("the first leader after a restore has room for commands once its name is committed, and no sooner", () => {
  const raft = startNode({ snapshot: ofRestore, term: 1 });
  makeLeader(raft);
  expect([raft.commitIndex, raft.originIndex, hasRoom(raft)]).toEqual([7, 8, false]);
  receive(raft, { kind: "appendAccepted", from: 2, to: 1, term: 2, matchIndex: 8 }, startMs);
  expect([raft.commitIndex, hasRoom(raft)]).toEqual([8, true]);
});

it("no other node waits for its name to be committed", () => {
  const founder = startNode();
  makeLeader(founder);
  expect([founder, restored("2+.a")].map(awaitsOrigin)).toEqual([false, false]);
});

describe("a node", () => {
  it.each<[string, Raft, Message]>([
    ["a failed founding in memory", named("1+a", { isVolatile: true }), heartbeat(2, "2+b")],
    [
      "a failed founding, as a learner",
      named("1+a", { voters: [2], learners: [1] }),
      heartbeat(2, "2+b"),
    ],
    [
      "a failed founding by 0.18.0 in memory",
      named("a", { isVolatile: true }),
      heartbeat(2, "2+b"),
    ],
    [
      "a rollback that has renamed a cluster of 0.18.0 and added the leader",
      grown("a"),
      heartbeat(4, "b"),
    ],
    [
      "a renaming that was never committed",
      startNode({ snapshot: nameless, entries: [announced("b", 2, 2)] }),
      heartbeat(2, "1+a"),
    ],
    ["a failed first term after a restore", restored("2+.a"), heartbeat(2, "3+.b")],
    [
      "a failed first naming of a log that has older commands",
      startNode({ snapshot: nameless, entries: [command(2, 1), announced("a", 3, 2)] }),
      heartbeat(2, "3+.b"),
    ],
    ["a failed first term that made a plain name", restored("a"), heartbeat(2, "3+.b")],
    ["a transport has dropped the origin", grown("1+a"), heartbeat(4)],
    [
      "its own rollback, which has dropped its origin",
      startNode({ terms: [1] }),
      heartbeat(4, "1+a"),
    ],
  ])("follows its leader after %s", (_what, raft, message) => {
    expect(follows(raft, message)).toBe(true);
  });

  it.each<[string, Raft, Message]>([
    [
      "in memory, a founding in the same term",
      named("1+a", { isVolatile: true }),
      heartbeat(2, "1+b"),
    ],
    ["on disk, a founding in any term", named("1+a"), heartbeat(4, "2+b")],
    ["a founding beside its cluster of 0.18.0", grown("a"), heartbeat(2, "1+b")],
    ["a cluster of 0.18.0 whose leader it does not know", named("1+a"), heartbeat(4, "b")],
    ["a cluster of 0.18.0 whose leader it knows", named("1+a"), heartbeat(2, "b")],
    ["a founding beside its cluster of 0.18.0, after a restart", named("a"), heartbeat(2, "1+b")],
    ["its own voter, which leads another founding", named("1+a"), heartbeat(2, "1+b")],
    [
      "in memory, another founding that counts on its entries",
      named("1+a", { isVolatile: true }),
      heartbeat(2, "1+b", { commit: 1 }),
    ],
    [
      "another founding, as a learner with data",
      startNode({ voters: [2], learners: [1], entries: [announced("1+a"), noop(2, 1)] }),
      heartbeat(2, "2+b"),
    ],
    ["another restore of the same term", restored("2+.a"), heartbeat(2, "2+.b")],
    [
      "another restore, once it has a command",
      restored("2+.a", command(9, 2)),
      heartbeat(2, "3+.b"),
    ],
    [
      "another restore, if 0.19.0 has named its own",
      restored("a", command(9, 2)),
      heartbeat(2, "2+.b"),
    ],
    ["a heartbeat that its transport has refused", named("a"), heartbeat(2, "b", {}, REFUSED_TERM)],
    ["any rival, as a lone founder", named("a", { voters: [1], votedFor: 1 }), heartbeat(2)],
  ])("ignores %s", (_what, raft, message) => {
    expect(follows(raft, message)).toBe(false);
    expect(raft.votedFor).not.toBe(DAMAGED);
    expect(drain(raft).messages).toEqual([]);
  });

  it("follows a leader that is making it the only voter, although it has voted for itself", () => {
    const raft = startNode({ entries: [announced("a"), change([1])], votedFor: 1 });
    expect(follows(raft, heartbeat(2, undefined, {}, 1))).toBe(true);
  });

  it("forgets an origin together with the entry that announced it", () => {
    const raft = named("1+a", { isVolatile: true });
    receive(raft, appendFrom(2, 1, 2, { entries: [noop(1, 2)], commit: 1 }), startMs);
    expect(raft.origin).toBeNull();
  });

  it("gives up the name of another restore, although the logs match after it", () => {
    const raft = restored("2+.a", announced("2+.a", 9, 4));
    const append = appendFrom(2, 1, 5, { prevIndex: 9, prevTerm: 4, entries: [command(10, 4)] });
    receive(raft, { ...append, origin: "3+.b" }, startMs);
    expect([raft.origin, drain(raft).messages]).toMatchObject([null, [{ kind: "appendRejected" }]]);
  });

  it("keeps its restored log if a transport drops the origin of an append", () => {
    const raft = restored("2+.a", command(9, 2));
    receive(raft, appendFrom(2, 1, 5, { prevIndex: 9, prevTerm: 2 }), startMs);
    expect([raft.origin, drain(raft).messages]).toMatchObject(["2+.a", [{ matchIndex: 9 }]]);
  });

  it("puts no origin into a snapshot that ends before its announcement", () => {
    const raft = startNode({ entries: [noop(1, 1), announced("a", 2, 2)] });
    receive(raft, heartbeatFrom(2, 1, 2, 2), startMs);
    drain(raft);
    applied(raft, 2);
    expect([1, 2].map((index) => describeSnapshot(raft, index)?.origin)).toEqual([undefined, "a"]);
  });

  it("names a foreign leader once that has outlasted a deposed one, and until it has gone", () => {
    const raft = grown("1+a");
    const after = (ms: number, message = heartbeat(4, "1+b")) => {
      receive(raft, message, startMs + ms);
      return describeStranger(raft);
    };
    expect([after(0), after(200)]).toEqual(["", ""]);
    expect(after(300)).toContain("node 1 ignores node 4");
    expect(after(900, heartbeat(2, "1+a"))).toBe("");
  });
});

describe("a node that another origin claims as a voter", () => {
  /** Returns heartbeats, each with its round and the last one that a majority has answered. */
  const rounds = (pairs: [number, number?][], from = 4, origin = "1+9") =>
    pairs.map(([round, confirmedRound]) => heartbeat(from, origin, { round, confirmedRound }));
  const claim = (from?: number, origin?: string) =>
    rounds(
      [
        [5, 4],
        [7, 6],
      ],
      from,
      origin,
    );
  const receiveAll = (raft: Raft, messages: readonly Message[]) => {
    for (const message of messages) receive(raft, message, startMs);
  };

  it("takes no further part, stores its mark, and only then fails", () => {
    const raft = makeSettledLeader(named("1+a", { voters: [1] }));
    receiveAll(raft, claim());
    receive(raft, heartbeat(2, raft.origin ?? ""), startMs);
    electionTimeout(raft, startMs + 1000);
    const hardState = { term: STRAY_TERM, votedFor: DAMAGED };
    const { messages, writes } = drainUnwritten(raft);
    expect([raft.role, raft.term, messages, writes]).toMatchObject([
      "follower",
      2,
      [],
      [{ hardState }],
    ]);
    const why =
      /has founded a second cluster.*back it up.*wrong address.*empty directory and noConf/;
    expect(() => persisted(raft, writes[0]?.number ?? 0, startMs)).toThrow(why);
    expect(() => named("1+a", hardState)).toThrow(why);
  });

  it("does not count a claim from before a long silence", () => {
    const raft = named("1+a");
    for (const [at, message] of claim().entries()) receive(raft, message, startMs + 1000 * at);
    expect(raft.isStray).toBe(false);
  });

  it.each<[string, Raft, Message[]]>([
    ["has founded beside a cluster of 0.18.0", makeSettledLeader(startNode()), claim(4, "b")],
    ["has founded after the sender's cluster", named("1+a"), claim()],
  ])("is marked if it %s", (_what, raft, messages) => {
    receiveAll(raft, messages);
    expect(raft.isStray).toBe(true);
  });

  it.each<[string, Raft, Message[]]>([
    ["is claimed only once", named("1+a"), rounds([[5, 4]])],
    [
      "is claimed by a leader that reads old answers after a pause",
      named("1+a"),
      rounds([
        [5, 4],
        [6, 5],
        [7, 5],
      ]),
    ],
    ["is claimed once after a heartbeat without a round", named("1+a"), rounds([[0], [5, 4]])],
    [
      "is claimed by two leaders, once each",
      named("1+a"),
      [...rounds([[2, 1]], 5), ...rounds([[9, 8]])],
    ],
    ["is claimed by a restored cluster", makeSettledLeader(startNode()), claim(4, "2+.b")],
    ["was restored itself", restored("2+.a", command(9, 2)), claim()],
    ["counts the sender as a voter too", grown("1+a"), claim(2)],
    ["has joined its cluster", grown("1+a", { voters: [] }), claim()],
    ["has founded before the sender's cluster", named("1+a"), claim(4, "1+b")],
    ["has founded at the same time", named("1+9.0001"), claim(4, "1+9.0002")],
    ["has a name without a time", makeSettledLeader(named("a", { voters: [1] })), claim(4, "b")],
    [
      "is the only voter, and was restarted as a joiner",
      startNode({ voters: [], entries: [announced("1+a"), change([1])] }),
      claim(),
    ],
    ["is being refilled", named("1+a", { term: 2, votedFor: 0 }), claim()],
    ["may only have been away while its cluster was renamed", named("1+a"), claim(4, "b")],
    [
      "belongs to a cluster that was renamed while the sender was away",
      makeSettledLeader(grown("a")),
      claim(),
    ],
  ])("keeps running if it %s", (_what, raft, messages) => {
    receiveAll(raft, messages);
    expect([raft.isStray, drain(raft).writes]).toEqual([false, []]);
  });
});

describe("a node whose own voter leads another origin", () => {
  it("ignores a late heartbeat of a failed founding", () => {
    expect(follows(named("2+a", { term: 2 }), heartbeat(2, "1+b", {}, 1))).toBe(false);
  });

  it("keeps running while it has a leader of its own", () => {
    const raft = named("1+a");
    receive(raft, heartbeat(3, "1+a"), startMs);
    expect(follows(raft, heartbeat(2, "1+b", { commit: 1 }))).toBe(false);
  });
});
