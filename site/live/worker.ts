/**
 * The worker that runs one cluster. It computes the run up to the requested time and then pauses.
 *
 * Invariant: there is one run at a time; a request for a new run ends the previous run.
 */

import type { Action } from "./actions.ts";
import type { Chunk, Style } from "./recording.ts";
import { runCluster } from "./run-cluster.ts";

/** A request for a new run, or for more of the current one. */
export type WorkerRequest =
  | {
      readonly run: number;
      readonly style: Style;
      readonly seed: number;
      readonly actions: readonly Action[];
      readonly untilMs: number;
    }
  | { readonly untilMs: number };

export type Report =
  | { readonly run: number; readonly chunk: Chunk }
  | { readonly run: number; readonly failure: string };

const CHUNK_MS = 250;

let run = 0;
let untilMs = 0;
let wake = () => {};
let before: Promise<void> = Promise.resolve();

function tell(report: Report): void {
  self.postMessage(report);
}

async function carryOut(order: Extract<WorkerRequest, { readonly run: number }>): Promise<void> {
  if (run !== order.run) return;
  try {
    await runCluster({
      ...order,
      chunkMs: CHUNK_MS,
      give: (chunk) => {
        if (run !== order.run) return true;
        tell({ run: order.run, chunk });
        if (chunk.untilMs < untilMs) return false;
        return new Promise<boolean>((resolve) => {
          wake = () => {
            if (run !== order.run) resolve(true);
            else if (chunk.untilMs < untilMs) resolve(false);
          };
        });
      },
    });
  } catch (error) {
    tell({ run: order.run, failure: String(error) });
  }
}

self.onmessage = ({ data }: MessageEvent<WorkerRequest>) => {
  untilMs = data.untilMs;
  if ("run" in data) {
    run = data.run;
    before = before.then(() => carryOut(data));
  }
  wake();
};
