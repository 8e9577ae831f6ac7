/** The chapter on Raft: the two live clusters, the problem and the rules. */

import { timelineChart } from "../../charts/timeline.ts";
import { type Block, charts, heading, list, paragraph } from "../../document/document.ts";
import type { Material } from "../../material.ts";
import { windowOf } from "../../trace/trace.ts";

export function raft(material: Material): readonly Block[] {
  return [
    heading(2, "The Raft cluster"),
    heading(3, "Theory"),
    ...theory(),
    heading(3, "Basics"),
    ...basics(),
    {
      kind: "clusters",
      invitation:
        "Here are two such clusters. Power off the leader and watch the others replace it.",
      instead: timelines(material),
    },
  ];
}

function theory(): readonly Block[] {
  return [
    paragraph(
      "Servers that start in the same state and apply the same commands in the same order stay identical. This is state " +
        "machine replication, and agreeing on the log of commands is consensus. Messages may be lost, duplicated, delayed " +
        "or reordered, and servers may restart from their disks; there are no Byzantine faults.",
    ),
    paragraph(
      "With unbounded delays and one crash, no deterministic protocol can guarantee both safety and progress (Fischer, " +
        "Lynch and Paterson, 1985). Raft (Ongaro and Ousterhout, 2014) is always safe, and makes progress whenever a " +
        "majority can communicate quickly enough. Any two majorities share a node, so whatever one accepted is known " +
        "to the next. Three nodes survive one failure, and five survive two.",
    ),
    paragraph(
      "One node, the leader, orders the log and never changes what it has written. What remains is to elect a leader " +
        "that has all committed entries.",
    ),
  ];
}

function basics(): readonly Block[] {
  return [
    paragraph(
      "Time is divided into numbered *terms*, each with one leader or none. Every message carries its sender's term: " +
        "a node that sees a higher term adopts it and becomes a follower, and it rejects requests from a lower term. A " +
        "node has one of three roles:",
    ),
    list(
      "A **follower** only answers requests. If it hears from no leader within a random time, between one and two " +
        "election timeouts, it starts an election. The randomness makes ties rare.",
      "A **candidate** begins a new term, votes for itself and asks the others for their votes. A node votes once in " +
        "each term, for the first candidate whose log is at least as complete as its own, and writes its vote to disk " +
        "before it answers. A majority makes the candidate leader. In the full Raft, it first asks whether it would win; " +
        "this *pre-vote* keeps a reconnecting node from disturbing the others.",
      "A **leader** accepts commands from clients, appends them to its log and sends them to the followers, together " +
        "with the index and term of the entry before them. A follower without that entry refuses, and the leader goes " +
        "back until both logs agree; the follower's conflicting entries are replaced.",
    ),
    paragraph(
      "An entry of the leader's own term is *committed* once a majority has it on disk, and so are all entries before " +
        "it. Committed entries are applied to the state machine in order, and only then is the client answered. A " +
        "candidate needs the votes of a majority, in which some node has every committed entry and refuses any " +
        "candidate that lacks one; so every leader has them all.",
    ),
    paragraph(
      "As a result, no two nodes ever apply different commands at the same log index. The full Rafts run in a simulator that " +
        "checks this, and Raft's four other safety properties, after every step.",
    ),
  ];
}

function timelines(material: Material): readonly Block[] {
  const drawn = [
    ["timeline-election", material.election],
    ["timeline-failover", material.failover],
  ] as const;
  return [
    paragraph(
      `In these simulations of ${material.election.nodes.length} nodes, time runs downwards. A column is ` +
        "thick while its node is a candidate (amber) or the leader (green), and thin and amber during a pre-vote. " +
        "Arrows are messages: amber for votes, green for log entries. Heartbeats are left out.",
    ),
    ...charts(
      "Pauses are shortened; the times at the left are exact.",
      drawn.map(([name, trace]) => timelineChart(name, windowOf(trace, trace.fromMs, trace.toMs))),
    ),
  ];
}
