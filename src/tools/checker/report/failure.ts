/** The result of checking a file, as plain data that can pass between processes and be printed as JSON. */

import type { History } from "../properties/history.ts";
import { type Stage, type StageResults, stageResults } from "../properties/stages.ts";
import { PROPERTIES, type Property, type Violation } from "../properties/violation.ts";
import { narrate, selectSteps } from "./event-log.ts";
import type { NodeSummary } from "./log-table.ts";
import { noteOnReplies } from "./replies.ts";
import { type Timeline, timelineOf } from "./timeline.ts";

export interface Failure {
  readonly property: Property;
  readonly section: string | null;
  readonly message: string;
  /** Null for the extra runs that follow a search, or if the program could not run. */
  readonly seed: number | null;
  /** The last stage that the run checked, which a replay needs too. */
  readonly upToStage: Stage;
  /** The log index that the message is about. */
  readonly index: number | null;
  readonly nodes: readonly NodeSummary[];
  readonly events: readonly { readonly ms: number; readonly text: string }[];
  readonly timeline?: Timeline;
}

export interface Verdict {
  /** The number of runs that passed before any failure, and their totals. */
  readonly passed: number;
  readonly elections: number;
  readonly commits: number;
  readonly clock: "virtual" | "real";
  readonly stages: StageResults;
  /** The limits of this check, such as the reason for running in real time. */
  readonly notes: readonly string[];
  readonly failure: Failure | null;
}

export const NO_RUNS: Verdict = {
  passed: 0,
  elections: 0,
  commits: 0,
  clock: "virtual",
  stages: stageResults([]),
  notes: [],
  failure: null,
};

export function failureOf(
  violation: Violation,
  seed: number | null,
  history?: History,
  upToStage: Stage = "restarts",
): Failure {
  const { property, message, focus } = violation;
  const section = PROPERTIES[property]?.section ?? null;
  const bare = {
    property,
    section,
    message,
    seed,
    upToStage,
    index: focus.index ?? null,
    nodes: [],
    events: [],
  };
  if (property === "Invalid program" || property === "Too slow to judge")
    return { ...bare, seed: null };
  if (history === undefined || history.events.length === 0) return bare;

  // A crash is most likely to come from the node that has just got a message.
  const last = history.events.findLast(({ event }) => event.kind === "deliver")?.event;
  const suspect = section === null && last?.kind === "deliver" ? { nodes: [last.message.to] } : {};
  const told = property === "Deadlock" ? untilSilent(history, focus.nodes?.[0]) : history.events;
  const steps = selectSteps(narrate(told), { ...suspect, ...focus });
  const timeline = timelineOf(history.events, steps);
  return {
    ...bare,
    message: message + noteOnReplies(violation, history) + noteOnKinds(history),
    nodes: history.safety.nodes.map(({ id, term, applied, log }) => {
      const role = timeline.roles.findLast(({ node }) => node === id)?.role ?? "down";
      return { id, role, term, applied, log: log.slice(1) };
    }),
    events: steps.map(({ ms, text }) => ({ ms, text })),
    timeline,
  };
}

/** Returns the events up to the first message that a node got after it last sent one. */
function untilSilent({ events }: History, id: number | undefined): History["events"] {
  const sentAt = events.findLastIndex(
    ({ event }) => event.kind === "send" && event.message.from === id,
  );
  const end = events.findIndex(
    ({ event }, at) => at > sentAt && event.kind === "deliver" && event.message.to === id,
  );
  return end < 0 ? events : events.slice(0, end + 1);
}

const KINDS = ["RequestVote", "VoteReply", "AppendEntries"];

/** Returns a hint for a program that has renamed its message kinds, which makes it look as if it broke the rules. */
function noteOnKinds({ events }: History): string {
  const seen = new Set(
    events.flatMap(({ event }) => (event.kind === "send" ? [event.message.body.kind] : [])),
  );
  const unknown = [...seen].filter((kind) => !KINDS.includes(kind) && kind !== "AppendReply");
  const missing = KINDS.filter((kind) => !seen.has(kind));
  if (unknown.length === 0 || missing.length === 0) return "";
  return `\nThe checker saw ${unknown.join(", ")} but no ${missing.join(" or ")}. If you renamed a message kind, restore its name.`;
}
