/** The chapter on the implementation: an election in four programs, and the three differences that matter. */

import { type Block, heading, pair, paragraph } from "../../document/document.ts";
import type { Material } from "../../material.ts";
import { excerptListing, linesListing } from "../listings.ts";

const ELECTION = "examples/07-election/election";

export function implementation(material: Material): readonly Block[] {
  return [
    heading(2, "The Raft cluster implemented"),
    paragraph(
      "The simplest cluster [copies a status to every node](examples/26-replicated-status.html), but fails when two " +
        "nodes are updated at once. So Raft elects a leader, which alone accepts updates. The election fits on a " +
        "page, in each of four programs: [read them side by side](examples/07-election.html). Here is the centre of " +
        "each, where a node waits for its next event.",
    ),
    ...election(material),
    heading(3, "Differences"),
    paragraph(
      "The full cluster, with logs, disks and snapshots, shows three differences that matter. The rest of the two " +
        "folders, `src/raft/csp` and `src/raft/threads`, is alike.",
    ),
    ...differences(material),
  ];
}

function election(material: Material): readonly Block[] {
  return [
    heading(3, "In Go"),
    paragraph(
      "A node is one goroutine. A single `select` waits for the stop signal, the next heartbeat, the election timer " +
        "and messages. A case whose channel is `nil` never fires, which is why a follower sends no heartbeats.",
    ),
    pair(
      linesListing(material, `${ELECTION}.go`, "Go", "\tfor {\n\t\tselect {", "if m.term < term"),
      linesListing(
        material,
        `${ELECTION}.ts`,
        "TypeScript, Go idiom",
        "for (;;) {",
        'if (event.case === "timeout")',
      ),
    ),
    heading(3, "In Python"),
    paragraph(
      "A node is a thread, and other nodes call its methods. Each call notifies a condition, which wakes the thread; " +
        "all of them read and write the state under its lock.",
    ),
    pair(
      linesListing(material, `${ELECTION}.py`, "Python", "def run(self)", "def campaign(self)"),
      linesListing(
        material,
        `${ELECTION}.threads.ts`,
        "TypeScript, thread idiom",
        "override async run()",
        "async #campaign()",
      ),
    ),
  ];
}

function differences(material: Material): readonly Block[] {
  return [
    paragraph(
      "**Waiting for many things.** With goroutines, this is a list of cases in one place. With threads, it takes a " +
        "thread for each, started by the node's own, and they share the state under a lock.",
    ),
    pair(
      linesListing(
        material,
        "src/raft/csp/state.ts",
        "Goroutines: `csp/state.ts`",
        "const cases = {",
        "const nowMs",
      ),
      linesListing(
        material,
        "src/raft/threads/node.ts",
        "Threads: `threads/node.ts`",
        "const threads = [",
        "await monitor.untilStopped()",
      ),
    ),
    paragraph(
      "**Resetting a timer** at each heartbeat. A channel's timer is one more case, and can be reset. A thread's timer " +
        "starts only once, so it is cancelled and replaced: under a lock, since it may fire in the meantime.",
    ),
    pair(
      linesListing(
        material,
        "examples/06-restartable-timer/restartable-timer.ts",
        "Goroutines: `restartable-timer.ts`",
        "const timer = newTimer",
        'case "timeout"',
      ),
      {
        ...excerptListing(material, "examples/06-restartable-timer/restartable-timer.threads.ts", [
          "restart",
        ]),
        title: "Threads: `restartable-timer.threads.ts`",
      },
    ),
    paragraph(
      "**Shutdown.** Closing a channel ends the loop of every receiver. Threads have to be woken, each by its own " +
        "condition, to check a flag. If one condition is forgotten, its thread sleeps on, and the deadlock report names it.",
    ),
    pair(
      {
        ...excerptListing(material, "src/raft/csp/state.ts", ["#end"]),
        title: "Goroutines: `csp/state.ts`",
      },
      {
        ...excerptListing(material, "src/raft/threads/state.ts", ["#stop"]),
        title: "Threads: `threads/state.ts`",
      },
    ),
  ];
}
