/**
 * Notices when the whole run was paused, as by Ctrl-Z, `docker pause` or a laptop's sleep. Afterwards every
 * election timer fires at once, so the interrupted round says nothing about its programs.
 *
 * A thread writes down the time ten times a second, and a gap between two of these beats is a pause. The main thread
 * cannot do that itself, since a suite may block it.
 */

import { Worker } from "node:worker_threads";

const BEAT_MS = 100;
/** A busy machine delays a beat by much less. */
const PAUSE_MS = 1_000;
/**
 * On Linux the monotonic clock stops during a sleep, which only the wall clock shows. That clock
 * needs a longer gap, since some machines, such as those with WSL, keep correcting it by several
 * seconds.
 */
const SLEEP_MS = 30_000;

/** The slots of the shared state. `LOST` is the monotonic time that the pauses took. */
const [WALL_BEAT, MONOTONIC_BEAT, PAUSES, LOST] = [0, 1, 2, 3];

const HEART = `
const state = require("node:worker_threads").workerData;
const beat = () => {
  const [wallMs, ms] = [Date.now(), Number(process.hrtime.bigint()) / 1e6];
  if (ms - state[${MONOTONIC_BEAT}] > ${PAUSE_MS} || wallMs - state[${WALL_BEAT}] > ${SLEEP_MS}) {
    state[${PAUSES}]++;
    state[${LOST}] += ms - state[${MONOTONIC_BEAT}];
  }
  state[${MONOTONIC_BEAT}] = ms;
  state[${WALL_BEAT}] = wallMs;
};
beat();
setInterval(beat, ${BEAT_MS});`;

let shared: Float64Array | undefined;

function startHeart(): Float64Array {
  const state = new Float64Array(new SharedArrayBuffer(4 * Float64Array.BYTES_PER_ELEMENT));
  // No gap is counted before the first beat, or after the last.
  const stop = (): void => void state.fill(Number.POSITIVE_INFINITY, WALL_BEAT, PAUSES);
  stop();
  new Worker(HEART, { eval: true, workerData: state, execArgv: [], env: {} })
    .on("error", stop)
    .unref();
  return state;
}

/** Returns the number of pauses so far, and the monotonic time without them. */
function observe(): { readonly pauses: number; readonly runningMs: number } {
  const [wallBeatMs = 0, beatMs = 0, pauses = 0, lostMs = 0] = (shared ??= startHeart());
  const ms = Number(process.hrtime.bigint()) / 1e6;
  // Just after a pause, this thread may run before the next beat.
  return ms - beatMs > PAUSE_MS || Date.now() - wallBeatMs > SLEEP_MS
    ? { pauses: pauses + 1, runningMs: beatMs - lostMs }
    : { pauses, runningMs: ms - lostMs };
}

/** A clock in milliseconds that stands still during a pause. */
export function runningMs(): number {
  return observe().runningMs;
}

/** Calls `fire` after `ms` milliseconds, without counting pauses. Returns the function that stops it. */
export function afterRunning(ms: number, fire: () => void): () => void {
  const endMs = runningMs() + ms;
  const check = (): void => {
    const leftMs = endMs - runningMs();
    if (leftMs > 0) timer = setTimeout(check, leftMs).unref();
    else fire();
  };
  let timer = setTimeout(check, ms).unref();
  return () => clearTimeout(timer);
}

/** Like `AbortSignal.timeout`, without counting pauses. */
export function runningTimeout(ms: number): AbortSignal {
  const controller = new AbortController();
  afterRunning(ms, () => controller.abort(new DOMException("The time is up", "TimeoutError")));
  return controller.signal;
}

/** Keeps a machine that freezes all the time from repeating a round for ever. */
const MAX_ATTEMPTS = 10;

/**
 * Calls `attempt` until no pause interrupts it, or until the run is stopped, and returns its
 * result. An interrupted attempt runs to its end, since a suite may have tied more than one round's
 * processes to the signal. The last attempt counts even if it was interrupted, and `onPause` is
 * then called with false.
 */
export async function withoutPause<T>(
  signal: AbortSignal,
  attempt: () => Promise<T>,
  onPause?: (isRepeated: boolean) => void,
): Promise<T> {
  for (let attempts = 1; ; attempts++) {
    const { pauses } = observe();
    const result = Promise.try(attempt);
    await Promise.allSettled([result]);
    if (signal.aborted || observe().pauses <= pauses) return result;
    onPause?.(attempts < MAX_ATTEMPTS);
    if (attempts === MAX_ATTEMPTS) return result;
  }
}
