/**
 * The errors of pipelines. All but MapError, IdleTimeoutError and AbandonedError are thrown before
 * anything has started.
 */

import { mustBe, mustBeInteger } from "../../runtime/errors/arguments.ts";
import { describe, optionNames, setting } from "../../runtime/errors/describe.ts";
import { registerErrors } from "../../runtime/errors/error-classes.ts";
import { textOf } from "../../runtime/errors/error-text.ts";

/** A source is neither a channel nor iterable. */
export class SourceError extends TypeError {
  override readonly name = "SourceError";
  constructor(caller: string, source: unknown) {
    const hint = source instanceof Promise ? "await it first" : "";
    super(
      mustBe(
        `${caller}: ${caller === "merge" ? "each" : "the"} source`,
        "a channel or an iterable",
        source,
        hint,
      ),
    );
  }
}

/** A reader has subscribed to a `broadcast` whose readers had all left before the end of its source. */
export class AbandonedError extends Error {
  override readonly name = "AbandonedError";
  constructor() {
    super(
      "broadcast: its last reader has left before the source had ended, so the source was released; make a new broadcast, or set keepOpen",
    );
  }
}

/** The limit of calls at a time is neither a positive integer nor Infinity. */
export class ConcurrencyError extends RangeError {
  override readonly name = "ConcurrencyError";
  constructor(caller: string, limit: unknown, options?: unknown) {
    super(
      limit === undefined
        ? mustBe(
            `${caller}: options`,
            "an object with a limit",
            optionNames(options),
            `write ${caller}(values, fn, { limit: 8 })`,
          )
        : mustBe(`${caller}: limit`, "a positive integer or Infinity", setting(limit)),
    );
  }
}

/**
 * Calls of a `map` with `stopOnError: false` have failed; `errors` has their errors, in the order of failing. If the
 * source has failed, its error is the `cause` and the last of `errors`.
 */
export class MapError extends AggregateError {
  override readonly name = "MapError";
  /** The values whose calls have failed, in the order of `errors`. */
  readonly values: readonly unknown[];
  /** The results of the other calls if the stream was awaited as a whole; empty if they were received one by one. */
  declare readonly results: readonly unknown[];

  /** @internal */
  constructor(errors: unknown[], values: unknown[], results: unknown[], source?: ErrorOptions) {
    const all = source === undefined ? errors : [...errors, source.cause];
    super(all, `map: ${all.length} failed, the first with ${textOf(all[0])}`, source);
    this.values = values;
    // Not enumerable, or logging the error would print all results.
    Object.defineProperty(this, "results", { value: results });
  }
}

/** The source of `idleTimeout` has been silent for too long. */
export class IdleTimeoutError extends Error {
  override readonly name = "IdleTimeoutError";
  /** Always true, as on `DeadlineExceeded`, so that one check finds both kinds of timeout. */
  readonly timeout = true;
  constructor(timeoutMs: number) {
    super(`idleTimeout: the source was silent for ${timeoutMs} ms`);
  }
}

/** The rate or the burst of a RateLimiter is not a number that it can have. */
export class RateError extends RangeError {
  override readonly name = "RateError";
  constructor(what: string, value: unknown, allowed: string) {
    const isMisplaced = value === undefined || typeof value === "object";
    super(
      mustBe(
        `RateLimiter: ${what}`,
        allowed,
        setting(value),
        isMisplaced ? "write new RateLimiter(perSecond, burst)" : "",
      ),
    );
  }
}

/** A number of events is not a non-negative integer. */
export class EventsError extends RangeError {
  override readonly name = "EventsError";
  constructor(caller: string, n: unknown) {
    const hint = caller === "wait" && describe(n) === "a context" ? "write wait(1, ctx)" : "";
    super(mustBeInteger(`RateLimiter.${caller}: n`, n, 0, undefined, hint));
  }
}

/** `wait` was asked for more events than the burst of the RateLimiter allows at once, so they could never happen. */
export class BurstError extends RangeError {
  override readonly name = "BurstError";
  constructor(n: number, burst: number) {
    super(`RateLimiter.wait: ${n} events exceed the limiter's burst of ${burst}`);
  }
}

/** The RateLimiter would not allow the events before the deadline of the context. */
export class RateDeadlineError extends Error {
  override readonly name = "RateDeadlineError";
  /** Always true, as on `DeadlineExceeded`, so that one check finds both kinds of timeout. */
  readonly timeout = true;
  constructor(n: number, leftMs: number) {
    super(`RateLimiter.wait: ${n} events would exceed the context's deadline, in ${leftMs} ms`);
  }
}

/** An option of `retry` is out of range. */
export class RetryOptionError extends RangeError {
  override readonly name = "RetryOptionError";
  constructor(option: string, value: unknown, allowed = "a non-negative number of milliseconds") {
    super(mustBe(`retry: ${option}`, allowed, setting(value)));
  }
}

/** The size of a batch is not a positive integer. */
export class BatchSizeError extends RangeError {
  override readonly name = "BatchSizeError";
  constructor(size: unknown) {
    super(mustBeInteger("batch: size", size, 1));
  }
}

// Only those that a correct program can meet, since a bundler cannot remove a registered class.
registerErrors("pipeline", { BurstError, IdleTimeoutError, MapError, RateDeadlineError });
