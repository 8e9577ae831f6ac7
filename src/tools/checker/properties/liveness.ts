/**
 * Explains why a cluster makes no progress. The recovery phase decides how long to wait; this file names what is
 * missing.
 */

import { type Message, nameNodes, sameEntry } from "./events.ts";
import type { History } from "./history.ts";
import type { NodeState, Safety } from "./safety.ts";
import { Stall } from "./violation.ts";

/** An election or two can be an after-effect of earlier faults. This many cannot. */
export const TOO_MANY_LEADERS = 4;

/** A period in which the cluster should have made progress. */
export interface Wait {
  readonly fromMs: number;
  readonly toMs: number;
  /** The number of terms that had a leader before it. */
  readonly leadersBefore: number;
}

function during({ fromMs, toMs }: Wait): string {
  return `${((toMs - fromMs) / 1000).toFixed(1)} s`;
}

export function repeatedElections({ leaders }: Safety, wait: Wait): Stall {
  const [term, id] = [...leaders].at(-1) ?? [0, 0];
  const text = `The cluster elected ${leaders.size - wait.leadersBefore} leaders in ${during(wait)}, although no node crashed and no message was lost. Check that heartbeats are sent well within the election timeout, that they reset the followers' timers, and that no node is too slow to keep up with its messages.`;
  return new Stall("Repeated elections", text, { nodes: [id], term });
}

/**
 * Explains why the `connected` nodes, a majority, have not committed and applied `command`, or without one have no
 * leader.
 */
export function explainStall(
  history: History,
  connected: readonly NodeState[],
  command: string | undefined,
  wait: Wait,
): Stall {
  const stall = findMissingStep(history, connected, command, wait);
  if (sentSince(history, 0).length === 0) {
    stall.dormant = connected.map(({ id }) => id);
    return stall;
  }
  const lateMs = (wait.fromMs + wait.toMs) / 2;
  const senders = new Set(sentSince(history, lateMs).map(({ from }) => from));
  stall.silent = connected.map(({ id }) => id).filter((id) => !senders.has(id));
  stall.unresponsive = stall.silent.filter((id) => ignoresRequest(history, id));
  if (stall.silent.length > 0)
    stall.message += `\nNo messages come from ${nameNodes(stall.silent)} any more.`;
  return stall;
}

/** Reports whether a node has got a request that is not stale since it last sent anything or started. */
function ignoresRequest({ events, safety }: History, id: number): boolean {
  const activeAt = events.findLastIndex(({ event }) =>
    event.kind === "send" ? event.message.from === id : event.kind === "start" && event.id === id,
  );
  return events.slice(activeAt + 1).some(({ event }) => {
    if (event.kind !== "deliver") return false;
    const { to, term, body } = event.message;
    return (
      to === id &&
      term >= safety.node(id).term &&
      ["RequestVote", "AppendEntries"].includes(body.kind)
    );
  });
}

export function sentSince({ events }: History, fromMs: number): Message[] {
  return events
    .slice(events.findLastIndex(({ ms }) => ms < fromMs) + 1)
    .flatMap(({ event }) => (event.kind === "send" ? [event.message] : []));
}

/** Returns the part of a wait that the latest commit took, or 0 if nothing was committed in its second half. */
export function commitLatency({ events, safety }: History, { fromMs, toMs }: Wait): number {
  const index = safety.committed.size;
  const entry = safety.committed.get(index)?.entry;
  const added = events.find(
    ({ event }) => event.kind === "disk" && sameEntry(event.added[index - event.kept], entry),
  );
  const applied = events.find(({ event }) => event.kind === "apply" && event.index >= index);
  if (added === undefined || applied === undefined || applied.ms < (fromMs + toMs) / 2) return 0;
  return applied.ms - Math.max(added.ms, fromMs);
}

/** Returns the shortest time between two attempts at a command that reached a leader's log, or 0 without a retry. */
export function retryInterval({ events, safety }: History, command: string): number {
  const attempts = events.filter(
    ({ event }) =>
      event.kind === "disk" &&
      safety.leaders.get(event.term) === event.id &&
      event.added.some((entry) => entry.command === command),
  );
  const gaps = attempts.slice(1).map(({ ms }, i) => ms - (attempts[i]?.ms ?? 0));
  return gaps.reduce((least, gap) => Math.min(least, gap), gaps[0] ?? 0);
}

