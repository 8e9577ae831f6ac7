/**
 * The platform that runs the program: Node, Bun, Deno, workerd or a browser.
 *
 * Invariants:
 * - Outside this folder, the runtime uses neither `process`, `setImmediate` nor `MessageChannel`.
 * - Features that a platform lacks, such as an exit status or signals in a browser, have a fallback in this folder, so
 *   callers need no special cases.
 */

export type NodeProcess = typeof globalThis.process;

/** The process of Node, Bun or Deno. */
export const node: NodeProcess | undefined =
  typeof globalThis.process === "object" && typeof globalThis.process.nextTick === "function"
    ? globalThis.process
    : undefined;

// Absent in browsers.
const events = node?.getBuiltinModule?.("node:events");
export const asyncHooks = node?.getBuiltinModule?.("node:async_hooks");

/** Returns the numbers of the system's signals by their names, if the platform has signals. */
export function signalNumbers(): object | undefined {
  return node?.getBuiltinModule?.("node:os")?.constants.signals;
}

/** Returns the file system, if the platform has one. */
export function fileSystem(): { writeFileSync(path: string, text: string): void } | undefined {
  return node?.getBuiltinModule?.("node:fs");
}

/**
 * Whether each request has its own promises, timers and I/O, which end with it, although all requests share
 * this thread. This is so in Cloudflare's workerd. A request cannot rely on another's timers or promise jobs
 * there, and clocks do not advance while code runs.
 */
export const isolatesRequests: boolean =
  typeof globalThis.navigator === "object" &&
  globalThis.navigator.userAgent === "Cloudflare-Workers";

/** Returns an environment variable, or undefined on platforms without an environment. */
export function environment(name: string): string | undefined {
  try {
    return node?.env?.[name];
  } catch {
    return undefined; // Deno without --allow-env
  }
}

/** A channel of node:diagnostics_channel. */
export interface DiagnosticsChannel {
  readonly hasSubscribers: boolean;
  publish(message: object): void;
}

/** Returns the diagnostics channel of this name, or one without subscribers if the platform has none. */
export function diagnosticsChannel(name: string): DiagnosticsChannel {
  const channels = node?.getBuiltinModule?.("node:diagnostics_channel");
  return channels?.channel(name) ?? { hasSubscribers: false, publish() {} };
}

/** Turns off Node's warning about many listeners on `signal`, which is meant to be shared by many calls. */
export function allowManyListeners(signal: AbortSignal): void {
  try {
    events?.setMaxListeners(Number.POSITIVE_INFINITY, signal);
  } catch {
    // The signal is not Node's own (jsdom), so Node does not warn about it.
  }
}
