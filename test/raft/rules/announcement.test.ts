// A leader's first no-op names the origin of its cluster, and the founders for a node that was not given them.

import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import {
  configurationOf,
  currentConfiguration,
  type Entry,
  electionTimeout,
  encodeConfiguration,
  noConfiguration,
  receive,
} from "../../../src/raft/rules/index.ts";
import { valueOfMessage } from "../../../src/raft/transport/message-frames.ts";
import { messageOf } from "../../../src/raft/transport/message-reader.ts";
import {
  appendFrom,
  bytes,
  drain,
  heartbeatFrom,
  logOf,
  makeLeader,
  noop,
  startMs,
  startNode,
} from "./one-node.ts";

const founders = configurationOf([1, 2, 3], [4]);
const TEXT = '{"origin":"000003e8","founders":{"voters":[1,2,3],"learners":[4]}}';
const announcement: Entry = { ...noop(1, 1), data: bytes(TEXT.replace("0000", "1+0.")) };

/** Returns the entries with which a node begins its term. */
function announced(entries: readonly Entry[], maxEntryBytes = Number.POSITIVE_INFINITY): Entry[] {
  const options = { maxCommandBytes: 0, maxAppendBytes: 1 };
  const raft = startNode({ bootstrap: founders, entries, options });
  raft.maxEntryBytes = maxEntryBytes;
  return makeLeader(raft).writes.flatMap((write) => write.entries);
}

const textOf = (entries: readonly Entry[]) =>
  Buffer.concat(entries.map(({ data }) => data)).toString();

function after(entries: readonly Entry[], bootstrap = noConfiguration) {
  const raft = startNode({ bootstrap });
  receive(raft, appendFrom(2, 1, 9, { entries }), startMs);
  return raft;
}

describe("an announcement", () => {
  it("is one no-op, whatever the limits of commands and appends", () => {
    expect(announced([])).toEqual([announcement]);
  });

  it("is made in a log that began without one", () => {
    expect(textOf(announced([noop(1, 1)]))).toBe(TEXT);
  });

  it("keeps the origin, and leaves out the founders once the members have changed", () => {
    const first = { ...noop(1, 1), data: bytes('{"origin":"first"}') };
    const change: Entry = {
      ...noop(2, 1),
      kind: "configuration",
      data: encodeConfiguration(founders),
    };
    expect(textOf(announced([first, change]))).toBe('{"origin":"first"}');
  });

  it("is learnt from an append and from the disk, however it is divided", async () => {
    await fc.assert(
      fc.property(fc.integer({ min: 1, max: 80 }), fc.nat(3), (maxBytes, before) => {
        const earlier = logOf(Array(before).fill(1));
        const parts = announced(earlier, maxBytes);
        expect(Math.max(...parts.map(({ data }) => data.length))).toBeLessThanOrEqual(maxBytes);
        const entries = [...earlier, ...parts];
        for (const raft of [after(entries), startNode({ bootstrap: noConfiguration, entries })])
          expect([raft.origin, currentConfiguration(raft)]).toEqual([
            before === 0 ? "1+0.03e8" : "000003e8",
            founders,
          ]);
      }),
    );
  });

  it.each([
    [1, "preCandidate"],
    [2, "follower"],
  ])("with the commit index %i, leaves a joiner a %s at its timeout", (commit, role) => {
    // Entry 2 may have replaced the founders.
    const raft = startNode({ bootstrap: noConfiguration, options: { preVote: true } });
    receive(raft, appendFrom(2, 1, 1, { entries: [announcement], commit }), startMs);
    drain(raft);
    // The next term ends its vote for nobody.
    receive(raft, heartbeatFrom(3, 1, 2), startMs);
    drain(raft);
    electionTimeout(raft, startMs + 10_000);
    expect(raft.role).toBe(role);
  });

  it("does not replace a bootstrap", () => {
    const bootstrap = configurationOf([1, 2]);
    expect(currentConfiguration(after([announcement], bootstrap))).toEqual(bootstrap);
  });

  it.each([
    { data: bytes("2 81724 1") },
    { kind: "command" },
    { data: undefined },
    { data: bytes(TEXT.slice(1)) },
    { data: bytes(TEXT.replace("[4]", "[3]")) },
  ])("is not found in other entries (%#)", (part) => {
    const raft = after([{ ...announcement, ...part } as Entry]);
    expect([raft.origin, currentConfiguration(raft)]).toEqual([null, noConfiguration]);
  });
});

it.each([{}, { origin: "ours" }])("a node takes its origin from a snapshot with %j", (more) => {
  const snapshot = { index: 5, term: 1, configuration: founders, configurationIndex: 0, ...more };
  const chunk = { from: 2, to: 1, term: 1, snapshot, offset: 0, data: bytes(""), done: true };
  const value = valueOfMessage({ kind: "snapshotChunk", ...chunk });
  const follower = startNode();
  receive(follower, messageOf(value, 2, { maxEntries: 1, maxBytes: 1 }), startMs);
  for (const raft of [follower, startNode({ term: 1, snapshot })])
    expect(raft.origin).toBe(more.origin ?? null);
});
