/**
 * The options of `withContext` and `withResults`, which decide what happens to errors after a cancellation.
 *
 * A group reports its first failure through `wait`, or when its `await using` block exits. This includes cleanup that fails
 * after a cancellation. The event sources of `goroutine-kit/events` and `goroutine-kit/streams` follow the same rules, and report
 * through `done`.
 *
 * If your code never handles that failure, it is printed when the group is garbage-collected or the process exits. It does not
 * crash the process, but sets the exit status to 1, and it fails a simulation. Reading the error with `cause(ctx)` counts as
 * handling it. So does an `error` listener of your own on the emitter, socket or file that it came from.
 *
 * Three kinds of error are dropped. To log them, subscribe to the diagnostics channel `goroutine-kit:suppressed`.
 * - Errors after the first failure, as in Go.
 * - Cancellations, once the group's context is cancelled or the source is stopped. If a group has no other error, `wait` still
 *   throws the first of these, but leaving an `await using` block does not.
 * - Errors from abandoned work, such as calls that are still running in a stopped `map`.
 *
 * Libraries report cancellation in different ways, so by default an error counts as one if it is, or wraps, any of these:
 *
 * | Kind | Examples |
 * |---|---|
 * | a cancellation, a timeout, or the context's cause | `Canceled`, `TimeoutError`, `SignalError` |
 * | a name, class or code that contains "abort" or "cancel" | `AbortError`, `ERR_CANCELED` |
 * | a message that only reports a cancellation | "The operation was cancelled" |
 * | a cancelled gRPC call or PostgreSQL query | `1 CANCELLED`, `57014` |
 * | a broken connection or stream | `ECONNRESET`, `EPIPE` |
 */
export interface GroupOptions {
  /**
   * Replaces the default test for a cancellation. It is called with each error that a goroutine throws after the group's
   * context has ended, except for `ctx.err()` itself. Return true if the error may be dropped. If the function throws, the
   * error counts as a failure, and what the function threw goes to `goroutine-kit:suppressed`.
   *
   * Under the default test, a timeout is a failure as long as the context is alive, and a SuppressedError is a cancellation
   * only if both of its errors are. Some errors are ambiguous, so the group prints a warning when it drops one:
   * - a timeout that was not caused by the end of the group's context, such as one during cleanup, unless the client
   *   reported it as a plain abort;
   * - the context's cause, if no code has read it with `cause(ctx)`;
   * - an AggregateError that contains a real failure.
   *
   * Once any code has read `cause(ctx)`, a goroutine that throws that cause counts as cancelled, and the error can be dropped
   * without a warning. Set this option if such an error must be thrown.
   */
  readonly isCancellation?: ((error: unknown) => boolean) | undefined;
}
