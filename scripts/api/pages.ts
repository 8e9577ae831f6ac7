// The types in the signatures of the reference pages that have no entry of their own.

/** Their meanings by name. Each page lists those that it uses. */
export const UNLISTED_TYPES: Readonly<Record<string, string>> = {
  Acquirable:
    "A `Semaphore`, one that worker threads share, or the `forKey` of a `KeyedSemaphore`.",
  Duration: "A number of milliseconds, or a `Temporal.Duration` without months or years.",
  GoroutineFunction: "A plain, async or generator function that `go` can start.",
  Lockable: "A `Mutex`, an `RWMutex` or its `rLocker()`, or a lock that worker threads share.",
  Locked: "A plain, async or generator function that returns the given type.",
  Named: "A thread, of which you can read the `name`.",
  NumericEvent: "The event of a case whose name is a number, which arrives as a string.",
  Nil: "`null` or `undefined`, which stand for Go's nil channel.",
  SelectCase: "The result of `recv` or `send`, or nil.",
  SharedReceived: "`{ value, ok }`, where `ok` is false once the channel is closed and drained.",
  Steps: "The generator of a goroutine that returns the given type.",
  Uninferred:
    "The given type, which the compiler takes from the channel rather than from the value.",
  ValueOf: "The type of the values of a source.",
};
