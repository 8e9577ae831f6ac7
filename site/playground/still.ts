/** Draws the timeline of a run when the site is built, so that it is visible without JavaScript. */

import { parseHTML } from "linkedom";
import { compile } from "./program.ts";
import { record } from "./run.ts";
import { drawTimeline } from "./timeline.ts";

const WIDTH = 1160;

export interface Still {
  /** As SVG. */
  readonly timeline: string;
  /** The steps of the run, of which only the first are drawn. */
  readonly steps: number;
}

/** Runs `source` under `seed` and draws its timeline. */
export async function drawStill(source: string, seed = 0): Promise<Still> {
  const recorded = await record(compile(source), seed);
  const { document } = parseHTML("<html><body></body></html>");
  Object.assign(globalThis, { document });
  try {
    return {
      timeline: drawTimeline(recorded, WIDTH).outerHTML,
      steps: recorded.times.length,
    };
  } finally {
    Reflect.deleteProperty(globalThis, "document");
  }
}
