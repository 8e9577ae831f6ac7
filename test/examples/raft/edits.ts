// Edits that readers make to the small Raft: mistakes that the checker must catch, and variations that it must accept.
// The mistakes of the exercises are in docs/raft-exercises.md.

import type { Style } from "../../../bench/suites/small-raft/program.ts";
import type { Property } from "../../../src/tools/checker/properties/violation.ts";

/** Replacements, by the text that they replace. */
export type Edits = Readonly<Record<string, string>>;

/** Applies the edits in order. Each text must occur exactly once. */
export function edited(source: string, edits: Edits): string {
  return Object.entries(edits).reduce((result, [text, replacement]) => {
    const parts = result.split(text);
    if (parts.length !== 2) throw new Error(`"${text}" occurs ${parts.length - 1} times, not once`);
    return parts.join(replacement);
  }, source);
}

const timing = (electionMs: number, heartbeatMs: number): Edits => ({
  "ELECTION_TIMEOUT_MS = 150": `ELECTION_TIMEOUT_MS = ${electionMs}`,
  "HEARTBEAT_MS = 50": `HEARTBEAT_MS = ${heartbeatMs}`,
});
const batch = (size: number): Edits => ({ "MAX_ENTRIES = 16": `MAX_ENTRIES = ${size}` });

const BROADCAST = "for (const peer of this.#peers.values()) this.#replicate(peer);";
const STALE = "if (term < this.#disk.term)";
const APPLY = "this.#cluster.apply(this.#id, index, command);";
const SEND = "this.#cluster.network({ from: this.#id, to, term: this.#disk.term, body });";
const RETRY = "if (peer.nextIndex <= this.#lastIndex()) this.#replicate(peer);";
const BACK_UP = "peer.nextIndex = Math.min(reply.index, this.#lastIndex()) + 1;";
const FIGURE_8 = { "this.#termAt(index) === this.#disk.term": "true" };
/** The example backs up by exactly one batch, which hides mistakes about entries beyond those in a message. */
const SHORT_MESSAGES = { "peer.nextIndex + MAX_ENTRIES": "peer.nextIndex + 1" };
const WITHOUT_NO_OP = { "this.#append(NO_OP);": BROADCAST };
const WITHOUT_PIPELINING = {
  "peer.nextIndex += entries.length;": "",
  "peer.matchIndex = reply.index;":
    "peer.matchIndex = reply.index; peer.nextIndex = reply.index + 1;",
  [BACK_UP]: "peer.nextIndex = Math.max(peer.matchIndex + 1, peer.nextIndex - 1);",
};

