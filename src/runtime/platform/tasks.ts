/** Callbacks for later: in a macrotask, after the promise jobs, after a garbage collection, and every second. */

import { attempt, isolatesRequests, node, realTimer, unfaked } from "./host.ts";

// Goroutines keep running while a test uses fake timers.
const setImmediate = realTimer("setImmediate");
const setTimeout = realTimer("setTimeout");
const nextTick = node && unfaked(node, "nextTick").bind(node);

/** Runs `turn` as a macrotask, after pending timers and I/O have had a chance to run. */
export const macrotask: (turn: () => void) => void = isolatesRequests
  ? timerMacrotask
  : typeof setImmediate === "function"
    ? (turn) => {
        setImmediate(turn);
      }
    : messageChannelMacrotask();

function timerMacrotask(turn: () => void): void {
  setTimeout(turn, 0);
}

// Browsers clamp nested setTimeout calls to 4 ms but do not clamp message ports.
function messageChannelMacrotask(): (turn: () => void) => void {
  const channel = attempt(() => new MessageChannel());
  if (channel === undefined) return timerMacrotask;
  const turns: (() => void)[] = [];
  channel.port1.onmessage = () => turns.shift()?.();
  return (turn) => {
    turns.push(turn);
    channel.port2.postMessage(null);
  };
}

const settled: Promise<void> = Promise.resolve();

/**
 * Runs `next` once the microtask queue is empty. Node runs its tick queue at exactly that point, which is far
 * cheaper than a macrotask; other platforms use a macrotask.
 */
export const afterMicrotasks: (next: () => void) => void =
  nextTick === undefined
    ? macrotask
    : (next) => {
        // A tick scheduled from within a tick would run before the microtasks, so a microtask schedules it.
        void settled.then(() => nextTick(next));
      };

// An unreferenced registry would itself be collected and never call back.
const registries: unknown[] = [];

/**
 * Calls `listener` some time after each full garbage collection, on platforms that report collections. Does
 * not keep the process alive.
 */
export function onCollection(listener: () => void): void {
  // An unreferenced object disappears in the next full collection; minor collections do not trigger the
  // callback.
  const canaries = new FinalizationRegistry<null>(() => {
    canaries.register({}, null);
    listener();
  });
  canaries.register({}, null);
  registries.push(canaries);
}

/** Starts a timer that does not keep the process alive. Returns a function that stops it. */
export function everySecond(tick: () => void): () => void {
  const timer = setInterval(tick, 1000) as unknown as { unref?: () => void };
  timer.unref?.();
  return () => clearInterval(timer as unknown as number);
}
