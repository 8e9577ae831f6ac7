// Sending a snapshot from the leader (Raft paper section 7, InstallSnapshot in figure 13).

import { describe, expect, it } from "vitest";
import {
  type Chunk,
  chunkRead,
  chunkUnreadable,
  configurationOf,
  heartbeatTimeout,
  type Message,
  propose,
  type Raft,
  receive,
  replicate,
  type SnapshotDescription,
  takeEffects,
} from "../../../src/raft/rules/index.ts";
import {
  accept,
  answerHeartbeat,
  bytes,
  drain,
  electionTimeoutMs,
  logOf,
  makeLeader,
  ofKind,
  startMs,
  startNode,
} from "./one-node.ts";

describe("figure 13: a leader that sends a snapshot", () => {
  const snapshot: SnapshotDescription = {
    index: 4,
    term: 1,
    configuration: configurationOf([1, 2, 3]),
    configurationIndex: 0,
  };

  /** Returns a leader whose log begins at entry 5, and whose follower 2 has an empty log. */
  function leader(): Raft {
    const raft = startNode({ snapshot, entries: logOf([1, 1], 5), options: { maxChunkBytes: 3 } });
    makeLeader(raft);
    const { term } = raft;
    const rejected = { kind: "appendRejected", from: 2, to: 1, term, prevIndex: 6 } as const;
    receive(raft, { ...rejected, hintIndex: 0, hintTerm: 0 }, startMs);
    return raft;
  }

  function piece(offset: number, text: string, done = false, of = snapshot): Chunk {
    return { snapshot: of, offset, data: bytes(text), done };
  }

  function take(raft: Raft): { chunks: Message[]; wanted: unknown[] } {
    replicate(raft);
    const { messages, chunkRequests } = takeEffects(raft);
    return { chunks: ofKind(messages, "snapshotChunk"), wanted: [...chunkRequests] };
  }

  const accepted = (raft: Raft, offset: number, nowMs = startMs): void => {
    const { term } = raft;
    const message = {
      kind: "chunkAccepted",
      from: 2,
      to: 1,
      term,
      snapshotIndex: 4,
      offset,
    } as const;
    receive(raft, message, nowMs);
  };

  it("sends it in chunks to a follower that needs purged entries, the second after the first is accepted", () => {
    const raft = leader();
    expect(take(raft)).toEqual({ chunks: [], wanted: [{ node: 2, offset: 0, maxBytes: 3 }] });
    chunkRead(raft, 2, piece(0, "sta"), startMs);
    expect(take(raft)).toEqual({
      chunks: [
        {
          kind: "snapshotChunk",
          from: 1,
          to: 2,
          term: raft.term,
          origin: raft.origin,
          ...piece(0, "sta"),
        },
      ],
      wanted: [],
    });
    accepted(raft, 3);
    expect(take(raft).wanted).toEqual([{ node: 2, offset: 3, maxBytes: 3 }]);
    chunkRead(raft, 2, piece(3, "te", true), startMs);
    expect(take(raft).chunks).toHaveLength(1);
  });

  /** Reads all chunks that the leader asks for, and returns their offsets. */
  function feed(raft: Raft): number[] {
    const [request] = take(raft).wanted as { offset: number }[];
    if (request === undefined) return [];
    chunkRead(raft, 2, piece(request.offset, "abc"), raft.nowMs);
    return [request.offset, ...feed(raft)];
  }

  it("sends more chunks at a time while they are accepted quickly, and fewer once they queue up", () => {
    const raft = leader();
    expect(feed(raft)).toEqual([0]);
    accepted(raft, 3);
    expect(feed(raft)).toEqual([3, 6]);
    accepted(raft, 9);
    expect(feed(raft)).toEqual([9, 12, 15, 18]);
    accepted(raft, 9);
    expect(feed(raft)).toEqual([]);
    accepted(raft, 21, startMs + electionTimeoutMs / 2);
    expect(feed(raft)).toEqual([21]);
  });

  it("goes back to the start for a follower that has restarted", () => {
    const raft = leader();
    feed(raft);
    accepted(raft, 3);
    feed(raft);
    accepted(raft, 0);
    answerHeartbeat(raft, 2, 0, startMs + electionTimeoutMs);
    expect(feed(raft)).toEqual([0]);
  });

  it("continues with the log after the snapshot", () => {
    const raft = leader();
    take(raft);
    chunkRead(raft, 2, piece(0, "sta", true), startMs);
    accept(raft, 2, 4);
    const appends = ofKind(drain(raft).messages, "append").filter(({ to }) => to === 2);
    expect(appends.map(({ prevIndex, entries }) => [prevIndex, entries.length])).toEqual([[4, 3]]);
  });

  it("sends no appends to the follower meanwhile", () => {
    const raft = leader();
    take(raft);
    propose(raft, bytes("x"));
    heartbeatTimeout(raft, startMs);
    answerHeartbeat(raft, 2);
    const kinds = drain(raft)
      .messages.filter(({ to }) => to === 2)
      .map(({ kind }) => kind);
    expect(kinds).toEqual(["heartbeat"]);
  });

  it("repeats a chunk that was not answered for an election timeout", () => {
    const raft = leader();
    take(raft);
    chunkRead(raft, 2, piece(0, "sta"), startMs);
    take(raft);
    answerHeartbeat(raft, 2, 0, startMs + electionTimeoutMs - 1);
    expect(take(raft).wanted).toEqual([]);
    answerHeartbeat(raft, 2, 0, startMs + electionTimeoutMs);
    expect(take(raft).wanted).toEqual([{ node: 2, offset: 0, maxBytes: 3 }]);
  });

  it("starts again if storage has a newer snapshot", () => {
    const raft = leader();
    take(raft);
    chunkRead(raft, 2, piece(0, "sta"), startMs);
    accepted(raft, 3);
    take(raft);
    const newer = { ...snapshot, index: 5 };
    chunkRead(raft, 2, piece(3, "new", false, newer), startMs);
    expect(take(raft)).toEqual({ chunks: [], wanted: [{ node: 2, offset: 0, maxBytes: 3 }] });
    chunkRead(raft, 2, piece(0, "new", false, newer), startMs);
    expect(take(raft).chunks).toEqual([expect.objectContaining({ snapshot: newer, offset: 0 })]);
  });

  it("ignores unexpected chunks and replies", () => {
    const raft = leader();
    take(raft);
    accepted(raft, 3);
    chunkRead(raft, 2, piece(3, "te"), startMs);
    chunkRead(raft, 3, piece(0, "sta"), startMs);
    chunkRead(raft, 9, piece(0, "sta"), startMs);
    expect(take(raft)).toEqual({ chunks: [], wanted: [] });
    expect(() => chunkRead(raft, 2, piece(0, "state"), startMs)).toThrow(
      "the chunk has 5 bytes, but at most 3 were requested",
    );
  });

  it("probes the follower again if storage cannot read the snapshot", () => {
    const raft = leader();
    take(raft);
    chunkUnreadable(raft, 2);
    chunkUnreadable(raft, 9);
    expect([raft.progress.get(2)?.state, take(raft).wanted]).toEqual(["probe", []]);
    answerHeartbeat(raft, 2);
    expect(take(raft).wanted).toEqual([{ node: 2, offset: 0, maxBytes: 3 }]);
  });

  it("returns to appends if the follower has caught up without the snapshot", () => {
    const raft = leader();
    take(raft);
    accept(raft, 2, 3);
    expect(raft.progress.get(2)?.state).toBe("snapshot");
    accept(raft, 2, 6);
    expect([raft.progress.get(2)?.state, raft.progress.get(2)?.nextIndex]).toEqual([
      "replicate",
      7,
    ]);
  });
});
