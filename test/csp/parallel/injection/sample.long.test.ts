// The pool keeps its promises wherever a thread is paused or a worker ends: a sample that takes less than a minute. It has
// every pause, many in one trial, and a few of the ends. TEST_SEED chooses those. every-step.long.test.ts has them all.

import { expect, it } from "vitest";
import { SEED } from "../../../seed.ts";
import { folderWith } from "../../../temporary-folder.ts";
import type { Trial } from "./probe.ts";
import { scenarios } from "./scenarios.ts";
import {
  buildProgram,
  dealt,
  KINDS,
  recordSteps,
  runTrials,
  shareReached,
  singleSteps,
  withFault,
} from "./trials.ts";

/** Some faults need a thread to run on after a pause, so neighbouring steps go to different trials. */
const PAUSE_TRIALS = 2;
const END_TRIALS = 2;
/** A cancellation must leave no trace at all, so these trials check the most. */
const CANCEL_TRIALS = 5;

function sampleOf(all: Trial): Trial[] {
  if (all.fault === "pause")
    return dealt(all.steps, PAUSE_TRIALS).map((steps) => ({ ...all, steps }));
  const count = all.fault === "cancel" ? CANCEL_TRIALS : END_TRIALS;
  const samples = dealt(singleSteps(all), Math.ceil(all.steps.length / count));
  return samples[(SEED + 7 * all.scenario.length) % samples.length] ?? [];
}

const replayed = process.env["TRIAL"];

it("each call runs at most once and ends, and nothing is left behind", async () => {
  const folder = folderWith({});
  await buildProgram(folder);
  if (replayed !== undefined) {
    const trial = JSON.parse(Buffer.from(replayed, "base64url").toString()) as Trial;
    expect(await runTrials(folder, [trial]), "the steps that were reached").toMatchObject([
      trial.fault ? trial : {},
    ]);
    return;
  }
  const recorded = await recordSteps(folder, Object.keys(scenarios));
  const trials = KINDS.flatMap((kind) => recorded.flatMap((run) => sampleOf(withFault(run, kind))));
  expect(await shareReached(folder, trials)).toBeGreaterThan(0.5);
});
