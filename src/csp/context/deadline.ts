/**
 * Contexts that end at a time: Go's `WithDeadline` and `WithTimeout`.
 *
 * Invariants:
 * - A context ends at its own deadline or its parent's, whichever is earlier. Its timer is stopped when it ends.
 * - A timeout follows the monotonic clock, and a date the system's clock. The monotonic clock here is `wallTime()`,
 *   which counts from the Unix epoch but ignores changes of the system's clock. Adding `skewMs()` turns it into a date.
 */

import { isKeyOfIteration, warnOfAnyExtra } from "../../runtime/errors/options.ts";
import { isMainThread } from "../../runtime/platform/threads.ts";
import {
  type ClockTimer,
  isTimeReal,
  skewMs,
  startTimer,
  wallTime,
} from "../../runtime/time/clock.ts";
import { type Expiry, startDateTimer, untilDate } from "../../runtime/time/date-timer.ts";
import { type Duration, type Time, timeToMs } from "../../runtime/time/temporal.ts";
import type { Cancel } from "../../runtime/waits/cancel.ts";
import { checkDuration } from "../time/duration.ts";
import { warnIfNowIsNoDate } from "../time/now.ts";
import { DeadlineError } from "./argument-errors.ts";
import { CancelContext } from "./cancel-context.ts";
import { type Context, deadlineSourceOf } from "./context.ts";
import { type CancelFunc, cancelFunc, withCancel } from "./derive.ts";
import { DeadlineExceeded } from "./errors.ts";
import { asContext, propagate } from "./parents.ts";

/**
 * Returns a context and a function that cancels it. The context ends with `DeadlineExceeded` at `deadline`, with
 * `Canceled` when `cancel` is called, or when `parent` ends, whichever comes first. If the deadline has passed, the
 * context has ended already. Infinity means no deadline. The deadline follows the system's clock, within a second, when
 * that is corrected or the machine has slept.
 *
 * @param deadline a number is on the scale of `Date.now()`.
 * @throws {DeadlineError} if it is no point in time.
 */
export function withDeadline(
  parent: Context | Cancel,
  deadline: Time,
): [ctx: Context, cancel: CancelFunc] {
  if (arguments.length > 2 && !isKeyOfIteration(arguments, 2))
    warnOfAnyExtra("withDeadline", arguments[2]);
  return withDeadlineCause(parent, deadline, undefined);
}

/** As `withDeadline`; if the deadline ends the context, `cause(ctx)` is `cause`. */
export function withDeadlineCause(
  parent: Context | Cancel,
  deadline: Time,
  cause: unknown,
): [ctx: Context, cancel: CancelFunc] {
  const dateMs = toMs("withDeadline", deadline);
  // A number may come from `now() + ms`, which is too late a date if the system's clock has been set back.
  if (typeof deadline === "number") warnIfNowIsNoDate();
  const above = asContext("withDeadline", parent);
  const parentMs = above.deadline() ?? Number.POSITIVE_INFINITY;
  if (dateMs === Number.POSITIVE_INFINITY) return withCancel(above);
  // The context gets a timer even if the parent's deadline is earlier, since a change of the clock may reverse their
  // order.
  const ctx = parentMs < dateMs ? new CancelContext(above) : new DateContext(above, dateMs, cause);
  propagate(ctx);
  expire(ctx, untilDate(dateMs), cause, dateMs);
  return [ctx, cancelFunc(ctx)];
}

/**
 * As `withDeadline`, with a deadline `timeoutMs` milliseconds from now, whatever happens to the system's clock. If that
 * is 0 or negative, the context has ended already.
 */
export function withTimeout(
  parent: Context | Cancel,
  timeoutMs: Duration,
): [ctx: Context, cancel: CancelFunc] {
  if (arguments.length > 2 && !isKeyOfIteration(arguments, 2))
    warnOfAnyExtra("withTimeout", arguments[2]);
  return withTimeoutCause(parent, timeoutMs, undefined);
}

/** As `withTimeout`; if the time-out ends the context, `cause(ctx)` is `cause`. */
export function withTimeoutCause(
  parent: Context | Cancel,
  timeoutMs: Duration,
  cause: unknown,
): [ctx: Context, cancel: CancelFunc] {
  timeoutMs = checkDuration("withTimeout", timeoutMs);
  const above = asContext("withTimeout", parent);
  if (timeoutMs === Number.POSITIVE_INFINITY) return withCancel(above);
  const dueMs = wallTime() + timeoutMs;
  const source = deadlineSourceOf(above);
  const parentEndsFirst = endsBefore(source, dueMs);
  // If the parent's deadline is earlier and cannot move, the parent always ends first, so the child needs no timer.
  if (parentEndsFirst && !mayMove(source)) return withCancel(above);
  const ctx = parentEndsFirst ? new CancelContext(above) : new TimeoutContext(above, dueMs, cause);
  propagate(ctx);
  expire(ctx, timeoutMs, cause);
  return [ctx, cancelFunc(ctx)];
}

