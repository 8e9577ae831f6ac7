/**
 * Adds a hint that names the message behind a failure. Without one, the report can point at the wrong node: if a
 * follower acknowledges an entry that it lacks, it is the leader that is caught committing without a majority.
 */

import { type Message, sameEntry } from "../properties/events.ts";
import type { History } from "../properties/history.ts";
import type { Violation } from "../properties/violation.ts";
import { describeMessage } from "./event-log.ts";

/** Enough replies to span several cycles of a livelock. */
const LIVELOCK_REPLIES = 100;

/** Returns a further line for the message, or "" if no reply with the skeleton's fields explains it. */
export function noteOnReplies({ property, focus }: Violation, history: History): string {
  const { nodes: [id] = [], index, term } = focus;
  if (property === "Election Safety" && id !== undefined && term !== undefined)
    return noteOnFormerLeader(history, id, term);
  if (id === undefined || index === undefined) return "";
  if (property === "Commit without a majority" || property === "State Machine Safety")
    return noteOnSuccess(history, id, index) || noteOnStaleSuccess(history, id, index);
  if (property === "Log Matching") return noteOnSharedLog(history, id);
  if (property !== "Node never catches up") return "";
  return noteOnLivelock(history, id) || noteOnRefusal(history, id);
}

function delivered({ events }: Pick<History, "events">, kind: string): Message[] {
  return events.flatMap(({ event }) =>
    event.kind === "deliver" && event.message.body.kind === kind ? [event.message] : [],
  );
}

function claimsEntry({ body }: Message, index: number): boolean {
  return body.success === true && typeof body.index === "number" && body.index >= index;
}

/** Judges each reply by the sender's log at the time, since a later leader may rightly overwrite the entry. */
function noteOnSuccess({ events, safety }: History, id: number, index: number): string {
  const leader = safety.node(id);
  const hasEntry = new Map<number, boolean>();
  for (const { event } of events) {
    if (event.kind === "disk" && event.kept <= index)
      hasEntry.set(event.id, sameEntry(event.added[index - event.kept], leader.log[index]));
    if (event.kind !== "send") continue;
    const { from, to, term } = event.message;
    if (
      claimsEntry(event.message, index) &&
      to === id &&
      term === leader.term &&
      !hasEntry.get(from)
    )
      return `\nNode ${from} sent ${describeMessage(event.message)} without having node ${id}'s entry ${index}. Check that a follower acknowledges only the entries that match the leader's.`;
  }
  return "";
}

/** Finds a reply from an earlier term that would make a leader count a node that lacks the entry. */
function noteOnStaleSuccess({ events, safety }: History, id: number, index: number): string {
  const { term, log } = safety.node(id);
  if (safety.leaders.get(term) !== id) return "";
  const electedAt = events.findIndex(
    ({ event }) =>
      event.kind === "send" &&
      event.message.term === term &&
      event.message.body.kind === "AppendEntries",
  );
  const reply = delivered({ events: events.slice(electedAt) }, "AppendReply").findLast(
    (each) =>
      each.to === id &&
      each.term < term &&
      claimsEntry(each, index) &&
      !sameEntry(safety.node(each.from).log[index], log[index]),
  );
  if (reply === undefined) return "";
  return `\nAs the leader of term ${term}, it got ${describeMessage(reply)} from node ${reply.from}. Check that it ignores replies from earlier terms.`;
}

/**
 * Recognises a former leader that failed to step down. It never asked for votes in this term, so it has not miscounted
 * them.
 */
function noteOnFormerLeader({ safety }: History, id: number, term: number): string {
  const led = [...safety.leaders].findLast(([each, leader]) => leader === id && each < term);
  if (led === undefined || safety.node(id).votes.get(term) === id) return "";
  return `\nNode ${id} led term ${led[0]}, and was not a candidate in term ${term}. Check that a leader steps down at a later term, and checks its role again after it has waited or released its lock.`;
}

/** No leader has entries from a later term than its own, so such an entry got into a message after it was sent. */
function noteOnSharedLog(history: History, id: number): string {
  const requests = delivered(history, "AppendEntries").filter(({ to }) => to === id);
  const node = history.safety.node(id);
  const latest = requests.reduce((most, { term }) => Math.max(most, term), node.term);
  const entry = node.log.find(({ term }) => term > latest);
  if (entry === undefined) return "";
  const origin = history.events.find(
    ({ event }) => event.kind === "disk" && event.added.some((each) => sameEntry(each, entry)),
  )?.event;
  // An entry that was created with the wrong term says nothing about messages.
  if (origin?.kind !== "disk" || origin.term < entry.term) return "";
  return `\nNode ${id} has heard from no leader after term ${latest}, so a message may have changed in flight. Check that AppendEntries carries a copy of the entries, and shares no memory with the sender's log.`;
}

/** Recognises a leader that does go back far enough, but loses its place again at the next refusal. */
function noteOnLivelock({ events }: History, id: number): string {
  const changedAt = events.findLastIndex(
    ({ event }) => event.kind === "calm" || (event.kind === "disk" && event.id === id),
  );
  const replies = delivered({ events: events.slice(changedAt + 1) }, "AppendReply").filter(
    ({ from }) => from === id,
  );
  if (replies.length < 2 * LIVELOCK_REPLIES) return "";
  const indexes = (success: boolean) =>
    replies
      .slice(-LIVELOCK_REPLIES)
      .flatMap(({ body }) =>
        body.success === success && typeof body.index === "number" ? [body.index] : [],
      );
  const matched = Math.max(...indexes(true));
  const [low, high] = [Math.min(...indexes(false)), Math.max(...indexes(false))];
  if (matched <= low || matched >= high) return "";
  return `\nThis is a livelock: node ${id} sent ${replies.length} replies while its log stayed the same. It accepts entries up to ${matched}, but its refusals of other requests keep sending the leader to indexes ${low} and ${high}. Never go back past matchIndex, or keep only one request in flight after a refusal.`;
}

function noteOnRefusal(history: History, id: number): string {
  const reply = delivered(history, "AppendReply").findLast(({ from }) => from === id);
  const request = delivered(history, "AppendEntries").findLast(({ to }) => to === id);
  if (reply?.body.success !== false || request?.term !== reply.term) return "";
  return `\nIt last got ${describeMessage(request)}, and last replied with ${describeMessage(reply)}. Check that a refusal makes the leader go back to an earlier index.`;
}
