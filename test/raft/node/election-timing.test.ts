// The timeout that applies after a change of term.

import { expect, it } from "vitest";
import { ElectionTiming } from "../../../src/raft/node/election-timing.ts";
import { receive } from "../../../src/raft/rules/index.ts";
import { electionTimeoutMs, startMs, startNode } from "../rules/one-node.ts";

it.each([
  { vote: "grants", lastIndex: 1, draws: [0.875, 0.125], timeouts: 0.25 + 1.125 },
  { vote: "denies", lastIndex: 0, draws: [0.125, 0.875], timeouts: 1.125 },
])(
  "a node that $vote a vote campaigns after $timeouts timeouts",
  ({ lastIndex, draws, timeouts }) => {
    const raft = startNode({ terms: [1] });
    raft.timerMs = startMs;
    let nowMs = startMs;
    const clock = { now: () => nowMs, lastsMs: (ms: number) => ms };
    const timing = new ElectionTiming(
      { electionTimeoutMs, clock, random: () => draws.shift() ?? 0 },
      raft.term,
    );
    receive(
      raft,
      { kind: "vote", cause: "transfer", from: 2, to: 1, term: 2, lastIndex, lastTerm: lastIndex },
      startMs + 0.25 * electionTimeoutMs,
    );
    while (raft.role === "follower") {
      nowMs += timing.waitMs;
      timing.expired({ raft, checkDeadlines() {} });
    }
    expect(nowMs - startMs).toBe(timeouts * electionTimeoutMs);
  },
);
