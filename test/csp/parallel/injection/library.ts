// The parts of the library that the trials use. trials.ts bundles this file, since a worker loads one file much faster than many.

export * from "../../../../src/csp/parallel/index.ts";
export { background, go, recv, select, send, withCancel } from "../../../../src/index.ts";
export { addressOf, currentAgent, placeOf, withinGate } from "../../../../src/workers/index.ts";
export { published } from "../../../../src/workers/memory/heap.ts";
export { Segments, SMALLEST } from "../../../../src/workers/memory/segments.ts";
export {
  FREE_LISTS,
  firstRecord,
  GATE,
  recordOf,
} from "../../../../src/workers/memory/thread-records.ts";
