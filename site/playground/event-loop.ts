/**
 * Gives the worker a `setImmediate`, with which the library takes each step of a simulation. The library looks for it when it
 * loads, so this module must be imported first.
 *
 * A browser reports a rejection in a task of its own, which it queues after the step that caused it. By then that step has
 * queued the next one. So each immediate waits for two messages, and the report comes between them.
 */

const { port1, port2 } = new MessageChannel();
const immediates: (() => void)[] = [];
let listener = (): void => {};

/** Calls `callback` before each immediate. */
export function beforeImmediates(callback: () => void): void {
  listener = callback;
}

port2.onmessage = () => port2.postMessage(null);
// Microtasks run between two listeners, so the first can end the run before its next step.
port1.addEventListener("message", () => listener());
port1.onmessage = () => immediates.shift()?.();

Object.assign(self, {
  setImmediate(immediate: () => void): void {
    immediates.push(immediate);
    port1.postMessage(null);
  },
});