export function overloaded({ focus }: Stall, latencyMs: number, wait: Wait): Stall {
  const text = `The cluster looks overloaded: after ${during(wait)} without faults, a commit takes ${Math.round(latencyMs)} ms, and Cluster.update is still retrying. Every heartbeat and retry adds to a slow node's backlog, so spend less time on each message, or send fewer. If the client does wait that long, check that a commit answers it.`;
  return new Stall("No commit", text, focus);
}

function findMissingStep(
  history: History,
  connected: readonly NodeState[],
  command: string | undefined,
  wait: Wait,
): Stall {
  const { safety } = history;
  const elected = safety.leaders.size - wait.leadersBefore;
  if (elected >= TOO_MANY_LEADERS) return repeatedElections(safety, wait);

  const sent = sentSince(history, wait.fromMs);
  const ids = connected.map(({ id }) => id);
  const setting = `For ${during(wait)}, ${nameNodes(ids)} (of ${safety.nodes.length}) could reach each other`;
  const term = Math.max(...connected.map((node) => node.term));
  const leader = sent.findLast(
    (each) =>
      each.body.kind === "AppendEntries" &&
      ids.includes(each.from) &&
      (each.term === term || elected > 1),
  )?.from;
  const index = command === undefined ? undefined : safety.indexOf(command);
  if (index === undefined) {
    if (leader !== undefined && command !== undefined)
      return noCommit(safety, safety.node(leader), command, setting);
    const winner = safety.leaders.get(term) ?? -1;
    if (ids.includes(winner) && sent.length === 0) {
      const text = `${setting}, but node ${winner}, which won term ${term}, sent no heartbeats, and no node started an election. Check that every role resets the timer.`;
      return new Stall("No leader", text, { nodes: [winner], term });
    }
    const text = `${setting}, but none of them became the leader. ${describeElections(safety, sent)}`;
    return new Stall("No leader", text, { term });
  }
  const behind = connected.find(({ applied }) => applied < index);
  if (behind === undefined) {
    const text = `${setting}. They committed "${command}" as entry ${index}, but the client was never told: Cluster.update did not return. Check that a commit answers its client, and that the leader is fast enough to do so before the client times out.`;
    const stall = new Stall("No commit", text, { index });
    stall.lacksOnlyAnswer = true;
    return stall;
  }
  const hasEntry = sameEntry(behind.log[index], safety.committed.get(index)?.entry);
  const reason = hasEntry
    ? "never applied it, despite having it in its log. Check how it learns the leader's commit index, and that a commit wakes its applier if it has one."
    : "never stored it. Check how it answers AppendEntries, and how the leader retries after a lost or refused one.";
  const text = `${setting}. Entry ${index} is committed, but node ${behind.id} ${reason}`;
  const stall = new Stall("Node never catches up", text, { nodes: [behind.id], index });
  if (hasEntry) stall.dormant = [behind.id];
  return stall;
}

function describeElections(safety: Safety, sent: readonly Message[]): string {
  const requests = sent.filter(({ body }) => body.kind === "RequestVote");
  if (requests.length === 0)
    return "No node sent a RequestVote. Check that a follower starts an election when its timer fires.";
  const terms = new Set(requests.map(({ term }) => term)).size;
  const best = requests.reduce(
    (most, { from, term }) => Math.max(most, safety.votersOf(from, term).length),
    0,
  );
  const elections = `They held elections in ${terms} ${terms === 1 ? "term" : "terms"}`;
  const hasGivenUp = terms < 3 && best < safety.majority;
  if (hasGivenUp)
    return `${elections}, and then stopped. Check that a candidate times out and tries again in a new term.`;
  return best >= safety.majority
    ? `${elections}, and a candidate was granted ${best} votes, which is a majority, but it sent no AppendEntries. Check that a candidate counts its own vote, and that a new leader sends heartbeats at once.`
    : `${elections}, but no candidate got more than ${best} of the ${safety.majority} votes it needed. Check the conditions for granting a vote, that a refused vote does not reset the timer, and that election timeouts are random.`;
}

function noCommit(safety: Safety, leader: NodeState, command: string, setting: string): Stall {
  const index = leader.log.findIndex((entry) => entry.command === command);
  const what = `${setting}, but the leader, node ${leader.id},`;
  if (index < 0) {
    return new Stall("No commit", `${what} never added "${command}" to its log.`, {
      nodes: [leader.id],
    });
  }
  const holders = safety.holders(index, leader.log[index]).map(({ id }) => id);
  const where = holders.length < safety.majority ? "reached only" : "is stored on a majority:";
  const text = `${what} never committed entry ${index} ("${command}"). It ${where} ${nameNodes(holders)}.`;
  return new Stall("No commit", text, { nodes: [leader.id], index });
}
