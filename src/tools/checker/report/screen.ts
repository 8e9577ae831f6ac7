/** Formats a verdict so that it fits on one screen. */

import { wrapLine } from "../../wrap.ts";
import { STAGES, type Stage } from "../properties/stages.ts";
import { PROPERTIES } from "../properties/violation.ts";
import { formatStep } from "./event-log.ts";
import type { Failure, Verdict } from "./failure.ts";
import { logTable } from "./log-table.ts";

const WIDTH = 100;

/** Keeps the rest of a quoted source line indented. */
const wrap = (line: string): string[] => wrapLine(line, WIDTH, line.startsWith(" ") ? "    " : "");

export function headlineOf({ property, section }: Failure): string {
  return section === null ? property : `${property} (Raft paper, ${section})`;
}

export function renderFailure(file: string, failure: Failure): string[] {
  const { property, message, nodes, events, index } = failure;
  const rule = PROPERTIES[property]?.rule;
  const prose = [...(rule === undefined ? [] : [rule]), ...message.split("\n")];
  const lines = [
    `${property === "Too slow to judge" ? "NO VERDICT" : "FAIL"} ${file}: ${headlineOf(failure)}`,
    ...prose.flatMap(wrap),
  ];
  const hasEntries = nodes.some(({ log }) => log.length > 0);
  const heading = hasEntries ? "Logs (t2 is an entry from term 2):" : "Nodes (all logs are empty):";
  if (nodes.length > 0) lines.push("", heading, ...logTable(nodes, index));
  if (events.length > 0) lines.push("", "Key events:", ...events.map(formatStep));
  return lines;
}

const TASKS: Readonly<Record<Stage, string>> = {
  elections: "A node that times out asks for votes, and the winner sends heartbeats (§5.1, §5.2).",
  replication:
    "The leader appends each command, sends it to its followers, and commits it once a majority has stored it (§5.3, §5.4).",
  restarts:
    "The term, the vote and the log must survive on the disk, and all other state starts afresh (Figure 2).",
};

/** Says which stages pass and what to write next, followed by the limits of the check. */
export function renderStages({ stages, notes, failure }: Verdict): string[] {
  const lines: string[] = [];
  if (STAGES.some((stage) => stages[stage] !== "not checked")) {
    lines.push(`Stages: ${STAGES.map((stage) => `${stage} ${stages[stage]}`).join(", ")}.`);
    const next = STAGES.find((stage) => stages[stage] !== "passed");
    // Advice on Raft's rules would distract from a deadlock or an exception.
    if (
      next !== undefined &&
      (failure === null || (stages[next] === "failed" && failure.section !== null))
    )
      lines.push(`Next: ${failure === null ? "" : "finish "}${next}. ${TASKS[next]}`);
  }
  return [...lines, ...notes.flatMap((note) => note.split("\n"))].flatMap(wrap);
}
