/**
 * Finds the goroutine and the stack of each wait after a deadlock, without tracing.
 *
 * V8 builds an async stack trace by following the promises that depend on the running function. Each parked promise is
 * resolved with the promise of a probe that takes over the wait, so the probe's stack trace is that of the wait. One
 * `Promise.all` over the ends of all goroutines adds a frame whose index identifies the goroutine.
 *
 * Invariants:
 * - Probing lets no goroutine past its wait.
 * - A probed wait can still be woken, for example by a clean-up that cancels it. It then resumes a few microtasks late,
 *   so this is only for a process that is exiting.
 * - No wait is touched unless a trial shows that stack traces have the expected form.
 */

import { Goroutine } from "./goroutine.ts";
import { packageFolder } from "./panic.ts";
import { attempt } from "./platform/host.ts";
import type { Live } from "./running.ts";
import {
  type AnyGoroutine,
  CALL,
  INTERCEPTED,
  type Interceptor,
  type Resume,
  START,
  type Waiter,
  type WakeUp,
} from "./waiter.ts";

export interface WaitStack {
  /** Undefined if the stack leads to no goroutine, as that of a callback. */
  readonly goroutine: AnyGoroutine | undefined;
  /** The program's own frames, one per line. */
  readonly stack: string;
}

/** A limit is needed because promises can depend on each other in a cycle. */
const MAX_FRAMES = 200;
const INDEX_FRAME = /\bPromise\.all \(index (\d+)\)$/;
const HAS_LINE_NUMBER = /:\d+\)?$/;
const IN_RUNTIME = /[ (](?:node|ext):/;
/** The scheduler calls a goroutine's function as a method, so V8 prefixes its name with an internal class. */
const RECEIVER = /(?<=^ +at (?:async )?)(?:Async)?Goroutine\./gm;

/** Returns the stack of each of `waiters`, or null if async stack traces are missing or customised. */
export async function findWaitStacks(
  goroutines: readonly AnyGoroutine[],
  waiters: readonly Waiter[],
): Promise<WaitStack[] | null> {
  const trial = await asyncFrames((probe) => markEnds([probe]), new Promise(() => {}));
  if (!INDEX_FRAME.test(trial.at(-2) ?? "")) return null;

  const folder = withLongStacks(packageFolder);
  const isUserFrame = (frame: string) =>
    HAS_LINE_NUMBER.test(frame) &&
    !IN_RUNTIME.test(frame) &&
    !trial.includes(frame) &&
    !(folder && frame.includes(folder));

  // Calling the `then` of another kind of thenable would run the program's code.
  markEnds((goroutines as Live[]).map(({ done }) => (done instanceof Promise ? done : null)));
  return (await Promise.all(waiters.map(framesOf))).map((frames) => {
    const mark = frames.at(-1) === trial.at(-1) ? INDEX_FRAME.exec(frames.at(-2) ?? "") : null;
    return {
      goroutine: mark === null ? undefined : goroutines[Number(mark[1])],
      stack: frames.filter(isUserFrame).join("\n").replace(RECEIVER, ""),
    };
  });
}

/** Adds two frames to each async stack that leads to one of `ends`: its index, then a frame that is always the same. */
function markEnds(ends: readonly unknown[]): void {
  const awaitAll = async () => {
    await Promise.all(ends);
  };
  awaitAll().catch(() => {});
}

async function framesOf(waiter: Waiter): Promise<string[]> {
  let wakeUp: WakeUp = waiter;
  while (wakeUp.mode === INTERCEPTED) wakeUp = (wakeUp.resume as Interceptor)(null) as WakeUp;
  const { mode, resume } = wakeUp;
  if (mode >= CALL) return [];
  if (mode > START) {
    const woken = new Promise((resolve) => {
      wakeUp.resume = resolve;
    });
    return asyncFrames(resume as Resume, woken);
  }
  const { owner } = waiter;
  return owner instanceof Goroutine ? generatorFrames(owner, resume as Generator) : [];
}

/** Passes `follow` a promise that settles as `result` does, and returns the frames of the functions that then depend on it. */
function asyncFrames(
  follow: (probe: Promise<unknown>) => void,
  result: Promise<unknown>,
): Promise<string[]> {
  return new Promise((found) => {
    const probe = async () => {
      // Resolving one promise with another takes a microtask, which runs between these two.
      await Promise.resolve();
      await Promise.resolve();
      found(currentFrames());
      return await result;
    };
    follow(probe());
  });
}

/**
 * Resuming a parked generator leads through its chain of `yield*` to `Goroutine.next`, which reads `parking`. That read
 * captures the stack and suspends the generator again, at the same place.
 */
function generatorFrames(g: Goroutine, body: Generator): string[] {
  // The frames above and below those of the generator. In a bundle, their file does not identify them.
  const above = 2;
  const below = currentFrames().length;
  let frames: string[] = [];
  Object.defineProperty(g, "parking", {
    get() {
      frames = currentFrames();
      return true;
    },
    set() {},
  });
  body.next();
  Object.defineProperty(g, "parking", { value: false, writable: true });
  return frames.slice(above, -below);
}

/** The caller's frames. There are none if `Error.prepareStackTrace` throws, or returns something other than a string. */
function currentFrames(): string[] {
  const capture = () => {
    const error = new Error();
    Error.captureStackTrace(error, currentFrames);
    return error.stack?.split("\n").slice(1);
  };
  return withLongStacks(capture) ?? [];
}

function withLongStacks<T>(capture: () => T): T | undefined {
  const limit = Error.stackTraceLimit;
  Reflect.set(Error, "stackTraceLimit", MAX_FRAMES); // unlike an assignment, safe with frozen intrinsics
  const captured = attempt(capture);
  Reflect.set(Error, "stackTraceLimit", limit);
  return captured;
}
