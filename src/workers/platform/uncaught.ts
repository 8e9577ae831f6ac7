/**
 * Makes an uncaught error or an unhandled rejection end this worker thread, even if the program listens for it. Such a
 * listener is usually a logger that was written for the main thread. If the worker lived on, the call that the error has
 * interrupted would never end.
 *
 * Invariant: the program's listeners get the error first. It is then raised again without them, so the host ends the thread as
 * it would have, and respects `--unhandled-rejections`.
 */

import { isBunOrDeno } from "../../runtime/platform/host.ts";
import { afterMicrotasks, macrotask } from "../../runtime/platform/tasks.ts";
import { isEcho } from "./import-echoes.ts";
import { node } from "./node.ts";

export function endOnUncaughtErrors(): void {
  const process = node;
  if (process === undefined) return;
  let wasRaisedAgain = false;
  // Without a listener, the thread ends before the microtasks run.
  process.on("uncaughtExceptionMonitor", (error) => {
    afterMicrotasks(() => {
      // A callback of `addUncaughtExceptionCaptureCallback` cannot be removed.
      if (wasRaisedAgain) process.exit(1);
      wasRaisedAgain = true;
      process.removeAllListeners("uncaughtException").setUncaughtExceptionCaptureCallback?.(null);
      throw error;
    });
  });

  const rejectAgain = (reason: unknown): void => {
    let listeners: (() => void)[] = [];
    macrotask(() => {
      listeners = process.rawListeners("unhandledRejection") as (() => void)[];
      process.removeAllListeners("unhandledRejection");
      // oxlint-disable-next-line typescript/no-floating-promises -- it must stay unhandled.
      void Promise.reject(reason);
    });
    const restore = (): void => {
      for (const listener of listeners) process.on("unhandledRejection", listener);
    };
    // Node handles the rejection between the two tasks, so the listeners miss no other. Bun needs a whole turn.
    macrotask(isBunOrDeno ? () => macrotask(restore) : restore);
  };
  // A listener of our own changes what the host does, so it is only added beside another.
  let isListening = false;
  const listen = (): void => {
    if (isListening) return;
    isListening = true;
    // An import that fails in the same turn of the event loop still gets to report its own error.
    process.on("unhandledRejection", (reason) => isEcho(reason) || rejectAgain(reason));
  };
  if (process.listenerCount("unhandledRejection") > 0) listen();
  process.on("newListener", (event) => event === "unhandledRejection" && listen());
}
