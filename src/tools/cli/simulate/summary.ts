/** Counts the results of many seeds for one of the two full Rafts as they come in, and formats their summary. */

import {
  missedIn,
  nothingReached,
  type RareStateName,
  type Reached,
  stateNames,
} from "../../../raft/simulation/rare-states.ts";
import type { RunCounts } from "../../../raft/simulation/run.ts";
import type { SeedResult } from "../../../raft/simulation/sweep.ts";

export interface SeedRun {
  readonly style: string;
  /** The number of seeds requested. */
  readonly asked: number;
  passed: number;
  steps: number;
  virtualMs: number;
  realMs: number;
  readonly total: Record<keyof RunCounts, number>;
  /** The number of runs that reached each rare state. */
  readonly reached: Reached;
  failure: { readonly seed: number; readonly text: string; readonly replay: string } | null;
  readonly beganMs: number;
}

export function newSeedRun(style: string, asked: number): SeedRun {
  return {
    style,
    asked,
    passed: 0,
    steps: 0,
    virtualMs: 0,
    realMs: 0,
    total: {
      answered: 0,
      unknown: 0,
      refused: 0,
      term: 0,
      committed: 0,
      stranded: 0,
      crashes: 0,
      oldCopies: 0,
      strays: 0,
      wipes: 0,
      restores: 0,
      changes: 0,
      transfers: 0,
      removals: 0,
    },
    reached: nothingReached(),
    failure: null,
    beganMs: performance.now(),
  };
}

export function addSeed(seedRun: SeedRun, { report, steps, virtualMs }: SeedResult): void {
  seedRun.passed++;
  seedRun.steps += steps;
  seedRun.virtualMs += virtualMs;
  seedRun.realMs = performance.now() - seedRun.beganMs;
  for (const name of Object.keys(seedRun.total) as (keyof RunCounts)[])
    seedRun.total[name] += report[name];
  for (const name of stateNames) seedRun.reached[name] += report.reached[name];
}

/** One line, without the newline. */
export function renderProgress({ style, passed, asked, realMs }: SeedRun): string {
  const share = Math.floor((100 * passed) / asked);
  return `${style}: ${passed} of ${asked} seeds (${share}%), ${perSecond(passed, realMs)} a second`;
}

export function renderSeedRun(seedRun: SeedRun): string {
  const { style, asked, passed, steps, virtualMs, realMs, total, failure } = seedRun;
  const lines = [
    `${style}: ${passed} of ${asked} seeds kept every property`,
    `  in ${(realMs / 1000).toFixed(1)} s: ${perSecond(passed, realMs)} seeds, ` +
      `${perSecond(virtualMs / 1000, realMs)} virtual seconds and ${perSecond(steps, realMs)} steps a second`,
    `  clients: ${total.answered} answered, ${total.unknown} not answered, ${total.refused} refused`,
    `  nodes: ${total.crashes} power failures, ${total.restores} snapshots installed, ` +
      `${total.term} terms, ${total.committed} entries committed`,
    `  disks: ${total.wipes} lost, which left ${total.stranded} runs without a majority that votes; ` +
      `${total.oldCopies} old copies and ${total.strays} founders of a second cluster caught`,
    `  on the way: ${total.changes} changes of membership, ${total.removals} removed nodes ended, ` +
      `${total.transfers} transfers of leadership`,
    ...stateNames.map((name) => `  ${String(seedRun.reached[name]).padStart(7)} times ${name}`),
  ];
  for (const name of missed(seedRun)) lines.push(`  NEVER REACHED: ${name}`);
  if (failure !== null)
    lines.push(`  FAILED: ${failure.text.replace(/\n/g, "\n    ")}`, `  replay: ${failure.replay}`);
  return `${lines.join("\n")}\n`;
}

/** Rare states that this many seeds should have reached but did not: the run proves nothing about them. */
export function missed({ passed, reached }: SeedRun): readonly RareStateName[] {
  return missedIn(passed, reached);
}

function perSecond(count: number, realMs: number): string {
  if (realMs <= 0) return "0";
  const rate = (count * 1000) / realMs;
  return rate.toFixed(rate < 100 ? 1 : 0);
}
