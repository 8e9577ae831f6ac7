/** The end of the process: its status, and the errors that must be raised before it. */

import { hasOtherThreads, isMainThread, rawStartData } from "../threads.ts";
import { onSignal } from "./event-loop.ts";
import { FAILED, newBoard, post, postedTexts } from "./failure-board.ts";
import { node, realTimer, signalNumbers } from "./host.ts";
import { flushOutput, isOutputWritten, writeReport } from "./output.ts";
import { afterMicrotasks, macrotask } from "./tasks.ts";

const setTimeout = realTimer("setTimeout");

/**
 * Ends the process with `status` after flushing its output and that of its other threads; does nothing where there is
 * no process. Errors that are on their way, panics and unhandled rejections, are raised first.
 */
export function exit(status: number): void {
  const process = node;
  if (process === undefined) return;
  process.exitCode = status;
  const end = () => process.exit(status || exitStatus());
  afterMicrotasks(() => macrotask(() => flushOutput(end)));
}

/** The exit status that the program has set, or 0. */
export function exitStatus(): number {
  return Number(node?.exitCode ?? 0);
}

/**
 * Calls `listener` just before the process ends, on platforms that announce it. The listener must be
 * synchronous.
 */
export function onExit(listener: () => void): void {
  node?.on("exit", listener);
}

/** The longest time for which a slow reader of the output keeps a failed process alive. */
const FLUSH_BEFORE_CRASH_MS = 5000;
/** Errors that `throwUncaught` has yet to throw. */
const unthrown = new Set<{ readonly error: unknown }>();

/**
 * Throws `error` outside every caller, so that it becomes an uncaught exception of the platform. If that will end the
 * process, its output is flushed first. If the process exits meanwhile, the error is printed and the status is not 0.
 */
export function throwUncaught(error: unknown): void {
  const entry = { error };
  if (unthrown.size === 0) node?.on("exit", reportUnthrown);
  unthrown.add(entry);
  const raise = () => {
    if (!unthrown.delete(entry)) return;
    if (isUncaughtFatal()) unthrown.clear(); // later errors would be printed above the first
    if (unthrown.size === 0) node?.off("exit", reportUnthrown);
    throw error;
  };
  macrotask(() => {
    if (!isMainThread || !isUncaughtFatal()) return raise();
    if (isOutputWritten() && !hasOtherThreads()) return raise();
    setTimeout(raise, FLUSH_BEFORE_CRASH_MS);
    flushOutput(raise);
  });
}

function isUncaughtFatal(): boolean {
  if (node?.listenerCount("uncaughtException") !== 0) return false;
  return node.hasUncaughtExceptionCaptureCallback?.() !== true;
}

function reportUnthrown(): void {
  for (const { error } of unthrown) console.error(error);
  failAtExit();
}

/** For a process that is exiting: makes sure that its status is not 0. */
function failAtExit(): void {
  if (node !== undefined) node.exitCode = exitStatus() || 1;
}

let hasFailed = false;
let failureFlag: Int32Array | undefined;

/** Makes sure that the exit status of the process will not be 0, and lets it run on. Works on any thread. */
export function failLater(): void {
  if (!isMainThread) {
    Atomics.store(workersBoard(), FAILED, 1);
    return;
  }
  failAtExit();
  // The program may still set a status of 0.
  if (!hasFailed) onExit(failAtExit);
  hasFailed = true;
}

/**
 * On a worker thread: makes the main thread print `text` and fail when the process exits. Returns a function that undoes
 * this.
 */
export function reportAtExitOfMain(text: string): () => void {
  return post(workersBoard(), text);
}

function workersBoard(): Int32Array {
  return (rawStartData() as { failureFlag: Int32Array }).failureFlag;
}

/** The memory in which worker threads report failures (failure-board.ts). Each gets it in its start data. */
export function sharedFailureFlag(): Int32Array {
  if (!isMainThread) return workersBoard();
  if (failureFlag !== undefined) return failureFlag;
  const board = newBoard();
  onExit(() => {
    const texts = postedTexts(board);
    for (const text of texts) writeReport(text);
    if (texts.length > 0 || Atomics.load(board, FAILED) !== 0) failAtExit();
  });
  return (failureFlag = board);
}

/**
 * A terminal or a service manager sends these to a whole process group. A launcher in that group, such as npm, tsx or
 * `node --watch`, then forwards a copy.
 */
const FORWARDED: readonly string[] = ["SIGINT", "SIGTERM", "SIGHUP"];
/** The time in which copies arrive, even on a busy machine. A person who presses Ctrl-C again has waited longer. */
const COPIES_MS = 500;
const ignored = new Set<string>();

/** Keeps `signal` from ending the process for COPIES_MS, without keeping that alive. */
function ignoreCopies(signal: string): void {
  if (ignored.has(signal)) return;
  ignored.add(signal);
  const stop = onSignal(signal, () => {});
  const timer = setTimeout(() => {
    ignored.delete(signal);
    stop();
  }, COPIES_MS);
  (timer as { unref?: () => void }).unref?.();
}

/**
 * Calls `listener` with the name of each of `signals` that the process receives, instead of ending the process. Returns a
 * function that undoes this, except for the copies of a signal just received. Does nothing where there is no process.
 *
 * @throws {RangeError} if a name is not that of a signal which a process can catch.
 */
export function listenForSignals(
  signals: readonly string[],
  listener: (signal: string) => void,
): () => void {
  const known = signalNumbers();
  for (const name of signals) {
    const isKnown = known === undefined || Object.hasOwn(known, name);
    if (typeof name === "string" && isKnown && name !== "SIGKILL" && name !== "SIGSTOP") continue;
    throw new RangeError(
      `notifyContext: ${String(name)} is not the name of a signal that a process can catch, such as "SIGTERM"`,
    );
  }
  const receive = (name: string) => {
    if (FORWARDED.includes(name)) ignoreCopies(name);
    listener(name);
  };
  const listeners = signals.map((name) => [name, () => receive(name)] as const);
  for (const [name, each] of listeners) node?.on(name, each);
  return () => {
    for (const [name, each] of listeners) node?.off(name, each);
  };
}
