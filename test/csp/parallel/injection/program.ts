// usage: program.js FILE
// Runs the trials in a JSON file, one after another. It prints the steps that each has reached or recorded as a line of JSON,
// and ends at the first failure, with a report on standard error.

import "./timers.ts";
import assert from "node:assert/strict";
import { readFileSync, writeSync } from "node:fs";
import { setImmediate as turn } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import {
  allocateAhead,
  buffersInUse,
  bytesInUse,
  freeNames,
  sharedBuffersInUse,
  watchBuffers,
} from "./memory.ts";
import { Probe, replaceAtomics, setProbe, type Trial } from "./probe.ts";
import { Run } from "./run.ts";
import { type Scenario, scenarios } from "./scenarios.ts";
import { timersFired } from "./timers.ts";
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

/** Returns the numbers of values and bytes that may be lost. Nothing refers to the run afterwards, so that its objects can be freed. */
async function play(probe: Probe): Promise<[values: number, bytes: number]> {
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
  return [run.mostLostValues, run.abruptStops * MOST_LOST_BYTES];
}

interface Use {
  readonly bytes: number;
  readonly buffers: number;
  readonly sharedBuffers: number;
}

/** Returns the use of memory once it is within `limit`, or has not fallen in so many collections. */
async function settledUse(limit: Use, patience: number): Promise<Use> {
  let last: Use | undefined;
  for (let unchanged = 0; ;) {
    const use = {
      bytes: await bytesInUse(),
      buffers: buffersInUse(),
      sharedBuffers: sharedBuffersInUse(),
    };
    unchanged = isDeepStrictEqual(use, last) ? unchanged + 1 : 0;
    const isWithin = use.bytes <= limit.bytes && use.buffers <= limit.buffers;
    if (unchanged === patience || (isWithin && use.sharedBuffers === 0)) return use;
    last = use;
  }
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
watchBuffers();
let before = await settledUse({ bytes: 0, buffers: 0, sharedBuffers: 0 }, 2);
for (const trial of JSON.parse(readFileSync(process.argv[2] as string, "utf8")) as Trial[]) {
  const probe = new Probe(trial);
  const [mostLost, mostLostBytes] = await play(probe);
  await checkNothingKeepsProcessAlive();
  // Where a loss is allowed, more collections would not change the verdict.
  let after = await settledUse(before, mostLost > 0 ? 2 : COLLECTIONS);
  if (mostLost === 0 && after.bytes > before.bytes) {
    // The timer that polls an ending worker refers to that worker's channels until it fires, even after the exit.
    await timersFired();
    after = await settledUse(before, COLLECTIONS);
  }
  const [lost, kept] = [after.bytes - before.bytes, after.buffers - before.buffers];
  assert(lost <= mostLostBytes, `${lost} bytes of shared memory are lost`);
  assert(kept <= mostLost, `${kept} transferred buffers are never freed`);
  assert(after.sharedBuffers === 0, `${after.sharedBuffers} shared buffers are never freed`);
  before = after;
  const steps = trial.fault ? probe.reachedSteps : probe.recordedSteps;
  console.log(JSON.stringify({ ...trial, steps }));
}
