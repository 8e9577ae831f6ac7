/**
 * The source lines at which the goroutines and threads of a Raft node wait, extracted when the site is built.
 *
 * Invariant: every line exists in the source; only long arguments are shortened to `…`.
 */

import type { Material } from "../material.ts";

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

class CodeMissingError extends Error {
  override readonly name = "CodeMissingError";
  constructor(path: string, code: string) {
    super(
      `${path} has no \`${code}\`: name another line in site/live/node-code.ts, whose page shows it`,
    );
  }
}

const CSP = "src/raft/csp";
const THREADS = "src/raft/threads";

/** The cases of normal operation, in source order. */
const CASES = {
  message: "Receives a message from another node",
  gathered: "Receives a batch of proposed commands and appends them to the log",
  request: "Receives any other client request: a read or a membership change",
  election: "The election timer has fired",
  heartbeat: "Time for the leader to send heartbeats",
  persisted: "The disk has finished a write",
  applied: "The state machine has applied a batch",
  write: "The writer is ready for a batch; null while there is nothing to write",
  apply: "The applier is ready for work; null while there is none",
} as const;

type Source = Material["source"];

export function nodeCode(source: Source): NodeCode {
  const owner = `${CSP}/state.ts`;
  const all = [...source(owner).matchAll(/^ +\w+: (?:recv\(|nil<)/gm)];
  const line = (path: string, start: string) => shortened(expressionIn(source(path), path, start));
  const cases = Object.entries(CASES).map(
    ([name, tip]): SelectCase => ({ name, tip, code: caseCode(source(owner), owner, name) }),
  );
  return {
    cases,
    moreCases: all.length - cases.length,
    goroutines: [
      {
        name: "writer",
        tip: "Writes to the disk",
        code: {
          "": loopIn(source(`${CSP}/writer.ts`), `${CSP}/writer.ts`, "batches"),
          pause: line(`${CSP}/writer.ts`, "await storage.write("),
        },
      },
      {
        name: "applier",
        tip: "Applies committed entries to the state machine",
        code: { "": loopIn(source(`${CSP}/applier.ts`), `${CSP}/applier.ts`, "works") },
      },
      {
        name: "snapshots",
        tip: "Saves snapshots",
        code: { "": loopIn(source(`${CSP}/snapshots.ts`), `${CSP}/snapshots.ts`, "snapshots") },
      },
      {
        name: "pieces",
        tip: "Reads pieces of a snapshot for followers that are far behind",
        code: { "": loopIn(source(`${CSP}/snapshots.ts`), `${CSP}/snapshots.ts`, "requests") },
      },
      {
        name: "node",
        tip: "Waits for the other goroutines to end",
        code: { "": line(`${CSP}/node.ts`, "await group.wait(") },
      },
    ],
    threads: threadsOf(line),
  };
}

function threadsOf(line: (path: string, start: string) => string): Routine[] {
  const lock = line(`${THREADS}/writer.ts`, "await monitor.acquire(");
  const thread = (name: string, tip: string, file: string, waits: string, disk = ""): Routine => ({
    name,
    tip,
    code: {
      "": line(`${THREADS}/${file}.ts`, waits),
      "Lock.acquire": lock,
      ...(disk === "" ? {} : { pause: line(`${THREADS}/${file}.ts`, disk) }),
    },
  });
  return [
    thread("inbox", "Receives messages from the network", "inbox", "await this.#queue.get("),
    thread(
      "proposals",
      "Receives the commands that clients propose",
      "proposals",
      "await gathered.wait(",
    ),
    thread("election", "Waits for the election timer", "election", "await monitor.stopped.wait("),
    {
      name: "heartbeat",
      tip: "Sends heartbeats while the node leads",
      code: {
        "": line(`${THREADS}/heartbeat.ts`, "await roleChanged.wait()"),
        leads: line(`${THREADS}/heartbeat.ts`, "await roleChanged.wait(intervalMs"),
        "Lock.acquire": lock,
      },
    },
    thread(
      "writer",
      "Writes to the disk",
      "writer",
      "await toWrite.waitFor(",
      "await storage.write(",
    ),
    thread(
      "applier",
      "Applies committed entries to the state machine",
      "applier",
      "await toApply.waitFor(",
    ),
    thread("snapshots", "Saves snapshots", "snapshots", "await toSave.waitFor("),
    thread(
      "pieces",
      "Reads pieces of a snapshot for followers that are far behind",
      "snapshots",
      "await toRead.waitFor(",
    ),
    thread(
      "node",
      "Waits for shutdown, then joins the other threads",
      "node",
      "await monitor.untilStopped(",
    ),
  ];
}

/** The active form of a case: `recv(…)` or `send(…)`. */
function caseCode(text: string, path: string, name: string): string {
  const code = new RegExp(
    `\\b${name}(?::| = \\w+ &&| = .* \\?) ((?:recv|send)\\(.*\\))(?: : null)?[,;]$`,
    "m",
  ).exec(text)?.[1];
  if (code === undefined) throw new CodeMissingError(path, `${name}: recv(…)`);
  return code.replace("this.#", "").replace("ch.", "");
}

/** `for await (… of channel)`. */
function loopIn(text: string, path: string, channel: string): string {
  if (!new RegExp(`for await \\(.* of ${channel}\\)`).test(text))
    throw new CodeMissingError(path, `for await (… of ${channel})`);
  return `for await (… of ${channel})`;
}

/** The call that begins with `start`, up to its closing parenthesis. */
function expressionIn(text: string, path: string, start: string): string {
  const from = text.indexOf(start);
  if (from === -1) throw new CodeMissingError(path, start);
  let depth = 1;
  let end = text.indexOf("(", from) + 1;
  for (; depth > 0 && end < text.length; end++) {
    if (text[end] === "(") depth++;
    if (text[end] === ")") depth--;
  }
  return text.slice(from, end);
}

/** Replaces arguments longer than one word by `…`. */
function shortened(code: string): string {
  return code.replace("this.#", "").replace(/\((?!\w*\)$).*\)$/s, "(…)");
}
