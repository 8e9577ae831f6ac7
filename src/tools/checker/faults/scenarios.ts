/** The fault scenarios. A seed selects one of them and the size of the cluster, and drives all their random choices. */

import type { Direction } from "../properties/events.ts";
import { sentSince } from "../properties/liveness.ts";
import { Stall } from "../properties/violation.ts";
import type { Random } from "./random.ts";
import type { Trial } from "./trial.ts";

export interface Scenario {
  readonly name: string;
  readonly size: number;
  readonly play: (trial: Trial) => Promise<void>;
}

const direction = (random: Random): Direction => (random.chance(0.5) ? "incoming" : "outgoing");

const latestLeader = ({ safety }: Trial): number => [...safety.leaders.values()].at(-1) ?? 0;

/** A node restarts just after it has voted, and a leader is cut off just after it has won. */
async function randomFaults(trial: Trial): Promise<void> {
  const { ids, network, random } = trial;
  network.faultRate = random.chance(0.7) ? 0.1 : 0.25;
  trial.triggers = {
    elected: (id) => random.chance(0.6) && trial.partition([id]),
    campaigned: (id, term) => random.chance(0.2) && network.replayStale(id, term),
    voted: (id) => random.chance(0.3) && trial.restart(id, 0),
  };
  for (let round = 0; round < 12; round++) {
    await trial.pause(1.6 * random.next());
    for (const id of ids) trial.propose(id, random.chance(0.2) ? 3 : 1);
    if (random.chance(0.3))
      trial.partition(
        ids.filter(() => random.chance(0.3)),
        random.chance(0.3) ? direction(random) : undefined,
      );
    if (random.chance(0.2)) trial.restart(random.below(ids.length), 1.2 * random.next());
    if (random.chance(0.03)) for (const id of ids) trial.restart(id, random.next());
  }
}

/** Slow messages make several nodes campaign in the same term, while voters and leaders keep restarting. */
async function contestedElections(trial: Trial): Promise<void> {
  const { random } = trial;
  const depose = (id: number) =>
    trial.stage === "restarts" ? trial.restart(id, 0) : trial.partition([id], "outgoing");
  trial.network.faultRate = 0.35;
  trial.triggers = {
    elected: (id) => random.chance(0.7) && depose(id),
    campaigned: (id, term) => random.chance(0.3) && trial.network.replayStale(id, term),
    voted: (id) => random.chance(0.5) && trial.restart(id, 0),
  };
  await trial.pause(10);
}

/** Waits for a new leader, and calls `onElected` before it can send anything. Returns undefined if none is elected. */
async function elect(
  trial: Trial,
  favourite?: number,
  onElected?: (id: number, term: number) => void,
): Promise<number | undefined> {
  let leader: number | undefined;
  trial.network.loses = ({ from, body }) =>
    body.kind === "RequestVote" && from !== (favourite ?? from);
  trial.triggers.elected = (id, term) => {
    leader = id;
    trial.triggers = {};
    onElected?.(id, term);
  };
  await trial.until(() => leader !== undefined, 8);
  trial.network.loses = undefined;
  trial.triggers = {};
  return leader;
}

/** A number of commands. Most backlogs are short, to keep runs fast, but some exceed even a large batch size. */
function backlog(random: Random): number {
  if (random.chance(0.18)) return random.chance(0.3) ? 300 : 130;
  return random.chance(0.4) ? 1 + random.below(6) : 17 + random.below(24);
}

/**
 * A leader builds up a backlog in a minority, is replaced, and is then elected again. Either its successor is cut off
 * too, so that the backlog survives (Figure 8), or the successor overwrites the backlog, so that all that the former
 * leader knew about its followers is out of date.
 */