/** Reports whether the deadline of `ctx` is before `dueMs`, a time as returned by `wallTime`. */
function endsBefore(ctx: Context, dueMs: number): boolean {
  if (ctx instanceof TimeoutContext) return ctx.dueMs < dueMs;
  const deadlineMs = ctx.deadline();
  return deadlineMs !== undefined && deadlineMs < dueMs + skewMs();
}

/** Reports whether the deadline of `ctx` may become later. A timeout ends by its own timer, whatever is above it. */
function mayMove(ctx: Context): boolean {
  return !(ctx instanceof TimeoutContext) && ctx.value(MOVABLE_DEADLINE) !== undefined;
}

/**
 * A context has a value for this key if its deadline may move, as a date does when the clock is set. Its descendants
 * then need their own timers, even if their deadlines are later. Only the presence of a value matters: a subclass
 * claims the key in `hasOwnValue`, and the `ownValue` that it inherits from CancelContext is never undefined.
 */
export const MOVABLE_DEADLINE: object = {};

/** Ends `ctx` in `delayMs`, or at `dateMs` if that is given. Returns the timer, unless `ctx` has ended. */
export function expire(
  ctx: CancelContext,
  delayMs: number,
  cause?: unknown,
  dateMs?: number,
): ClockTimer | undefined {
  const end = () => ctx.cancelTree(DeadlineExceeded, cause);
  if (delayMs <= 0) end();
  if (ctx.hasEnded) return undefined;
  const timer =
    dateMs === undefined ? startTimer(delayMs, end) : startDateTimer(dateMs, delayMs, end);
  ctx.atEnd(() => void timer.stop());
  if (!isMainThread) pollTimer(ctx, timer, wallTime() + delayMs, dateMs, end);
  return timer;
}

// Code on a worker thread often computes without yielding, so the timer cannot fire. The context therefore also checks
// the clock whenever it is asked whether it has ended. `readsClock` is false if the one who asks is about to wait,
// which lets the timer fire anyway.
function pollTimer(
  ctx: CancelContext,
  timer: ClockTimer,
  dueMs: number,
  dateMs: number | undefined,
  end: () => void,
): void {
  const isDue = () => (dateMs === undefined ? wallTime() >= dueMs : untilDate(dateMs) <= 0);
  ctx.addPoll((readsClock) => {
    if (readsClock && timer.pending && isDue()) end();
  });
}

/** A context with a deadline of its own. */
abstract class DeadlineContext extends CancelContext {
  readonly #cause: unknown;
  readonly #isReal = isTimeReal();

  constructor(parent: Context, cause: unknown) {
    super(parent);
    this.#cause = cause;
  }

  /** The moment at which other threads may end it; undefined if it follows a test's clock. */
  get fixedExpiry(): Expiry | undefined {
    if (!this.#isReal) return undefined;
    const dateMs = this.deadline();
    return { dueMs: dateMs - skewMs(), dateMs, cause: this.#cause };
  }

  abstract override deadline(): number;

  protected override get hasOwnDeadline(): boolean {
    return true;
  }

  protected override kindName(): string {
    const dateMs = this.deadline();
    return `WithDeadline(${dateText(dateMs)} [${untilDate(dateMs)} ms])`;
  }
}

class TimeoutContext extends DeadlineContext {
  /** On the scale of `wallTime()`. */
  readonly #dueMs: number;

  constructor(parent: Context, dueMs: number, cause: unknown) {
    super(parent, cause);
    this.#dueMs = dueMs;
  }

  get dueMs(): number {
    return this.#dueMs;
  }

  override deadline(): number {
    return this.#dueMs + skewMs();
  }
}

class DateContext extends DeadlineContext {
  readonly #dateMs: number;

  constructor(parent: Context, dateMs: number, cause: unknown) {
    super(parent, cause);
    this.#dateMs = dateMs;
  }

  override deadline(): number {
    return this.#dateMs;
  }

  protected override hasOwnValue(key: unknown): boolean {
    return key === MOVABLE_DEADLINE || super.hasOwnValue(key);
  }
}

// The largest time that a Date can represent.
const LARGEST_DATE_MS = 8.64e15;

function dateText(ms: number): string {
  return Math.abs(ms) <= LARGEST_DATE_MS ? new Date(ms).toISOString() : `${ms} ms`;
}

function toMs(caller: string, deadline: Time): number {
  const ms =
    typeof deadline === "number" ? deadline : timeToMs(`${caller}: the deadline`, deadline);
  if (typeof ms !== "number" || Number.isNaN(ms)) throw new DeadlineError(caller, deadline);
  return ms;
}
