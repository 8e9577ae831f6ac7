/**
 * Makes an uncaught exception end this worker thread, even if the program listens for it. Such a
 * listener is usually a logger that was written for the main thread. If the worker lived on, the
 * call that the exception has interrupted would never end. An exception that a domain takes, or a
 * rejection that a listener takes, is handled.
 *
 * Invariant: the program's listeners get the error first. It is then raised again without them, so
 * that the host ends the thread.
 */

import { attempt } from "../../runtime/platform/host.ts";
import { afterMicrotasks } from "../../runtime/platform/tasks.ts";
import { isNode, node } from "./node.ts";

export function endOnUncaughtErrors(): void {
  const process = node;
  if (process === undefined) return;
  let wasRaisedAgain = false;
  // Without a listener, the thread ends before the microtasks run.
  process.on("uncaughtExceptionMonitor", (error) => {
    // A domain that listens for errors captures them while it is active.
    if (Reflect.get(process, "domain") && process.hasUncaughtExceptionCaptureCallback?.()) return;
    // A callback of `addUncaughtExceptionCaptureCallback` cannot be removed. But if this listener
    // throws, Node ends the thread with that error before it asks any callback. It then leaves out
    // the event `exit`, at which loggers flush.
    if (wasRaisedAgain && isNode) {
      emitExit(process);
      throw error;
    }
    afterMicrotasks(() => {
      if (wasRaisedAgain) process.exit(1);
      wasRaisedAgain = true;
      process.removeAllListeners("uncaughtException").setUncaughtExceptionCaptureCallback?.(null);
      throw error;
    });
  });
}

/** Runs each listener once, even if one calls `process.exit`. Their errors must not hide the cause. */
function emitExit(process: NonNullable<typeof node>): void {
  const listeners = process.listeners("exit");
  process.removeAllListeners("exit");
  for (const listener of listeners) attempt(() => listener.call(process, 1));
}