async function formerLeaderReturns(trial: Trial): Promise<void> {
  const { ids, network, safety, random } = trial;
  const except = (...some: number[]) => ids.filter((id) => !some.includes(id));
  const first = await elect(trial);
  if (first === undefined) return;
  const minority = [
    first,
    ...random.sample(except(first), Math.max(0, ids.length - safety.majority - 1)),
  ];
  trial.partition(minority);
  trial.propose(first, backlog(random));

  const backlogSurvives = random.chance(0.5);
  const second = await elect(trial, undefined, (id) => backlogSurvives && trial.partition([id]));
  if (second === undefined) return;
  trial.propose(second, random.chance(0.3) ? backlog(random) : 1);
  if (!backlogSurvives) {
    await trial.pause(0.3);
    trial.partition(minority.slice(1));
    await trial.pause(0.6);
    trial.partition([second]);
  }

  await elect(trial, first, (id, term) => {
    if (random.chance(0.5)) network.replayStale(id, term);
    if (random.chance(0.3)) network.faultRate = 0.1;
    if (!backlogSurvives)
      trial.partition([id, ...random.sample(except(second, ...minority), minority.length - 1)]);
  });
  await trial.pause(0.5 * random.next());
  trial.propose(first);
  await trial.pause(0.5);
}

/** Leaders take bursts of commands between partitions, so logs diverge and need several messages to repair. */
async function longBacklogs(trial: Trial): Promise<void> {
  const { ids, network, safety, random } = trial;
  network.faultRate = random.chance(0.5) ? 0.05 : 0;
  for (let round = 0; round < 3; round++) {
    const leader = await elect(trial);
    if (leader === undefined) return;
    trial.propose(leader, random.below(24));
    await trial.pause(0.3 * random.next());
    const others = ids.filter((id) => id !== leader);
    trial.partition([
      leader,
      ...random.sample(others, random.below(Math.max(1, ids.length - safety.majority))),
    ]);
    trial.propose(leader, random.below(24));
  }
}

/** A leader's connections stall. It still has waiting clients when it and its successor get each other's messages. */
async function stalledLeader(trial: Trial): Promise<void> {
  const { random } = trial;
  let leader = await elect(trial);
  for (let round = 0; round < 3 && leader !== undefined; round++) {
    await trial.pause(0.3 * random.next());
    trial.network.hold();
    trial.partition([leader]);
    const successor = await elect(trial);
    trial.propose(leader, 1 + random.below(3));
    if (successor !== undefined) trial.propose(successor, random.below(3));
    await trial.pause(0.5 * random.next());
    trial.partition([]);
    trial.network.release();
    leader = successor;
  }
}

/** A leader can send but not receive, or the reverse, so its entries spread while their acknowledgements do not. */
async function oneWayPartitions(trial: Trial): Promise<void> {
  const { ids, random } = trial;
  await elect(trial);
  for (let round = 0; round < 3; round++) {
    const leader = latestLeader(trial);
    trial.partition(
      [...new Set([leader, ...random.sample(ids, random.below(2))])],
      direction(random),
    );
    trial.propose(leader, 1 + random.below(4));
    await trial.pause(0.5 + 1.5 * random.next());
    for (const id of ids) trial.propose(id);
  }
  if (trial.stage !== "elections" && random.chance(0.5)) await lateDuplicates(trial);
}

/**
 * Catches messages that share memory with the sender's log. A leader sends entries to a follower, and is then replaced,
 * so its log is overwritten. The follower gets the same messages again. If they share memory with that log, they now
 * hold the new leader's entries.
 */
async function lateDuplicates(trial: Trial): Promise<void> {
  const { ids, history, network, random } = trial;
  trial.partition([]);
  await trial.pause(1);
  const leader = latestLeader(trial);
  const follower = random.sample(
    ids.filter((id) => id !== leader),
    1,
  );
  trial.partition([leader, ...follower]);
  const eventsBefore = history.events.length;
  trial.propose(leader, 3);
  await trial.pause(0.1);
  const events = history.events.slice(eventsBefore);
  const successor = await elect(trial);
  if (successor === undefined) return;
  trial.partition(follower);
  trial.propose(successor, 2);
  await trial.pause(0.3);
  for (const { event } of events) {
    if (event.kind === "deliver" && event.message.from === leader)
      network.replay(event.message, event.sentMs);
  }
  await trial.pause(0.1);
}

