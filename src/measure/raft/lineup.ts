/** The lineup of `goroutine-kit compare`: the two Rafts on an event loop, with Node alone. */

import { fileURLToPath } from "node:url";
import type { Pair } from "../suite.ts";
import type { Lineup } from "../workbench/lineup.ts";
import { AXES } from "../workbench/parameters.ts";
import { withFlags } from "./ask.ts";
import { settingOf, TWIN_PAIRS, twin } from "./twins.ts";

/** The smallest cluster that has a majority without its leader. */
const FAILOVER_NODES = 3;

/** `command` starts the measured process, child.ts. */
export function twinsLineup(command: readonly string[] = childCommand()): Lineup {
  return {
    name: "raft",
    title: "Raft, with goroutines and with threads",
    subjects: [twin("csp", "event-loop"), twin("threads", "event-loop")],
    matches: [{ label: "", pair: TWIN_PAIRS[0] as Pair }],
    otherPairs: [],
    sides: ["goroutines", "threads"],
    verdicts: ["goroutines win", "threads win"],
    axes: AXES,
    hasFailover: true,
    buildMs: 0,
    caveat: "Both are TypeScript on one event loop: the threads are cooperative.",
    settingOf,
    prepare: async () => {},
    versions: () => ({}),
    startOf({ idiom }, flags, { measure, nodes }) {
      if (measure === "failover" && nodes < FAILOVER_NODES)
        return { kind: "cannot", reason: `a failover needs ${FAILOVER_NODES} nodes` };
      return withFlags(
        { command, env: {} },
        { ...flags, idiom: idiom === "go" ? "csp" : "threads" },
      );
    },
  };
}

/** In a clone, the command may run from its sources, which need tsx. */
function childCommand(): readonly string[] {
  const isSource = import.meta.url.endsWith(".ts");
  const child = fileURLToPath(new URL(`child.${isSource ? "ts" : "js"}`, import.meta.url));
  return [process.execPath, ...(isSource ? ["--import", import.meta.resolve("tsx")] : []), child];
}
