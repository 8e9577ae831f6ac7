/**
 * The recovery phase, which ends every run and checks liveness. A Raft need not make progress during faults. But once
 * the faults stop, the cluster must elect a leader, commit a command, bring every node up to date, and keep its leader.
 * The deadlines are generous, because only a failing run waits for them.
 *
 * Durations that are passed to `trial.pause` and `trial.until` are in election timeouts, not in milliseconds.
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

/** The deadline for progress, in election timeouts, before the allowance for the length of the log. */
const BASE_TIMEOUTS = 40;
/** The allowance for each entry. A correct leader may need one heartbeat to back up over it, and one to send it. */
const TIMEOUTS_PER_ENTRY = 2;
/** Nodes that bounce messages back and forth to no effect get a shorter deadline, since they are slow to simulate. */
const BUSY_TIMEOUTS = 10;
const BUSY_EVENTS = 100_000;
/** The extra time for a backlog or a client's backoff, in a cluster that demonstrably works. */
const EXTRA_MS = { virtual: 300_000, real: 30_000 };
/**
 * A commit that takes this many election timeouts has waited in a queue. Without faults, a message takes at most a
 * hundredth of a timeout (`latencyOf` in network.ts), so this is time for at least 25 round trips.
 */
const SLOW_COMMIT_TIMEOUTS = 0.5;

export async function recoveryPhase(trial: Trial): Promise<void> {
  const { ids, safety, random } = trial;
  // The argument lists the nodes that stay down or cut off until `healAll`. In 40% of the runs, these are as many as
  // the cluster can spare, so that a bare majority has to recover first.
  await trial.endFaults(random.chance(0.4) ? random.sample(ids, ids.length - safety.majority) : []);
  const expectProgress = newGoal(trial);
  await expectProgress();
  await trial.healAll();
  await expectProgress();
  await expectStableLeader(trial);
}

/**
 * Returns a function that waits for the progress that the stage calls for. A stage is how much of Raft is being checked
 * (properties/stages.ts). In "elections", a leader is enough. The later stages need a commit, so `trial.update` starts
 * a client that retries one new command until it is acknowledged.
 */
function newGoal(trial: Trial): () => Promise<void> {
  if (trial.stage === "elections") return () => expectLeader(trial);
  const client = trial.update();
  return () => expectCommit(trial, client);
}

/** Starts a stopwatch. Each call of the returned function describes the period from this start until that call. */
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
  // The harness may set a minimum, which applies however short the election timeout is.
  return Math.max(harness.minDeadlineMs ?? 0, GRACE_MS + timeouts * timeoutMs);
}

/**
 * Waits for a heartbeat from a connected node in the latest term. It counts only if it was sent after this wait began,
 * and within the last election timeout.
 */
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

/**
 * Waits until the client has its answer and every connected node has applied its command.
 *
 * If the answer is late, it waits longer, and then calls itself to check the nodes. That happens at most once, since
 * the client is acknowledged by then, so the second call returns or throws before it gets that far.
 */
async function expectCommit(trial: Trial, client: Client): Promise<void> {
  const waitSoFar = beginWait(trial);
  if (await commits(trial, client)) return;
  await trial.observeAll();
  const stall = explainStall(trial.history, connectedNodes(trial), client.command, waitSoFar());
  const mayBeSlowClient = stall.property === "No commit" && !client.isAcknowledged;
  if (!mayBeSlowClient) throw stall;

  const extraMs = EXTRA_MS[trial.harness.isVirtual ? "virtual" : "real"];
  const deadlineMs = waitSoFar().toMs + extraMs;
  // A commit is slow only if it exceeds both limits. One that finishes long before the client's next retry is not slow,
  // even if it had to wait for a heartbeat.
  const slowMs = Math.max(
    SLOW_COMMIT_TIMEOUTS * trial.timeoutMs,
    retryInterval(trial.history, client.command) / 2,
  );
  // A slow node may commit each attempt only after the client has given up on it. That is not a bug if it works off its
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
  // The cluster works, so the report should begin with where the client is stuck (properties/blame.ts).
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
    // Polls five times per election timeout, as `trial.until` does.
    await trial.pause(0.2);
  }
}

/**
 * Offers a new command to each connected node, and reports whether any command is acknowledged within 4 election
 * timeouts. A working cluster needs only a few round trips for that.
 */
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
  // 1.5 election timeouts give a follower that hears no heartbeats time to start an election. One run in twenty watches
  // for 12, which also catches a leader that fails later, without making every run long.
  await trial.pause(trial.random.chance(0.05) ? 12 : 1.5);
  if (latestTerm() === term) return;
  const isUnstable = () => leaders.size - waitSoFar().leadersBefore >= TOO_MANY_LEADERS;
  if (await trial.until(isUnstable, BASE_TIMEOUTS))
    throw repeatedElections(trial.safety, waitSoFar());
  await newGoal(trial)();
}