/**
 * A replaced leader receives nothing but replies, whose later term must make it step down. It is given no commands, so
 * even a slow node can do so in time.
 */
async function deposedLeader(trial: Trial): Promise<void> {
  const { network, safety, history, harness, timeoutMs } = trial;
  const leader = await elect(trial);
  if (leader === undefined) return;
  const { term } = safety.node(leader);
  trial.partition([leader]);
  if ((await elect(trial)) === undefined) return;
  network.loses = ({ to, body }) => to === leader && body.kind !== "AppendReply";
  trial.partition([]);
  const isIgnoringReplies = () => {
    const sent = sentSince(history, harness.now() - timeoutMs);
    return (
      sent.some((each) => each.body.kind === "AppendEntries" && each.term === term) &&
      sent.some(
        (each) => each.body.kind === "AppendReply" && each.to === leader && each.term > term,
      )
    );
  };
  await trial.pause(1);
  if (await trial.until(() => !isIgnoringReplies(), 20)) return;
  const text = `Node ${leader} still acts as the leader of term ${term}, although it keeps getting replies from a later term.`;
  throw new Stall("Stale term", text, { nodes: [leader] });
}

const ONE_WAY = { name: "one-way partitions", play: oneWayPartitions };
const DEPOSED = { name: "a deposed leader", play: deposedLeader };
const STALLED = { name: "a stalled leader", play: stalledLeader };
const HEALTHY = { name: "healthy network", play: async () => {} };
const RANDOM = { name: "random faults", play: randomFaults };
const CONTESTED = { name: "contested elections", play: contestedElections };
const RETURN = { name: "a former leader returns", play: formerLeaderReturns };
const BACKLOGS = { name: "long backlogs", play: longBacklogs };

const ROTATION: readonly Scenario[] = [
  { ...RANDOM, size: 4 },
  { ...HEALTHY, size: 3 },
  { ...RANDOM, size: 3 },
  { ...RETURN, size: 3 },
  { ...CONTESTED, size: 3 },
  { ...RETURN, size: 5 },
  { ...BACKLOGS, size: 3 },
  { ...RANDOM, size: 5 },
  { ...CONTESTED, size: 5 },
  { ...STALLED, size: 3 },
  { ...RETURN, size: 5 },
  { ...BACKLOGS, size: 5 },
  { ...ONE_WAY, size: 5 },
  { ...DEPOSED, size: 3 },
];

/** Any run of this many consecutive seeds covers all scenarios. */
export const SCENARIO_COUNT: number = ROTATION.length;

export function scenarioOf(seed: number): Scenario {
  return ROTATION[seed % ROTATION.length] as Scenario;
}

/**
 * One seed in this many does not pause goroutines, since some bugs need quick nodes. It is coprime with the number of
 * scenarios, so that each scenario gets such seeds.
 */
const UNPAUSED_SEEDS = 3;

/** Pauses at `apply` find their bug quickly and slow a node down, so only two seeds in five have them. */
export function pausesApply(seed: number): boolean {
  return [2, 3].includes(seed % 5);
}

/**
 * Reports whether a seed pauses goroutines. Two scenarios never do: the healthy one must have no faults, and a pause
 * could make the deposed leader miss its deadline.
 */
export function pausesGoroutines(seed: number): boolean {
  const { name } = scenarioOf(seed);
  return seed % UNPAUSED_SEEDS !== 0 && name !== HEALTHY.name && name !== DEPOSED.name;
}

function firstSeedOf({ name }: Pick<Scenario, "name">, size: number): number {
  return ROTATION.findIndex((each) => each.name === name && each.size === size);
}

export const HEALTHY_SEED: number = firstSeedOf(HEALTHY, 3);
/** A short run in which a leader is elected, replaced, and steps down. */
export const DEPOSED_SEED: number = firstSeedOf(DEPOSED, 3);
/** The seed that reaches the most code in one run. */
export const WIDEST_SEED: number = firstSeedOf(RANDOM, 5);