/** Each mistake with a property that it violates, and its idiom if it applies to only one. */
export const MISTAKES: readonly (readonly [string, Property, Edits, Style?])[] = [
  [
    "stale vote requests granted",
    "Stale term",
    { [STALE]: `${STALE} if (body.kind !== "RequestVote")` },
  ],
  [
    "later terms ignored in replies",
    "Stale term",
    { "if (term > this.#disk.term)": 'if (term > this.#disk.term && body.kind !== "AppendReply")' },
  ],
  ["Figure 8", "Unsafe commit", FIGURE_8],
  ["Figure 8 with batches of 100", "Unsafe commit", { ...FIGURE_8, ...batch(100) }],
  ["Figure 8 without no-op entries", "Unsafe commit", { ...FIGURE_8, ...WITHOUT_NO_OP }],
  ["Figure 8 with long timeouts", "Unsafe commit", { ...FIGURE_8, ...timing(3000, 1000) }],
  ["a vote forgotten at restart", "Double vote", { "= disk;": "= disk; disk.votedFor = null;" }],
  ["a term forgotten at restart", "Forgotten term", { "= disk;": "= disk; disk.term = 0;" }],
  ["a log forgotten at restart", "Lost commit", { "= disk;": "= disk; disk.log.length = 1;" }],
  [
    "a candidate that does not record its vote",
    "Double vote",
    { "this.#disk.votedFor = this.#id;": "" },
  ],
  [
    "a vote cleared by every heartbeat",
    "Double vote",
    { 'this.#role = "follower";': 'this.#role = "follower"; this.#disk.votedFor = null;' },
  ],
  ["a vote that is never cleared", "No leader", { "this.#disk.votedFor = null;": "" }],
  ["a vote for a log that is behind", "Leader Completeness", { "free && upToDate": "free" }],
  [
    "logs compared only by length",
    "Leader Completeness",
    { "free && upToDate": "free && request.lastIndex >= this.#lastIndex()" },
  ],
  [
    "logs compared only by term",
    "Leader Completeness",
    { "free && upToDate": "free && request.lastTerm >= lastTerm" },
  ],
  ["a vote for any longer log", "Leader Completeness", { "request.lastTerm === lastTerm && ": "" }],
  [
    "no vote for a shorter but newer log",
    "No leader",
    { "free && upToDate": "free && upToDate && request.lastIndex >= this.#lastIndex()" },
  ],
  ["votes kept from an earlier term", "Election Safety", { "this.#votes.clear();": "" }],
  [
    "duplicate votes counted",
    "Election Safety",
    { "this.#votes.add(from)": "this.#votes.add(this.#votes.size)" },
  ],
  ["refusals counted as votes", "Election Safety", { " || !reply.granted": "" }],
  [
    "half of the nodes as a majority",
    "Election Safety",
    { "Math.floor(size / 2) + 1": "Math.ceil(size / 2)" },
  ],
  [
    "one vote too many required",
    "No leader",
    { "size >= this.#cluster.majority": "size > this.#cluster.majority" },
  ],
  [
    "a leader that does not step down",
    "Election Safety",
    { "null;\n      this.#becomeFollower();": "null;" },
  ],
  [
    "stale votes accepted",
    "Election Safety",
    { [STALE]: `${STALE} if (body.kind !== "VoteReply")` },
  ],
  [
    "stale entries accepted",
    "Lost commit",
    { [STALE]: `${STALE} if (body.kind !== "AppendEntries")` },
  ],
  [
    "stale append replies accepted",
    "Commit without a majority",
    { [STALE]: `${STALE} if (body.kind !== "AppendReply")` },
  ],
  [
    "matchIndex kept from an earlier term",
    "Commit without a majority",
    { "peer.matchIndex = 0;": "" },
  ],
  [
    "matchIndex taken from nextIndex",
    "Commit without a majority",
    { "peer.matchIndex = reply.index;": "peer.matchIndex = peer.nextIndex - 1;" },
  ],
  [
    "a reply that covers unchecked entries",
    "Commit without a majority",
    { ...SHORT_MESSAGES, "success: true, index }": "success: true, index: this.#lastIndex() }" },
  ],
  ["indexes sorted as strings", "Commit without a majority", { "sort((a, b) => a - b)": "sort()" }],
  ["a commit that waits for every node", "No commit", { "at(-this.#cluster.majority)": "at(0)" }],
  [
    "no check of the previous entry",
    "Log Matching",
    { "this.#termAt(index) !== request.prevTerm": "false" },
  ],
  [
    "a late copy that cuts the log",
    "Lost commit",
    { "this.#termAt(index) !== entry.term": "true" },
  ],
  [
    "conflicting entries kept",
    "State Machine Safety",
    { "this.#termAt(index) !== entry.term": "false" },
  ],
  [
    "entries kept after a conflict",
    "Log Matching",
    {
      "this.#disk.log.length = index;": "",
      "this.#disk.log.push(entry);": "this.#disk.log[index] = entry;",
    },
  ],
  [
    "a commit beyond the checked entries",
    "State Machine Safety",
    { ...SHORT_MESSAGES, "Math.min(request.commitIndex, index)": "request.commitIndex" },
  ],
  [
    "a commit index that moves back",
    "Apply order",
    {
      "#commit(upTo: number) {":
        "#commit(upTo: number) { this.#commitIndex = Math.min(this.#commitIndex, upTo);",
    },
  ],
  [
    "followers that never commit",
    "Node never catches up",
    { "this.#commit(Math.min(request.commitIndex, index));": "" },
  ],
  ["a command that is never applied", "Apply order", { [APPLY]: `if (command !== "c1") ${APPLY}` }],
  ["a leader that never backs up", "Node never catches up", { [BACK_UP]: "" }],
  ["heartbeats slower than the timeout", "Repeated elections", timing(150, 250)],
  [
    "a candidate that never retries",
    "No leader",
    { "tie\n    this.#resetTimer(this.#timeoutMs);": "" },
    "csp",
  ],
  [
    "an answer before the commit",
    "False acknowledgement",
    { "Promise<boolean> {": "Promise<boolean> { return true;" },
  ],
  [
    "clients kept after stepping down",
    "False acknowledgement",
    { "client.trySend(false);\n    this.#waiting.clear();": ";" },
    "csp",
  ],
  [
    "a timeout reported as success",
    "False acknowledgement",
    { "this.#commitIndex >= index && ": "" },
    "threads",
  ],
  [
    "a client that gets no answer",
    "No commit",
    { "this.#waiting.get(index)?.trySend(true);": "" },
    "csp",
  ],
  [
    "a thread that is not woken to stop",
    "Node never stops",
    { "this.#inbox.put(null);": "" },
    "threads",
  ],
  [
    "a read past the end of the log",
    "Exception",
    { "if (index > this.#lastIndex()) {": "if (false) {" },
  ],
  [
    "a loop that ignores the stop signal",
    "Endless loop",
    { 'if (event.case === "stop") break;': "" },
    "csp",
  ],
  ["a loop that keeps sending", "Message storm", { [RETRY]: "for (;;) this.#replicate(peer);" }],
  [
    "a violation that the program swallows",
    "Double vote",
    { "free && upToDate": "upToDate", [SEND]: `try { ${SEND} } catch {}` },
  ],
];

