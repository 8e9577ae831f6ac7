/** The stages in which a Raft is built. Each includes those before it. */

import type { History } from "./history.ts";
import type { Property } from "./violation.ts";

export const STAGES = ["elections", "replication", "restarts"] as const;

export type Stage = (typeof STAGES)[number];

export type StageResults = Readonly<Record<Stage, "passed" | "failed" | "not checked">>;

export function stageResults(passed: readonly Stage[], failed?: Stage): StageResults {
  const resultOf = (stage: Stage) => {
    if (stage === failed) return "failed";
    return passed.includes(stage) ? "passed" : "not checked";
  };
  return Object.fromEntries(STAGES.map((stage) => [stage, resultOf(stage)])) as StageResults;
}

export function stagesBefore(stage: Stage): Stage[] {
  return STAGES.slice(0, STAGES.indexOf(stage));
}

const ABOUT_TERMS: readonly Property[] = ["Election Safety", "Double vote", "Stale term"];

/** Returns the first stage that covers everything in a failed run. */
export function stageOf(property: Property, { events, safety }: History): Stage {
  const starts = events.filter(({ event }) => event.kind === "start").length;
  if (starts > safety.nodes.length) return "restarts";
  const isAboutElections =
    !safety.checksLogs ||
    (property === "No leader" && safety.leaders.size === 0) ||
    ABOUT_TERMS.includes(property);
  return isAboutElections ? "elections" : "replication";
}
