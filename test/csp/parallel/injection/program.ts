// usage: program.js FILE
// Runs the trials in a JSON file, one after another. It prints the steps that each has reached or recorded as a line of JSON,
// and ends at the first failure, with a report on standard error.

import "./timers.ts";
import assert from "node:assert/strict";
import { readFileSync, writeSync } from "node:fs";
import { setImmediate as turn } from "node:timers/promises";
import { allocateAhead, buffersInUse, bytesInUse, freeNames } from "./memory.ts";
import { Probe, replaceAtomics, setProbe, type Trial } from "./probe.ts";
import { Run } from "./run.ts";
import { type Scenario, scenarios } from "./scenarios.ts";
import { workers } from "./workers.ts";

/** Much longer than any trial takes. */
const LIMIT_MS = 30_000;
/**
 * The shared memory that a worker can take with it if it stops at an arbitrary instruction: a value with the objects that it
 * refers to, or a broken channel with its buffer.
 */
const MOST_LOST_BYTES = 4096;
/** Freeing an object can make others garbage, so it may take several collections. */
const COLLECTIONS = 10;

let running: Run | undefined;

const hang = (): never => assert.fail("the trial hangs");

/** Returns the number of values that may be lost. Nothing refers to the run afterwards, so that its objects can be freed. */
async function play(probe: Probe): Promise<number> {
  const run = new Run(probe, scenarios[probe.trial.scenario] as Scenario);
  // It must not keep the process alive, since that is the pool's duty.
  const timer = setTimeout(hang, LIMIT_MS).unref();
  running = run;
  workers.length = 0;
  setProbe(probe);
  await run.play();
  setProbe(undefined);
  clearTimeout(timer);
  running = undefined;
  freeNames(run.names);
  return run.mostLostValues;
}

/** Returns the bytes in use once they are at most `limit`, or have stopped falling. */
async function settledBytes(limit: number): Promise<number> {
  let bytes = await bytesInUse();
  for (let n = 1; n < COLLECTIONS && bytes > limit; n++) bytes = await bytesInUse();
  return bytes;
}

async function checkNothingKeepsProcessAlive(): Promise<void> {
  // The library's own loop may run a few more times.
  for (let n = 0; process.getActiveResourcesInfo().includes("Timeout"); n++) {
    assert(n < 10_000, "the pool keeps the process alive after its shutdown");
    await turn();
  }
}

process.on("exit", () => running && writeSync(2, `${running.describe()}\n`));
replaceAtomics();
await allocateAhead();
let before = await settledBytes(0);
let buffers = 0;
for (const trial of JSON.parse(readFileSync(process.argv[2] as string, "utf8")) as Trial[]) {
  const probe = new Probe(trial);
  const mostLost = await play(probe);
  await checkNothingKeepsProcessAlive();
  const after = await settledBytes(before);
  const lost = after - before;
  assert(lost <= (mostLost > 0 ? MOST_LOST_BYTES : 0), `${lost} bytes of shared memory are lost`);
  before = after;
  if (scenarios[trial.scenario]?.transfers) {
    const kept = (await buffersInUse()) - buffers;
    assert(kept <= mostLost, `${kept} transferred buffers are never freed`);
    buffers += kept;
  }
  const steps = trial.fault ? probe.reachedSteps : probe.recordedSteps;
  console.log(JSON.stringify({ ...trial, steps }));
}
