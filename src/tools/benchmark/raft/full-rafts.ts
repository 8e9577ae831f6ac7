/** The programs of `goroutine-kit compare` and of `npm run bench`: the two full Rafts. */

import { fileURLToPath } from "node:url";
import type { Command } from "../processes/cores.ts";
import type { ProgramPlan } from "../row.ts";
import { conflictIn, RAFT_PARAMETERS } from "./parameters.ts";
import { FULL_RAFT_PAIRS, fullRaftProgram } from "./programs.ts";
import { withFlags } from "./round.ts";
import type { RaftPrograms } from "./sweep.ts";

/** The smallest cluster that has a majority without its leader. */
const FAILOVER_NODES = 3;

/** `childOf` starts the measured process of a program; by default, child.ts. */
export function fullRafts(childOf: (program: ProgramPlan) => Command = ownChild): RaftPrograms {
  return {
    name: "raft",
    title: "Raft, with goroutines and with threads",
    rows: ["commit-throughput", "commit-latency", "commit-latency-p99", "failover"],
    parameters: RAFT_PARAMETERS,
    refuse: ({ parameters }) => conflictIn(parameters),
    programsOf: () => [
      fullRaftProgram("csp", "event-loop"),
      fullRaftProgram("threads", "event-loop"),
    ],
    sideBySide: {
      sides: ["goroutines", "threads"],
      verdicts: ["goroutines win", "threads win"],
      matches: FULL_RAFT_PAIRS.map((pair) => ({ label: "", pair })),
    },
    caveats: () => ["Both are TypeScript, and the threads are cooperative, not OS threads."],
    prepare: async () => {},
    startOf(program, flags, { measure, nodes }) {
      if (measure === "failover" && nodes < FAILOVER_NODES)
        return { kind: "cannot", reason: `a failover needs ${FAILOVER_NODES} nodes` };
      return withFlags(childOf(program), {
        ...flags,
        idiom: program.style === "go" ? "csp" : "threads",
      });
    },
  };
}

/** In a clone, the command may run from its sources. tsx then compiles the Rafts as the package's build does. */
function ownChild(): Command {
  const isSource = import.meta.url.endsWith(".ts");
  const child = fileURLToPath(new URL(`child.${isSource ? "ts" : "js"}`, import.meta.url));
  const loader = isSource ? ["--import", import.meta.resolve("tsx")] : [];
  return { command: [process.execPath, ...loader, child], env: {} };
}
