// The pool keeps its promises wherever a thread is paused or a worker ends: one trial for each fault at each step. Unless
// TEST_SAMPLE=all, it takes every eighth step.

import { rmSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { IS_FULL, sampled } from "../../../sample.ts";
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

const STRIDE = 8;
/** A sample has too few steps of one kind to judge the share that was reached, so it takes the kinds together. */
const groups = IS_FULL ? KINDS.map((kind) => [kind]) : [KINDS];

const folder = createFolder({});
beforeAll(() => buildProgram(folder));
afterAll(() => rmSync(folder, { recursive: true }));

describe.each(Object.keys(scenarios))("%s", (scenario) => {
  for (const kinds of groups)
    it(`${kinds.join(", ")} at each step`, async () => {
      const [recorded] = await recordSteps(folder, [scenario]);
      const trials = kinds.flatMap((kind) =>
        sampled(singleSteps(withFault(recorded as Trial, kind)), STRIDE),
      );
      expect(await shareReached(folder, trials)).toBeGreaterThan(0.5);
    });
});
