/**
 * Finds out whether structured clone can copy or transfer an object. That differs between platforms and their
 * versions, so we ask it instead of keeping a list of classes.
 *
 * Structured clone checks the transfer list, then reads the value, and only then moves anything (HTML, 2.7.7,
 * "StructuredSerializeWithTransfer"). A value whose last part throws when it is read therefore makes a dry run.
 */

import { attempt } from "../../runtime/platform/host.ts";
import { workerThreads } from "./node.ts";

const END_OF_DRY_RUN = new Error("the end of a dry run");
const unreadable = {
  get end(): never {
    throw END_OF_DRY_RUN;
  },
};

/**
 * Returns the platform's reason for refusing `value` with the transfer list `list`, or null if it
 * has none. Moves nothing.
 *
 * @param list must have no ArrayBuffers, because Deno detaches those before it reads the value.
 */
export function dryRun(value: unknown, list: readonly object[] = []): string | null {
  const clone = structuredClone; // its absence is not the fault of the value
  try {
    clone([value, unreadable], { transfer: list as Transferable[] });
  } catch (error) {
    if (error !== END_OF_DRY_RUN) return reasonOf(error);
  }
  return null;
}

/**
 * Copies an object, and returns whether that gives a plain object, or else the reason for refusing
 * it. A dry run would not do, since Node refuses some objects only after it has read the whole
 * value.
 */
export function tryCloning(object: object): { readonly isPlain: boolean } | string {
  const clone = structuredClone; // its absence is not the fault of the object
  try {
    const copy: { close?: unknown } = clone(object);
    // The copy of a video frame or a bitmap would hold its memory until it is collected.
    if (typeof copy.close === "function") copy.close();
    return { isPlain: Object.getPrototypeOf(copy) === Object.prototype };
  } catch (error) {
    return reasonOf(error);
  }
}

/** Returns the message of a structured clone error without its final period, for use inside another sentence. */
export function reasonOf(error: unknown): string {
  return String(Object(error).message).replace(/\.$/, "");
}

/**
 * Reports whether the platform is known to transfer `object`. Deno's dry run accepts any object, so
 * it proves nothing.
 */
export function isTransferable(object: object): boolean {
  return dryRun(null, [object]) === null && dryRun(null, [{}]) !== null;
}

/** Reports whether the platform says that it will keep `buffer`, as Node does its pool of small Buffers. */
export function isPinned(buffer: object): boolean {
  const threads = workerThreads as { isMarkedAsUntransferable?(of: object): boolean } | undefined;
  return threads?.isMarkedAsUntransferable?.(buffer) === true;
}

/** Takes a buffer away from its sender, as a transfer does, unless the platform keeps it. */
export function detach(buffer: object): void {
  attempt(() => structuredClone(undefined, { transfer: [buffer as ArrayBuffer] }));
}

/**
 * Disposes of transferred objects that nobody will receive, as the platform does with an undelivered message: it closes
 * the ports and files among them. Leaving a FileHandle to the garbage collector would crash Node.
 */
export function dispose(objects: readonly object[]): void {
  const { port1, port2 } = new MessageChannel();
  attempt(() => port1.postMessage(objects, objects as Transferable[]));
  port2.close();
  port1.close();
}
