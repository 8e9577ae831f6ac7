/** MessagePorts, and the extras that Node has for them. */

import { workerThreads } from "./node.ts";

/** A MessagePort. Node's types declare the global only as a value. */
export type Port = InstanceType<typeof MessagePort>;

/** Whether `takeMessage` works on this platform. */
export const canTakeMessages: boolean = workerThreads !== undefined;

/**
 * Takes the next message from `port` without waiting. Returns undefined if there is none, and always in a
 * browser.
 */
export function takeMessage(port: Port): { readonly message: unknown } | undefined {
  return workerThreads?.receiveMessageOnPort(port as never);
}

/**
 * Returns a function that reports whether the other end of `port`, which must be open now, has closed. That happens at
 * the latest when its thread ends. Each call sends a message. Only Node tells; elsewhere the function returns false.
 */
export function watchOtherEnd(port: Port): () => boolean {
  // The types do not know that `postMessage` returns whether anyone can receive the message. It returns undefined once
  // this end has closed too, which may be before the thread's end is reported.
  const reaches = () => (port.postMessage(null) as unknown) === true;
  const isSupported = reaches();
  return () => isSupported && !reaches();
}
