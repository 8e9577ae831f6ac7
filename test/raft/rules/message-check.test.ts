// The check of received messages, which accepts every kind of valid message and rejects any with a missing or wrong
// field; and the descriptions of messages and nodes.

import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import {
  checkMessage,
  configurationOf,
  describeMessage,
  LimitError,
  type Message,
  MessageError,
} from "../../../src/raft/rules/index.ts";
import { bytes, command, noop } from "./one-node.ts";

const limits = { maxEntries: 3, maxBytes: 100 };
const envelope = { from: 2, to: 1, term: 3 };
const snapshot = {
  index: 8,
  term: 3,
  configuration: configurationOf([1, 2, 3]),
  configurationIndex: 5,
};

const messages: readonly [Message, string][] = [
  [
    { ...envelope, kind: "preVote", lastIndex: 4, lastTerm: 2 },
    "2 -> 1 preVote term 3: log ends at 4 of term 2",
  ],
  [{ ...envelope, kind: "preVoteReply", granted: true }, "2 -> 1 preVoteReply term 3: granted"],
  [
    { ...envelope, kind: "vote", lastIndex: 4, lastTerm: 2, cause: "transfer" },
    "2 -> 1 vote term 3: log ends at 4 of term 2, by transfer",
  ],
  [{ ...envelope, kind: "voteReply", granted: false }, "2 -> 1 voteReply term 3: denied"],
  [
    {
      ...envelope,
      kind: "append",
      prevIndex: 7,
      prevTerm: 2,
      entries: [command(8, 3), noop(9, 3)],
      commit: 7,
    },
    "2 -> 1 append term 3: after 7 of term 2, entries 8 to 9, commit 7",
  ],
  [{ ...envelope, kind: "appendAccepted", matchIndex: 9 }, "2 -> 1 appendAccepted term 3: up to 9"],
  [
    { ...envelope, kind: "appendRejected", prevIndex: 9, hintIndex: 4, hintTerm: 2 },
    "2 -> 1 appendRejected term 3: at 9, try 4 of term 2",
  ],
  [
    { ...envelope, kind: "heartbeat", commit: 4, round: 6, sentMs: 1.5 },
    "2 -> 1 heartbeat term 3: round 6, commit 4, sent at 1.5 ms",
  ],
  [
    { ...envelope, kind: "heartbeatReply", round: 6, sentMs: 1.5 },
    "2 -> 1 heartbeatReply term 3: round 6, sent at 1.5 ms",
  ],
  [
    { ...envelope, kind: "snapshotChunk", snapshot, offset: 10, data: bytes("abc"), done: true },
    "2 -> 1 snapshotChunk term 3: snapshot 8 of term 3, 3 bytes at 10, the last",
  ],
  [
    { ...envelope, kind: "chunkAccepted", snapshotIndex: 8, offset: 13 },
    "2 -> 1 chunkAccepted term 3: snapshot 8 up to byte 13",
  ],
  [{ ...envelope, kind: "timeoutNow" }, "2 -> 1 timeoutNow term 3"],
  [
    { ...envelope, kind: "readRequest", reader: 9, id: 4 },
    "2 -> 1 readRequest term 3: read 4 of 9",
  ],
  [
    { ...envelope, kind: "readReply", reader: 9, id: 4, readIndex: 7 },
    "2 -> 1 readReply term 3: read 4 of 9 at 7",
  ],
  [
    { ...envelope, kind: "removed", configurationIndex: 8 },
    "2 -> 1 removed term 3: by configuration 8",
  ],
];

