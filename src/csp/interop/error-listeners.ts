/**
 * A source reports an error that nobody has handled. This file tells whether the program has handled an emitter's error
 * with an `error` listener of its own. Such an error is called taken, and needs no report.
 *
 * Invariant: if it is unclear whose listener it is, the error is not taken. Libraries listen to the streams that they
 * hand out, such as the body of a response, so among streams only sockets and files count.
 */

import { hasMethod } from "../../runtime/errors/argument-kinds.ts";

type Listener = (...args: unknown[]) => void;

/** The members that are needed of an emitter. */
export interface ErrorEmitter {
  on(name: "error", listener: Listener): unknown;
  off(name: "error", listener: Listener): unknown;
}

const listenersOfSources = new WeakSet<Listener>();

/** Reports whether `origin` is Node's stream of a socket or a file. Only those have `pending`. */
export function isSocketOrFile(origin: unknown): origin is ErrorEmitter {
  return (
    ["pipe", "on", "off"].every((method) => hasMethod(origin, method)) &&
    "pending" in (origin as object)
  );
}

function isOfProgram(listener: Listener): boolean {
  // Node's streams listen to themselves, for `pipe`, `for await` and their option `signal`, with
  // functions of this name.
  return !listenersOfSources.has(listener) && listener.name !== "onerror";
}

function programListens(emitter: ErrorEmitter): boolean {
  if (!hasMethod(emitter, "listeners") || (hasMethod(emitter, "pipe") && !isSocketOrFile(emitter)))
    return false;
  const listeners: unknown = Reflect.get(emitter, "listeners").call(emitter, "error");
  return Array.isArray(listeners) && listeners.some(isOfProgram);
}

function hasOnceListener(emitter: ErrorEmitter): boolean {
  if (!hasMethod(emitter, "rawListeners") || !hasMethod(emitter, "prependListener")) return false;
  const listeners: unknown = Reflect.get(emitter, "rawListeners").call(emitter, "error");
  return Array.isArray(listeners) && listeners.some((each) => hasMethod(each, "listener"));
}

/**
 * Calls `onError` with each error of `emitter`, and whether the program takes it. Returns a
 * function that undoes this.
 */
export function listenForErrors(
  emitter: ErrorEmitter,
  onError: (error: unknown, isTaken: boolean) => void,
): () => void {
  const listener = (error: unknown) => onError(error, programListens(emitter));
  listenersOfSources.add(listener);
  // A listener that was added with `once` is gone after its call, so this one must come before it.
  if (hasOnceListener(emitter))
    Reflect.get(emitter, "prependListener").call(emitter, "error", listener);
  else emitter.on("error", listener);
  return () => void emitter.off("error", listener);
}
