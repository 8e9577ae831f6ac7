/**
 * The recovery phase, which ends every run and checks liveness. A Raft need not make progress during faults. But once
 * the faults stop, the cluster must elect a leader, commit a command, bring every node up to date, and keep its leader.
 * The deadlines are generous, because only a failing run waits for them.
 */

import {
  commitLatency,
  explainStall,
  overloaded,
  repeatedElections,
  retryInterval,
  sentSince,
  TOO_MANY_LEADERS,
  type Wait,
} from "../properties/liveness.ts";
import type { NodeState } from "../properties/safety.ts";
import { type Client, GRACE_MS, type Trial } from "./trial.ts";

/**
 * The deadline in election timeouts. A correct leader may need a heartbeat to back up over an entry, and one to send
 * it.
 */
const BASE_TIMEOUTS = 40;
const TIMEOUTS_PER_ENTRY = 2;
/** Nodes that bounce messages back and forth to no effect get a shorter deadline, since they are slow to simulate. */
const BUSY_TIMEOUTS = 10;
const BUSY_EVENTS = 100_000;
/** The extra time for a backlog or a client's backoff, in a cluster that demonstrably works. */
const EXTRA_MS = { virtual: 300_000, real: 30_000 };
/** A commit that takes this many election timeouts, which is at least 25 round trips, has waited in a queue. */
const SLOW_COMMIT_TIMEOUTS = 0.5;

export async function recoveryPhase(trial: Trial): Promise<void> {
  const { ids, safety, random } = trial;
  // In some runs, a bare majority has to recover first.
  await trial.endFaults(random.chance(0.4) ? random.sample(ids, ids.length - safety.majority) : []);
  const expectProgress = newGoal(trial);
  await expectProgress();
  await trial.healAll();
  await expectProgress();
  await expectStableLeader(trial);
}

/** Returns a function that waits for the progress that the stage calls for. */
function newGoal(trial: Trial): () => Promise<void> {
  if (trial.stage === "elections") return () => expectLeader(trial);
  const client = trial.update();
  return () => expectCommit(trial, client);
}

/** Returns a function that describes the period from now until it is called. */
function beginWait({ safety, harness }: Trial): () => Wait {
  const start = { fromMs: harness.now(), leadersBefore: safety.leaders.size };
  return () => ({ ...start, toMs: harness.now() });
}

function connectedNodes({ safety, network }: Trial): NodeState[] {
  return safety.nodes.filter(({ id, isUp }) => isUp && !network.partition.cutOff.includes(id));
}

/** Returns the milliseconds within which a cluster with logs of this length must make progress. */
function limitOf({ harness, timeoutMs }: Trial, entries = 0): number {
  const timeouts = BASE_TIMEOUTS + TIMEOUTS_PER_ENTRY * entries;
  return Math.max(harness.minDeadlineMs ?? 0, GRACE_MS + timeouts * timeoutMs);
}

/** Waits for a heartbeat in the latest term. */
async function expectLeader(trial: Trial): Promise<void> {
  const { history, harness, timeoutMs } = trial;
  const connected = connectedNodes(trial);
  const waitSoFar = beginWait(trial);
  const hasLeader = () =>
    sentSince(history, Math.max(waitSoFar().fromMs, harness.now() - timeoutMs)).some(
      ({ from, term, body }) =>
        body.kind === "AppendEntries" &&
        connected.some(({ id }) => id === from) &&
        connected.every((node) => node.term <= term),
    );
  if (await trial.until(hasLeader, limitOf(trial) / timeoutMs)) return;
  await trial.observeAll();
  throw explainStall(history, connected, undefined, waitSoFar());
}

/** Waits until the client has its answer and every connected node has applied its command. */
async function expectCommit(trial: Trial, client: Client): Promise<void> {
  const waitSoFar = beginWait(trial);
  if (await commits(trial, client)) return;
  await trial.observeAll();
  const stall = explainStall(trial.history, connectedNodes(trial), client.command, waitSoFar());
  const mayBeSlowClient = stall.property === "No commit" && !client.isAcknowledged;
  if (!mayBeSlowClient) throw stall;

  const extraMs = EXTRA_MS[trial.harness.isVirtual ? "virtual" : "real"];
  const deadlineMs = waitSoFar().toMs + extraMs;
  // A commit that finishes long before the client's next retry is not slow, even if it had to wait for a heartbeat.
  const slowMs = Math.max(
    SLOW_COMMIT_TIMEOUTS * trial.timeoutMs,
    retryInterval(trial.history, client.command) / 2,
  );
  // A slow node may commit each attempt only after the client has given up on it. That is no bug if it works off its
  // backlog in the end, so keep waiting while commits are slow.
  for (;;) {
    const latencyMs = commitLatency(trial.history, waitSoFar());
    if (latencyMs < slowMs) break;
    if (waitSoFar().toMs > deadlineMs) throw overloaded(stall, latencyMs, waitSoFar());
    if (await trial.until(() => client.isAcknowledged, BASE_TIMEOUTS))
      return expectCommit(trial, client);
  }
  if (!(await servesNewClient(trial))) throw stall;
  const isAnswered = await trial.until(() => client.isAcknowledged, extraMs / trial.timeoutMs);
  if (isAnswered) return expectCommit(trial, client);
  stall.message +=
    "\nThe leader does answer other clients, so check how Cluster.update retries, and that propose returns on a follower and on a deposed leader.";
  stall.lacksOnlyAnswer = true;
  throw stall;
}

async function commits(trial: Trial, client: Client): Promise<boolean> {
  const { history, harness, safety, timeoutMs } = trial;
  const connected = connectedNodes(trial);
  const entries = Math.max(...connected.map(({ log }) => log.length));
  const limitMs = limitOf(trial, entries);
  const [fromMs, eventsBefore] = [harness.now(), history.events.length];
  let leaders = safety.leaders.size;
  for (;;) {
    const index = safety.indexOf(client.command) ?? Number.POSITIVE_INFINITY;
    if (client.isAcknowledged && connected.every(({ applied }) => applied >= index)) return true;
    // Without a no-op entry, a new leader needs another command before it can commit older ones.
    if (safety.leaders.size > leaders && client.isAcknowledged)
      for (const { id } of connected) trial.propose(id);
    leaders = safety.leaders.size;
    const isBusy = history.events.length - eventsBefore > (harness.busyEvents ?? BUSY_EVENTS);
    if (harness.now() - fromMs > (isBusy ? BUSY_TIMEOUTS * timeoutMs : limitMs)) return false;
    await trial.pause(0.2);
  }
}

function servesNewClient(trial: Trial): Promise<boolean> {
  const before = trial.acknowledgements;
  for (const { id } of connectedNodes(trial)) trial.propose(id);
  return trial.until(() => trial.acknowledgements > before, 4);
}

/** Watches an idle cluster, and for much longer if it holds an election. */
async function expectStableLeader(trial: Trial): Promise<void> {
  const { leaders, nodes } = trial.safety;
  const latestTerm = () => Math.max(...nodes.map(({ term }) => term));
  const waitSoFar = beginWait(trial);
  const term = latestTerm();
  await trial.pause(trial.random.chance(0.05) ? 12 : 1.5);
  if (latestTerm() === term) return;
  const isUnstable = () => leaders.size - waitSoFar().leadersBefore >= TOO_MANY_LEADERS;
  if (await trial.until(isUnstable, BASE_TIMEOUTS))
    throw repeatedElections(trial.safety, waitSoFar());
  await newGoal(trial)();
}
