/** Describes a step of a goroutine or thread in words. */

import type { Beat } from "./recording.ts";

const MESSAGES: Readonly<Record<string, string>> = {
  preVote: "pre-vote request",
  preVoteReply: "pre-vote reply",
  vote: "vote request",
  voteReply: "vote reply",
  append: "entries",
  appendAccepted: "entries stored",
  appendRejected: "entries rejected",
  heartbeat: "heartbeat",
  heartbeatReply: "heartbeat reply",
};

/** The end of a wait, by wait reason. */
const GOES_ON: Readonly<Record<string, string>> = {
  "": "starts",
  pause: "has written to the disk",
  yield: "has let the callers run",
  "Queue.get": "gets a message",
  "Lock.acquire": "gets the lock",
  "Condition.wait": "is notified and has the lock",
  "chan receive": "receives work",
};

/** The next wait, by wait reason. */
const WAITS: Readonly<Record<string, string>> = {
  select: "waits in its select",
  pause: "waits for the disk",
  yield: "lets the callers run",
  "Queue.get": "waits for the next message",
  "Lock.acquire": "waits for the lock",
  "Condition.wait": "releases the lock and waits",
  "chan receive": "waits for more work",
  "has lock": "takes the lock",
  ready: "is ready again",
  ended: "ends",
};

/** The received message, for example "heartbeat, from 3"; empty if there is none. */
export function messageInWords({ message }: Beat): string {
  const words = message === null ? undefined : MESSAGES[message.kind];
  return words === undefined ? "" : `${words}, from ${message?.from}`;
}

export function stepInWords(beat: Beat): string {
  const { name, waited, fired, next, locked } = beat;
  const message = messageInWords(beat);
  const first = fired === "" ? (GOES_ON[waited] ?? "resumes") : `selects the case ${fired}`;
  const what = message === "" ? "" : ` (${message})`;
  const lock = locked && waited === "Queue.get" ? ", takes the free lock" : "";
  return `${name} ${first}${what}${lock}, then ${WAITS[next] ?? "waits"}.`;
}
