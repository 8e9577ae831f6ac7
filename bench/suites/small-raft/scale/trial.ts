/**
 * One trial tests whether clusters of a given size work. The size "holds" if it passes four phases, which are
 * separate so that a slow start is not mistaken for an unstable cluster:
 *
 * 1. start-up: all nodes start.
 * 2. election: every node applies its leader's first entry, and the elections stop.
 * 3. heartbeats: nobody campaigns for two seconds. CPU time and memory are measured here.
 * 4. commit: one cluster applies a command on all of its nodes, and still nobody campaigns.
 */

import type { FailedPhase, Trial } from "../../../report/figures/scale.ts";
import type { Usage } from "./usage.ts";

/** The totals that a driver reports. */
export interface Counts {
  /** The nodes that have started, that have applied their first entry, and that have applied the command. */
  started: number;
  led: number;
  applied: number;
  voteRequests: number;
  messages: number;
  /** The messages that found an inbox full, or its node not yet started. */
  drops: number;
  /** Set once the operating system has refused to start a thread. */
  threadsRefused?: number;
}

export type Instruction = "start" | "propose" | "report";

export interface Driver {
  /**
   * Sends an instruction, waits a moment and takes a sample. `counts` is undefined if the process was too busy to
   * answer.
   */
  poll(
    instruction: Instruction,
  ): Promise<Usage & { readonly ms: number; readonly counts: Counts | undefined }>;
}

export interface Shape {
  readonly clusters: number;
  readonly nodes: number;
}

export const MAX_BYTES: number = 2e9;
const LAUNCH_MS = 30_000;
const HEARTBEATS_MS = 2_000;
const LIMITS_MS = { "start-up": 6_000, election: 2_500, heartbeats: 4_000, commit: 2_000 };
/** The longest election timeout. A node that misses its leader campaigns within this time. */
const QUIET_MS = 300;

type Sample = Usage & Counts & { readonly ms: number };

export async function runTrial(driver: Driver, { clusters, nodes }: Shape): Promise<Trial> {
  const total = clusters * nodes;
  const empty = await firstSample(driver);
  let [now, campaignedMs] = [empty, empty.ms];

  /** Polls until `isDone`, and returns the figures of that time. */
  async function phase(
    name: keyof typeof LIMITS_MS,
    instruction: Instruction,
    isDone: (elapsedMs: number) => boolean,
  ): Promise<Trial> {
    const first = now;
    const forbidsElections = name === "heartbeats" || name === "commit";
    const ended = (failedPhase?: FailedPhase): Trial => ({
      failedPhase,
      coreShare: (now.cpuMs - first.cpuMs) / (now.ms - first.ms),
      bytesPerNode: (now.residentBytes - empty.residentBytes) / total,
      messagesPerSecond: (1000 * (now.messages - first.messages)) / (now.ms - first.ms),
      campaigns: Math.ceil((now.voteRequests - first.voteRequests) / (nodes - 1)),
      drops: now.drops - first.drops,
    });
    for (let next = instruction; ; next = "report") {
      const { counts, ...usage } = await driver.poll(next);
      if (counts !== undefined && counts.voteRequests > now.voteRequests) campaignedMs = usage.ms;
      now = { ...now, ...counts, ...usage };
      if (now.residentBytes > MAX_BYTES) return ended("memory cap");
      if (now.threadsRefused) return ended("thread cap");
      if (forbidsElections && campaignedMs > first.ms) return ended(name);
      if (counts !== undefined && isDone(now.ms - first.ms)) return ended();
      if (now.ms - first.ms > LIMITS_MS[name]) return ended(name);
    }
  }

  const startUp = await phase("start-up", "start", () => now.started === total);
  if (startUp.failedPhase) return startUp;
  const isElected = (): boolean => now.led === total && now.ms - campaignedMs >= QUIET_MS;
  const election = await phase("election", "report", isElected);
  if (election.failedPhase) return election;
  const heartbeats = await phase("heartbeats", "report", (ms) => ms >= HEARTBEATS_MS);
  if (heartbeats.failedPhase) return heartbeats;
  const commit = await phase("commit", "propose", () => now.applied === nodes);
  return commit.failedPhase ? commit : heartbeats;
}

async function firstSample(driver: Driver): Promise<Sample> {
  for (let firstMs: number | undefined; ;) {
    const { counts, ...usage } = await driver.poll("report");
    if (counts !== undefined) return { ...counts, ...usage };
    firstMs ??= usage.ms;
    if (usage.ms - firstMs > LAUNCH_MS) throw new Error(`did not start within ${LAUNCH_MS} ms`);
  }
}
