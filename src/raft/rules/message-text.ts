/**
 * Messages as one line of text each, for transcripts and dumps. A line shows every field, except that entries are
 * shown only by their indexes, a heartbeat without its offer, and a chunk of a snapshot without its data and its
 * configuration. No line shows an origin, or the claim that comes with it.
 */

import { isForward, unpackForward } from "./clients/forward.ts";
import type { Message } from "./messages.ts";

/** Formats a message, such as `1 -> 2 append term 3: after 7 of term 2, entries 8 to 9, commit 7`. */
export function describeMessage(message: Message): string {
  const { from, to, kind, term } = message;
  if (kind === "append" && isForward(message)) {
    const { serial, reader, commands } = unpackForward(message);
    return `${from} -> ${to} forward term ${term}: batch ${serial} of ${reader}, size ${commands.length}`;
  }
  const rest = details(message);
  return `${from} -> ${to} ${kind} term ${term}${rest === "" ? "" : `: ${rest}`}`;
}

function details(message: Message): string {
  switch (message.kind) {
    case "preVote":
      return `log ends at ${message.lastIndex} of term ${message.lastTerm}`;
    case "vote":
      return `log ends at ${message.lastIndex} of term ${message.lastTerm}, by ${message.cause}`;
    case "preVoteReply":
      if (message.abstains) return "abstains";
      if (message.loss) return `denied, since entry ${message.loss.acknowledged} was acknowledged`;
      return message.granted ? "granted" : "denied";
    case "voteReply":
      return message.granted ? "granted" : "denied";
    case "append": {
      const { prevIndex, prevTerm, entries, commit } = message;
      const what =
        entries.length === 0
          ? "no entries"
          : `entries ${prevIndex + 1} to ${prevIndex + entries.length}`;
      return `after ${prevIndex} of term ${prevTerm}, ${what}, commit ${commit}`;
    }
    case "appendAccepted":
      return `up to ${message.matchIndex}`;
    case "appendRejected":
      return `at ${message.prevIndex}, try ${message.hintIndex} of term ${message.hintTerm}`;
    case "heartbeat":
      return `round ${message.round}, commit ${message.commit}, sent at ${message.sentMs} ms`;
    case "heartbeatReply":
      return `round ${message.round}, sent at ${message.sentMs} ms`;
    case "snapshotChunk": {
      const { snapshot, offset, data, done } = message;
      const end = done ? ", the last" : "";
      return `snapshot ${snapshot.index} of term ${snapshot.term}, ${data.length} bytes at ${offset}${end}`;
    }
    case "chunkAccepted":
      return `snapshot ${message.snapshotIndex} up to byte ${message.offset}`;
    case "timeoutNow":
      return "";
    case "readRequest":
      return `read ${message.id} of ${message.reader}`;
    case "readReply":
      return `read ${message.id} of ${message.reader} at ${message.readIndex}`;
    case "removed":
      return `by configuration ${message.configurationIndex}`;
  }
}
