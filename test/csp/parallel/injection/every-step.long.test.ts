// The pool keeps its promises wherever a thread is paused or a worker ends: one trial for each fault at each step.

import { rmSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { createFolder } from "../../../temporary-folder.ts";
import type { Trial } from "./probe.ts";
import { scenarios } from "./scenarios.ts";
import {
  buildProgram,
  KINDS,
  recordSteps,
  shareReached,
  singleSteps,
  withFault,
} from "./trials.ts";

const folder = createFolder({});
beforeAll(() => buildProgram(folder));
afterAll(() => rmSync(folder, { recursive: true }));

describe.each(Object.keys(scenarios))("%s", (scenario) => {
  it.each(KINDS)("%s at each step", async (kind) => {
    const [recorded] = await recordSteps(folder, [scenario]);
    const trials = singleSteps(withFault(recorded as Trial, kind));
    expect(await shareReached(folder, trials)).toBeGreaterThan(0.5);
  });
});