export const VARIATIONS: readonly (readonly [string, Edits])[] = [
  ["short timeouts", timing(10, 3)],
  ["long timeouts", timing(5000, 1000)],
  ["heartbeats just within the timeout", timing(150, 140)],
  ["a narrow range of timeouts", { "1 + Math.random()": "1 + Math.random() / 10" }],
  ["a wide range of timeouts", { "1 + Math.random()": "1 + Math.random() * 8" }],
  [
    "slow clients",
    { "RETRY_MS = 10": "RETRY_MS = 500", "CLIENT_TIMEOUT_MS = 300": "CLIENT_TIMEOUT_MS = 10_000" },
  ],
  ["one entry per message", batch(1)],
  ["unlimited batches", batch(Number.POSITIVE_INFINITY)],
  ["a small inbox", { "INBOX_SIZE = 1024": "INBOX_SIZE = 8" }],
  ["no no-op entry", WITHOUT_NO_OP],
  [
    "a named no-op that is never applied",
    { 'NO_OP = ""': 'NO_OP = "noop"', [APPLY]: `if (command !== NO_OP) ${APPLY}` },
  ],
  ["Figure 2 to the letter", { ...WITHOUT_NO_OP, ...WITHOUT_PIPELINING }],
  ["retries only with heartbeats", { ...WITHOUT_PIPELINING, [RETRY]: "" }],
  ["stale requests ignored", { "return this.#refuse(from, body);": "return;" }],
  [
    "a conflict deleted right away",
    { "// Go back by one message.": "this.#disk.log.length = index; //" },
  ],
  [
    "delayed sends",
    {
      [SEND]:
        "const message = { from: this.#id, to, term: this.#disk.term, body }; setTimeout(() => this.#cluster.network(message), 2);",
    },
  ],
  [
    "delayed applies",
    { [APPLY]: `setTimeout(() => { if (this.#cluster.nodes[this.#id] === this) ${APPLY} }, 5);` },
  ],
  [
    "an extra kind of message",
    { "this.#votes.clear();": 'this.#votes.clear(); this.#send(0, { kind: "Hello" });' },
  ],
];
