/**
 * The source lines at which the goroutines and threads of a Raft node wait, extracted when the site is built.
 *
 * A comment `// site: name` marks each line. The cases of the select are found by their names, which the page shows.
 *
 * Invariant: every line exists in the source; only long arguments are shortened to `…`.
 */

import type { PageData } from "../page-data.ts";

export interface SelectCase {
  readonly name: string;
  readonly tip: string;
  readonly code: string;
}

/**
 * A goroutine or thread, with its source line for each wait reason. "leads" applies while its node leads, "" to all
 * other reasons.
 */
export interface Routine {
  readonly name: string;
  readonly tip: string;
  readonly code: Readonly<Record<string, string>>;
}

export interface NodeCode {
  readonly cases: readonly SelectCase[];
  /** The number of cases that are not shown. */
  readonly moreCases: number;
  readonly goroutines: readonly Routine[];
  readonly threads: readonly Routine[];
}

function missing(path: string, code: string): Error {
  const advice = "name another line in site/live/node-code.ts, whose page shows it";
  return new Error(`${path} has no \`${code}\`: ${advice}`);
}

const CSP = "src/raft/csp";
const THREADS = "src/raft/threads";

/** The cases of normal operation, in source order. */
const CASES = {
  message: "Receives a message from another node",
  proposal: "Receives a proposed command; null during a batch, and while the leader has no room",
  yielded: "The callers have run, so the batch is complete",
  request: "Receives any other client request: a read or a membership change",
  election: "The election timer has fired",
  heartbeat: "Time for the leader to send heartbeats",
  write: "The writer is ready for a batch; null while there is nothing to write",
  persisted: "The disk has finished a write",
  apply: "The applier is ready for work; null while there is none",
  applied: "The state machine has applied a batch",
} as const;

type Source = PageData["source"];

/** The goroutines and threads of a node: their names, which are also their markers, their files and their tips. */
type Entry = readonly [name: string, file: string, tip: string];

const WORKERS: readonly Entry[] = [
  ["writer", "writer", "Writes to the disk"],
  ["applier", "applier", "Applies committed entries to the state machine"],
  ["snapshots", "snapshots", "Saves snapshots"],
  ["pieces", "snapshots", "Reads chunks of a snapshot for followers that are far behind"],
];

const GOROUTINES: readonly Entry[] = [
  ["yielder", "proposals", "Lets the callers run, so that their commands join a batch"],
  ...WORKERS,
  ["node", "node", "Waits for the other goroutines to end"],
];

const THREADS_OF_NODE: readonly Entry[] = [
  ["inbox", "inbox", "Receives messages from the network"],
  ["proposals", "proposals", "Receives the commands that clients propose"],
  ["election", "election", "Waits for the election timer"],
  ["heartbeat", "heartbeat", "Sends heartbeats while the node leads"],
  ...WORKERS,
  ["node", "node", "Waits for shutdown, then joins the other threads"],
];

export function nodeCode(source: Source): NodeCode {
  const owner = `${CSP}/owner.ts`;
  const all = [...source(owner).matchAll(/^ +\w+: .*\b(?:recv|send)\(/gm)];
  const cases = Object.entries(CASES).map(
    ([name, tip]): SelectCase => ({ name, tip, code: caseCode(source(owner), owner, name) }),
  );
  const lock = { "Lock.acquire": markedIn(source, `${THREADS}/writer.ts`, "lock") };
  return {
    cases,
    moreCases: all.length - cases.length,
    goroutines: GOROUTINES.map((entry) => routineOf(source, CSP, entry)),
    threads: THREADS_OF_NODE.map((entry) => routineOf(source, THREADS, entry, lock)),
  };
}

function routineOf(
  source: Source,
  folder: string,
  [name, file, tip]: Entry,
  more: Routine["code"] = {},
): Routine {
  const line = (marker: string) => markedIn(source, `${folder}/${file}.ts`, marker);
  const leads = name === "heartbeat" && { leads: line("leads") };
  const writes = name === "writer" && { pause: line("disk") };
  const batches = name === "proposals" && { yield: line("yield"), "Condition.wait": line("room") };
  const yields = name === "yielder" && { yield: line("yield") };
  return {
    name,
    tip,
    code: { "": line(name), ...leads, ...more, ...writes, ...batches, ...yields },
  };
}

/** The active form of a case: `recv(…)` or `send(…)`. */
function caseCode(text: string, path: string, name: string): string {
  const code = new RegExp(
    `^ +${name}: (?:.* (?:&&|\\?) )?((?:recv|send)\\(.*\\))(?: : null)?,$`,
    "m",
  ).exec(text)?.[1];
  if (code === undefined) throw missing(path, `${name}: recv(…)`);
  return code.replace("this.#", "").replace("ch.", "");
}

/** The wait in the line that has `marker`: the head of a `for await`, or an awaited call. */
function markedIn(source: Source, path: string, marker: string): string {
  const comment = `// site: ${marker}`;
  const lines = source(path).split(/\r?\n/);
  const at = lines.findIndex((each) => each.endsWith(comment));
  // The formatter moves a comment behind `{` to the next line.
  const line = lines[lines[at]?.trim() === comment ? at - 1 : at] ?? "";
  const channel = /for await \(.* of (.+)\)/.exec(line)?.[1];
  if (channel !== undefined) return `for await (… of ${channel})`;
  const from = line.indexOf("await ");
  if (from === -1) throw missing(path, `await … ${comment}`);
  let depth = 1;
  let end = line.indexOf("(", from) + 1;
  for (; depth > 0 && end < line.length; end++) {
    if (line[end] === "(") depth++;
    if (line[end] === ")") depth--;
  }
  return shortened(line.slice(from, end));
}

/** Replaces arguments longer than one word by `…`. */
function shortened(code: string): string {
  return code.replace("this.#", "").replace(/\((?!\w*\)$).*\)$/s, "(…)");
}