describe("a received message", () => {
  it.each(messages)("is accepted if it is valid: %j", (message) => {
    expect(checkMessage(message, 2, limits)).toBe(message);
  });

  it.each(messages)("is rejected if any field is missing or has another type: %j", (message) => {
    for (const field of Object.keys(message)) {
      const without: Record<string, unknown> = { ...message };
      delete without[field];
      expect(() => checkMessage(without, 2, limits)).toThrow(MessageError);
      for (const spoiled of [null, "x", Number.NaN, {}, [{}]])
        expect(() => checkMessage({ ...message, [field]: spoiled }, 2, limits)).toThrow(Error);
    }
  });

  it("is rejected if another node sent it, or if an id or the term is invalid", () => {
    const [message] = messages[0] as [Message, string];
    expect(() => checkMessage(message, 3, limits)).toThrow(
      "node 3 sent a message in the name of 2",
    );
    expect(() => checkMessage({ ...message, to: 0 }, 2, limits)).toThrow("to of a message is 0");
    expect(() => checkMessage({ ...message, term: 0 }, 2, limits)).toThrow(
      "term of a message is 0",
    );
  });

  it.each([
    ["index", { prevIndex: -1 }, "prevIndex must be a non-negative integer, but got -1"],
    ["kind", { kind: "gossip" }, '"gossip" is not a kind of message'],
    [
      "kind that is a property of Object.prototype",
      { kind: "toString" },
      '"toString" is not a kind of message',
    ],
    [
      "kind of an entry",
      { entries: [{ ...command(8, 3), kind: "magic" }] },
      '"magic" is not a kind of',
    ],
    [
      "data of an entry",
      { entries: [{ ...command(8, 3), data: "x" }] },
      "data of an entry must be a Uint8Array, but got a string",
    ],
    [
      "index of an entry",
      { entries: [{ ...command(8, 3), index: 0.5 }] },
      "index of an entry must be a non-negative integer, but got 0.5",
    ],
  ])("is rejected with a wrong %s, and the error names the value", (_what, part, text) => {
    const [message] = messages[4] as [Message, string];
    expect(() => checkMessage({ ...message, ...part }, 2, limits)).toThrow(MessageError);
    expect(() => checkMessage({ ...message, ...part }, 2, limits)).toThrow(text);
  });

  it("is rejected if it exceeds a limit", () => {
    const [append] = messages[4] as [Message, string];
    const four = [8, 9, 10, 11].map((index) => noop(index, 3));
    expect(() => checkMessage({ ...append, entries: four }, 2, limits)).toThrow(
      new LimitError("entries", 4, 3),
    );
    const large = { ...command(8, 3), data: new Uint8Array(60) };
    expect(() => checkMessage({ ...append, entries: [large, large] }, 2, limits)).toThrow(
      new LimitError("bytes of entries", 120, 100),
    );
    const [chunk] = messages[9] as [Message, string];
    expect(() => checkMessage({ ...chunk, data: new Uint8Array(101) }, 2, limits)).toThrow(
      new LimitError("bytes of data", 101, 100),
    );
  });

  it("is rejected if its snapshot is empty or has an invalid configuration", () => {
    const [chunk] = messages[9] as [Message, string];
    const of = (part: object) => ({ ...chunk, snapshot: { ...snapshot, ...part } });
    expect(() => checkMessage(of({ index: 0 }), 2, limits)).toThrow("index of a snapshot is 0");
    expect(() => checkMessage(of({ configuration: { voters: [] } }), 2, limits)).toThrow(
      "outgoing must be an array of node ids",
    );
  });

  it("is rejected with a MessageError whatever value it is", async () => {
    await fc.assert(
      fc.property(fc.anything(), (value) => {
        expect(() => checkMessage(value, 2, limits)).toThrow(MessageError);
      }),
      { numRuns: 500 },
    );
  });
});

describe("the description of a message or node", () => {
  it.each(messages)("%j", (message, line) => {
    expect(describeMessage(message)).toBe(line);
  });

  it("mentions an append without entries, and only the last chunk of a snapshot", () => {
    const [append] = messages[4] as [Message, string];
    expect(describeMessage({ ...append, entries: [] } as Message)).toContain(", no entries, ");
    const [chunk] = messages[9] as [Message, string];
    expect(describeMessage({ ...chunk, done: false } as Message)).toMatch(/at 10$/);
  });
});
