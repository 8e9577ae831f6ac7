/**
 * The errors of this folder, with Go's messages where Go has one.
 *
 * Invariant: an error is thrown before anything has changed, even where Go panics or exits. Methods that
 * return a promise reject instead.
 */

import { mustBe, mustBeInteger } from "../../runtime/errors/arguments.ts";
import { describe } from "../../runtime/errors/describe.ts";

/** `done` or `add` would make the counter of a WaitGroup negative. */
export class NegativeCounterError extends RangeError {
  override readonly name = "NegativeCounterError";
  constructor() {
    super("sync: negative WaitGroup counter");
  }
}

/** `add` was given something other than an integer. */
export class DeltaError extends RangeError {
  override readonly name = "DeltaError";
  constructor(delta: unknown) {
    super(mustBeInteger("sync: WaitGroup.add: delta", delta));
  }
}

/** A WaitGroup was reused before all goroutines waiting for it had resumed. */
export class WaitGroupReusedError extends Error {
  override readonly name = "WaitGroupReusedError";
  constructor() {
    super("sync: WaitGroup is reused before previous Wait has returned");
  }
}

/** `unlock` was called on a Mutex that is not locked. */
export class UnlockOfUnlockedMutexError extends Error {
  override readonly name = "UnlockOfUnlockedMutexError";
  constructor() {
    super("sync: unlock of unlocked mutex");
  }
}

/** `unlock` was called on an RWMutex that is not locked for writing. */
export class UnlockOfUnlockedRWMutexError extends Error {
  override readonly name = "UnlockOfUnlockedRWMutexError";
  constructor() {
    super("sync: Unlock of unlocked RWMutex");
  }
}

/** `rUnlock` was called on an RWMutex that is not locked for reading. */
export class RUnlockOfUnlockedRWMutexError extends Error {
  override readonly name = "RUnlockOfUnlockedRWMutexError";
  constructor() {
    super("sync: RUnlock of unlocked RWMutex");
  }
}

/** A lock was expected, and something else was given. */
export class NotALockerError extends TypeError {
  override readonly name = "NotALockerError";
  constructor(caller: string, value: unknown, expected = "a Mutex, an RWMutex") {
    const locks = caller === "rLock" ? "an RWMutex" : `${expected} or the result of its rLocker()`;
    super(mustBe(`${caller}: the lock`, locks, value, hintForKeyed(value)));
  }
}

/** `wait` was given something that cannot be waited for. */
export class NotWaitableError extends TypeError {
  override readonly name = "NotWaitableError";
  constructor(value: unknown) {
    super(
      mustBe(
        "wait: the first argument",
        "a WaitGroup, a Cond, an errgroup.Group or a RateLimiter",
        value,
      ),
    );
  }
}

/** `doOnce` was given neither a Once nor a singleflight.Group. */
export class NotOnceError extends TypeError {
  override readonly name = "NotOnceError";
  constructor(value: unknown) {
    super(mustBe("doOnce: the first argument", "a Once or a singleflight.Group", value));
  }
}

/** `acquire` was given something other than a Semaphore. */
export class NotASemaphoreError extends TypeError {
  override readonly name = "NotASemaphoreError";
  constructor(value: unknown) {
    super(mustBe("acquire: the first argument", "a Semaphore", value, hintForKeyed(value)));
  }
}

function hintForKeyed(value: unknown): string | undefined {
  return "forKey" in Object(value) ? "pass its forKey(key) to withLock or acquire" : undefined;
}

/** `goInGroup` was given something other than an errgroup.Group, or `doContext` other than a singleflight.Group. */
export class NotAGroupError extends TypeError {
  override readonly name = "NotAGroupError";
  constructor(value: unknown, caller: "goInGroup" | "doContext" = "goInGroup") {
    const kind = caller === "goInGroup" ? "an errgroup" : "a singleflight";
    super(mustBe(`${caller}: the first argument`, `${kind}.Group`, value));
  }
}

/**
 * A function passed to `onceFunc`, `onceValue` or `onceValues` called the function that they returned for it.
 */
export class OnceWithinItselfError extends Error {
  override readonly name = "OnceWithinItselfError";
  constructor(name: string) {
    super(
      `sync: ${name} calls itself through its once function, and would wait for its own result`,
    );
  }
}

/** The size of a Semaphore is not a non-negative integer. */
export class SemaphoreSizeError extends RangeError {
  override readonly name = "SemaphoreSizeError";
  constructor(size: unknown, most?: number) {
    super(mustBeInteger("Semaphore: size", size, 0, most));
  }
}

/** A weight is not a non-negative integer. */
export class WeightError extends RangeError {
  override readonly name = "WeightError";
  constructor(caller: string, weight: unknown, most?: number) {
    const hint =
      caller === "acquire" && describe(weight) === "a context" ? "write acquire(1, ctx)" : "";
    super(mustBeInteger(`Semaphore.${caller}: weight`, weight, 0, most, hint));
  }
}

/** `release` was given more than is held of the Semaphore. */
export class ReleasedMoreThanHeldError extends Error {
  override readonly name = "ReleasedMoreThanHeldError";
  constructor() {
    super("semaphore: released more than held");
  }
}

/** The limit of an errgroup is not an integer. */
export class LimitError extends RangeError {
  override readonly name = "LimitError";
  constructor(limit: unknown) {
    super(`${mustBeInteger("errgroup.Group.setLimit: limit", limit)}; for no limit, pass -1`);
  }
}

/** `setLimit` was called while goroutines of the group are active. */
export class LimitInUseError extends Error {
  override readonly name = "LimitInUseError";
  constructor(active: number) {
    super(`errgroup: modify limit while ${active} goroutines in the group are still active`);
  }
}

/**
 * The function given to `doChan` of a singleflight called Goexit, so the channel gets this error instead of a
 * value.
 */
export class GoexitCalledError extends Error {
  override readonly name = "GoexitCalledError";
  constructor() {
    super("runtime.Goexit was called");
  }
}

/** A goroutine was added to an errgroup after the block of its `await using`. */
export class GroupDisposedError extends Error {
  override readonly name = "GroupDisposedError";
  constructor() {
    super(
      "errgroup: cannot start a goroutine after the block of the group's await using has ended",
    );
  }
}
