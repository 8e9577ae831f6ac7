/**
 * Everything that simulations need from Node, or from a platform that imitates it.
 *
 * Invariant: on a platform that lacks a feature, its function here does nothing.
 */

import { isolatesRequests } from "../runtime/platform.ts";

/** The program's `process`; undefined where the event loop turns during a run, as in a browser. */
export const node: NodeJS.Process | undefined =
  !isolatesRequests && typeof globalThis.process?.getBuiltinModule === "function"
    ? globalThis.process
    : undefined;

const isNode = node !== undefined && !("bun" in node.versions || "deno" in node.versions);

/** The `process` of Node's own modules. Jest gives each test file a copy. */
export const hostProcess: (NodeJS.Process & { _tickCallback?: () => void }) | undefined = isNode
  ? node?.getBuiltinModule("node:vm").runInThisContext("process")
  : node;

export const timers: object | undefined = node?.getBuiltinModule("node:timers");
export const timerPromises: { readonly scheduler?: object } | undefined =
  node?.getBuiltinModule("node:timers/promises");

/** The platform's `nextTick`, captured at import since fake timers replace it. */
export const nextTick: ((callback: () => void) => void) | undefined =
  hostProcess?.nextTick.bind(hostProcess);

/** Updates the named imports of Node's modules after a change to their exports. */
export function syncImports(): void {
  node?.getBuiltinModule("node:module").syncBuiltinESMExports?.();
}

/**
 * Runs all ticks and promise jobs, and makes Node emit `unhandledRejection` for those that are due. Node itself does
 * so only when its tick queue is empty, which it never is during a run, and has no public function for it. Call it
 * from a tick.
 */
export function flushRejections(): void {
  if (isNode) hostProcess?._tickCallback?.();
}

/** Calls `listener` before each promise job. Returns a function that stops it; undefined if the platform cannot. */
export function beforePromiseJobs(listener: (promise: unknown) => void): (() => void) | undefined {
  return isNode
    ? (node?.getBuiltinModule("node:v8").promiseHooks.onBefore(listener) as () => void)
    : undefined;
}

// Requests that end by themselves. Pipes and their writes are left out, since `console.log` makes them.
const REQUESTS = new Set([
  "FSReqCallback",
  "FSReqPromise",
  "CloseReq",
  "GetAddrInfoReqWrap",
  "GetNameInfoReqWrap",
  "ConnectWrap",
  "ProcessWrap",
  "Timeout",
  "Immediate",
]);

/** Returns the kinds of the pending real requests and timers, one entry for each, without those in `known`. */
export function realRequests(known: readonly string[] = []): string[] {
  const pending =
    hostProcess?.getActiveResourcesInfo?.().filter((kind) => REQUESTS.has(kind)) ?? [];
  for (const kind of known) {
    const at = pending.lastIndexOf(kind);
    if (at >= 0) pending.splice(at, 1);
  }
  return pending;
}
