/**
 * The encoding of Raft messages as lists of values. The first element is the kind, which determines the
 * meaning of the others, so field names are never sent.
 *
 * Invariant: every message that `messageOf` returns has passed `checkMessage`.
 */

import { checkMessage, type Message, type MessageLimits, type NodeId } from "../rules/index.ts";
import { frameOf } from "./frames.ts";

/**
 * The fields of each kind that follow from, to and term. A kind's position here is its number on the wire, so new ones
 * may only be added at the end.
 */
const fields: Readonly<Record<Message["kind"], readonly string[]>> = {
  preVote: ["lastIndex", "lastTerm"],
  preVoteReply: ["granted"],
  vote: ["lastIndex", "lastTerm", "cause"],
  voteReply: ["granted"],
  append: ["prevIndex", "prevTerm", "entries", "commit"],
  appendAccepted: ["matchIndex"],
  appendRejected: ["prevIndex", "hintIndex", "hintTerm"],
  heartbeat: ["commit", "round", "sentMs"],
  heartbeatReply: ["round", "sentMs"],
  snapshotChunk: ["snapshot", "offset", "data", "done"],
  chunkAccepted: ["snapshotIndex", "offset"],
  timeoutNow: [],
  readRequest: ["reader", "id"],
  readReply: ["reader", "id", "readIndex"],
  removed: ["configurationIndex"],
};

const kinds = Object.keys(fields) as readonly Message["kind"][];
const entryKinds = ["command", "noop", "configuration"] as const;
const FIELDS_OF_ENTRY = 4;

/** Returns the size of a message on a stream, in bytes. */
export function weightOf(message: Message): number {
  return frameOf(valueOfMessage(message)).length;
}

/** Turns a message into the list that frames.ts encodes as bytes: `[kind, from, to, term, ...fields]`. */
export function valueOfMessage(message: Message): unknown {
  const { kind } = message;
  const value: unknown[] = [kinds.indexOf(kind), message.from, message.to, message.term];
  if (kind === "append") {
    const { prevIndex, prevTerm, entries, commit } = message;
    const flat: unknown[] = [];
    for (const { index, term, kind: kindOfEntry, data } of entries)
      flat.push(index, term, entryKinds.indexOf(kindOfEntry), data);
    value.push(prevIndex, prevTerm, flat, commit);
  } else if (kind === "snapshotChunk") {
    const { index, term, configuration, configurationIndex } = message.snapshot;
    const { voters, outgoing, learners, learnersNext, autoLeave } = configuration;
    const members = [voters, outgoing, learners, learnersNext, autoLeave];
    const snapshot = [index, term, members, configurationIndex];
    value.push(snapshot, message.offset, message.data, message.done);
  } else for (const field of fields[kind]) value.push((message as unknown as Fields)[field]);
  // Optional fields come last, where a node that does not know them ignores them.
  if (kind === "preVoteReply" && message.abstains) value.push(true);
  if (kind === "heartbeat" && message.forwarding !== undefined)
    value.push(message.forwarding.afterIndex, message.forwarding.maxCommandBytes);
  return value;
}

type Fields = Record<string, unknown>;

/**
 * Decodes and checks a message from the node `from`.
 *
 * @throws {MessageError} if it is malformed.
 * @throws {LimitError} if it is too large.
 * @throws {ConfigurationError} if it has an invalid configuration.
 */
export function messageOf(value: unknown, from: NodeId, limits: MessageLimits): Message {
  // Anything but a list is malformed. Here and in the functions below, it is passed on as it is, so that `checkMessage`
  // throws the error that describes it.
  if (!Array.isArray(value)) return checkMessage(value, from, limits);
  const [number, sender, to, term, ...rest] = value as readonly unknown[];
  const kind = kinds[number as number];
  const message: Fields = { kind, from: sender, to, term };
  if (kind !== undefined)
    fields[kind].forEach((field, at) => {
      message[field] = rest[at];
    });
  if (kind === "preVoteReply" && rest[1] === true) message["abstains"] = true;
  if (kind === "heartbeat" && rest.length > fields.heartbeat.length)
    message["forwarding"] = { afterIndex: rest[3], maxCommandBytes: rest[4] };
  if (kind === "append") message["entries"] = entriesOf(message["entries"]);
  if (kind === "snapshotChunk") message["snapshot"] = snapshotOf(message["snapshot"]);
  return checkMessage(message, from, limits);
}

function entriesOf(flat: unknown): unknown {
  if (!Array.isArray(flat)) return flat;
  const entries: unknown[] = [];
  for (let at = 0; at < flat.length; at += FIELDS_OF_ENTRY) {
    const kind = entryKinds[flat[at + 2] as number];
    entries.push({ index: flat[at], term: flat[at + 1], kind, data: flat[at + 3] });
  }
  return entries;
}

function snapshotOf(value: unknown): unknown {
  if (!Array.isArray(value) || !Array.isArray(value[2])) return value;
  const [index, term, members, configurationIndex] = value as readonly unknown[];
  const [voters, outgoing, learners, learnersNext, autoLeave] = members as readonly unknown[];
  const configuration = { voters, outgoing, learners, learnersNext, autoLeave };
  return { index, term, configuration, configurationIndex };
}
