/**
 * The end of a context as an event: its cause, a function that runs after it, and the OS signals
 * that bring it about.
 */

import "../../runtime/platform/dispose.ts";
import { mustBe } from "../../runtime/errors/arguments.ts";
import { setting } from "../../runtime/errors/describe.ts";
import { isKeyOfIteration, warnOfAnyExtra } from "../../runtime/errors/options.ts";
import { noteErrorRead } from "../../runtime/goroutines/unreported-errors.ts";
import { bindScope } from "../../runtime/platform/async-context.ts";
import { isCatchable, listenForSignals } from "../../runtime/platform/os-signals.ts";
import type { Cancel } from "../../runtime/waits/cancel.ts";
import { NotAFunctionError } from "../errors.ts";
import { type GoroutineBody, go } from "../go.ts";
import { CancelContext, causeOf } from "./cancel-context.ts";
import { type Context } from "./context.ts";
import type { CancelFunc } from "./derive.ts";
import { Canceled, SignalError } from "./errors.ts";
import { asContext, propagate } from "./parents.ts";

/**
 * Go's `context.Cause`: returns the reason for which `ctx` has ended, or undefined until then. It is the cause that
 * was given to the cancel function of `withCancelCause`, to `withDeadlineCause` or to `withTimeoutCause`, or the reason
 * of the AbortSignal of `contextFromSignal`, whether that ended `ctx` itself or a context above it. If there is none,
 * it is `ctx.err()`. Once this has returned the error of an errgroup, that is no longer reported as unhandled.
 */
export function cause(ctx: Context | Cancel): unknown {
  const context = asContext("cause", ctx);
  const reason = causeOf(context);
  if (reason !== context.err()) noteErrorRead(reason);
  return reason;
}

/**
 * Prevents the call. Returns true if it did, false if the function has been started or was stopped before. `using`
 * calls it at the end of the block.
 */
export type StopFunc = (() => boolean) & Disposable;

/**
 * Calls `fn` in a goroutine of its own once `ctx` has ended; at once if it has ended already. Returns a function that
 * prevents the call. It does not wait for a `fn` that is running.
 */
export function afterFunc(ctx: Context | Cancel, fn: () => GoroutineBody): StopFunc {
  if (arguments.length > 2 && !isKeyOfIteration(arguments, 2))
    warnOfAnyExtra("contextAfterFunc", arguments[2], "pass () => fn(value)");
  if (typeof fn !== "function") throw new NotAFunctionError("afterFunc", fn);
  // As in Go, the call is a child context: cancelling the child stops it.
  const call = new CancelContext(asContext("afterFunc", ctx));
  let stopped = false;
  const start = bindScope(() => go(fn));
  call.atEnd(() => {
    if (!stopped) start();
  });
  propagate(call);
  call.holdAlive();
  const stop = (() => {
    if (call.hasEnded) return false;
    stopped = true;
    call.cancelTree(Canceled);
    return true;
  }) as StopFunc;
  stop[Symbol.dispose] = () => void stop();
  return stop;
}

/**
 * Go's `signal.NotifyContext`: returns a context that ends with `Canceled` when the process receives one of `signals`,
 * when `stop` is called, or when `parent` ends. After a signal, `cause(ctx)` is a SignalError that names it.
 *
 * The signals are intercepted until `stop` is called. Call it as soon as shutdown begins, so that a
 * second Ctrl-C kills the process. Launchers such as npm can deliver SIGINT, SIGTERM or SIGHUP
 * twice, so a duplicate from another process is ignored for half a second, even after `stop`. A
 * signal that the program sends itself with `process.kill` is not ignored. To notice that,
 * `process.kill` is wrapped, and under fake timers a named import of `kill` bypasses the wrapper,
 * so write `process.kill` there. Browsers and worker threads receive no signals.
 *
 * If shutdown code blocks the event loop during that half second, signals stay ignored until the loop runs again.
 *
 * @param signals their names; `"SIGINT"` and `"SIGTERM"` by default.
 * @throws {RangeError} if a name is not that of a signal which a process can catch.
 */
export function notifyContext(
  parent: Context | Cancel,
  ...signals: string[]
): [ctx: Context, stop: CancelFunc] {
  const ctx = new CancelContext(asContext("notifyContext", parent));
  const names = signals.length > 0 ? signals : ["SIGINT", "SIGTERM"];
  const expected = 'the name of a signal that a process can catch, such as "SIGTERM"';
  for (const name of names)
    if (!isCatchable(name))
      throw new RangeError(mustBe("notifyContext: each signal", expected, setting(name)));
  const stopListening = listenForSignals(names, (name) =>
    ctx.cancelTree(Canceled, new SignalError(name)),
  );
  propagate(ctx);
  const stop = (() => {
    stopListening();
    ctx.cancelTree(Canceled);
  }) as CancelFunc;
  stop[Symbol.dispose] = stop;
  return [ctx, stop];
}
