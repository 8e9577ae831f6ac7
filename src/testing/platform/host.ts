/**
 * Everything that simulations and leak checks need from Node, or from a platform that imitates it.
 *
 * Invariant: on a platform that lacks a feature, its function here does nothing.
 */

import {
  asyncHooks,
  attempt,
  node as realProcess,
  realTimer,
  unfaked,
} from "../../runtime/platform/host.ts";
import { afterMicrotasks } from "../../runtime/platform/tasks.ts";
import { READY } from "../../runtime/scheduler/scheduler.ts";

/** The program's `process`; undefined where the event loop keeps running during a run, as in a browser. */
export const node: NodeJS.Process | undefined =
  attempt(() => realProcess?.getBuiltinModule("node:timers")) && realProcess;

const isNode = node !== undefined && !("bun" in node.versions || "deno" in node.versions);

/** The `process` of Node's own modules. Jest gives each test file a copy. */
export const hostProcess: (NodeJS.Process & { _tickCallback?: () => void }) | undefined = isNode
  ? node?.getBuiltinModule("node:vm").runInThisContext("process")
  : node;

export const timers: object | undefined = node?.getBuiltinModule("node:timers");
export const os: object | undefined = node?.getBuiltinModule("node:os");
export const timerPromises: { readonly scheduler?: object } | undefined =
  node?.getBuiltinModule("node:timers/promises");

/** The platform's `nextTick`, captured at import since fake timers replace it. */
export const nextTick: ((callback: () => void) => void) | undefined =
  hostProcess && unfaked(hostProcess, "nextTick").bind(hostProcess);

/** Queues a microtask that does not throw. */
export function enqueueMicrotask(microtask: () => void): void {
  // oxlint-disable-next-line typescript/no-floating-promises
  READY.then(microtask);
}

/**
 * Runs all ticks and microtasks, and makes Node emit `unhandledRejection` for those that are due. Node itself does so
 * only when its tick queue is empty, which it never is during a run, and has no public function for it. Call it from a
 * tick.
 */
export const flushRejections: () => void = tickRunner() ?? (() => {});

function tickRunner(): (() => void) | undefined {
  const run = isNode ? hostProcess?._tickCallback : undefined;
  // With --pending-deprecation, the property is a wrapper that warns, and that has Node's own
  // function as its prototype.
  return run?.name === "deprecated" ? Object.getPrototypeOf(run) : run;
}

/**
 * Calls `created` with each asynchronous resource that is made, except promises, ticks and
 * microtasks, and `called` before its callback. Returns a function that stops it.
 */
export function watchResources(
  created: (id: number, type: string, resource: object) => void,
  called?: (id: number) => void,
): () => void {
  if (!isNode) return () => {};
  const hook = attempt(() =>
    asyncHooks?.createHook({
      init(id, type, _, resource) {
        // A simulation makes several of these for each step, and they are no work.
        if (type !== "TickObject" && type !== "Microtask") created(id, type, resource);
      },
      ...(called && { before: called }),
      trackPromises: false,
    }),
  );
  hook?.enable();
  return () => void hook?.disable();
}

interface PromiseHooks {
  /** A promise was created; `parent` is the one whose `then` or `await` did that. */
  init(promise: unknown, parent: unknown): void;
  /** A microtask for `promise` begins. */
  before(promise: unknown): void;
}

/** Starts to watch promises. Returns a function that stops it; undefined if the platform cannot. */
export function watchPromises(hooks: PromiseHooks): (() => void) | undefined {
  if (!isNode) return undefined;
  return node?.getBuiltinModule("node:v8").promiseHooks.createHook(hooks) as () => void;
}

/**
 * Functions that start real work which `realRequests` does not list. One that returns a promise
 * works until that settles.
 */
export interface Unlisted {
  readonly kind: string;
  readonly on: object | undefined;
  readonly names: readonly string[];
  /** Reports whether a call starts such work; all do by default. */
  readonly counts?: (self: never, args: readonly unknown[]) => boolean;
}

// Loaded at import, since it replaces `process.chdir`, which a run should not seem to do.
const threads = isNode ? node?.getBuiltinModule("node:worker_threads") : undefined;

const CRYPTO_CALLS =
  "argon2 checkPrime decapsulate diffieHellman encapsulate generateKey generateKeyPair generatePrime hkdf pbkdf2 randomBytes randomFill randomInt scrypt sign verify";

/** Returns the prototypes of the native compressors, through which both the streams and the one-shot calls work. */
function compressors(zlib: typeof import("node:zlib")): (object | undefined)[] {
  const { Gzip, BrotliCompress, BrotliDecompress, ZstdCompress, ZstdDecompress } = zlib;
  return [Gzip, BrotliCompress, BrotliDecompress, ZstdCompress, ZstdDecompress].map((Engine) =>
    attempt(() => {
      const handle = Reflect.get(new Engine(), "_handle") as { close(): void };
      handle.close();
      return Object.getPrototypeOf(handle) as object;
    }),
  );
}

export function unlistedWork(): Unlisted[] {
  if (node === undefined || threads === undefined) return [];
  const crypto = node.getBuiltinModule("node:crypto");
  const subtle: object = Object.getPrototypeOf(crypto.subtle);
  return [
    {
      kind: "a socket",
      on: node.getBuiltinModule("node:net").Socket.prototype,
      names: ["_write", "_writev", "_final", "_destroy"],
      // Neither a fake, nor the output of `console.log`.
      counts: ({ _handle, fd }: { _handle?: object | null; fd?: number }) =>
        Boolean(_handle) && fd !== 1 && fd !== 2,
    },
    { kind: "a socket", on: node.getBuiltinModule("node:dgram").Socket.prototype, names: ["send"] },
    {
      kind: "a child process",
      on: node.getBuiltinModule("node:child_process").ChildProcess.prototype,
      names: ["kill"],
    },
    { kind: "a worker", on: threads.Worker.prototype, names: ["postMessage", "terminate"] },
    {
      kind: "a message port",
      on: threads.MessagePort.prototype,
      names: ["postMessage"],
      // A test runner's worker thread reports through a port, also during a run.
      counts: () => threads.isMainThread,
    },
    { kind: "vm.measureMemory", on: node.getBuiltinModule("node:vm"), names: ["measureMemory"] },
    ...compressors(node.getBuiltinModule("node:zlib")).map((on) => ({
      kind: "zlib",
      on,
      names: ["write"],
    })),
    {
      kind: "crypto",
      on: crypto,
      names: CRYPTO_CALLS.split(" "),
      counts: (_, args) => typeof args.at(-1) === "function",
    },
    {
      kind: "crypto",
      on: subtle,
      names: Object.getOwnPropertyNames(subtle).filter((name) => name !== "constructor"),
    },
    {
      kind: "a blob",
      on: node.getBuiltinModule("node:buffer").Blob.prototype,
      names: ["arrayBuffer", "bytes", "text"],
    },
    {
      kind: "WebAssembly",
      on: Reflect.get(globalThis, "WebAssembly"),
      names: ["compile", "compileStreaming", "instantiate", "instantiateStreaming"],
      // The first use of `Response` or `Headers` compiles a parser, for which nobody waits.
      counts: () => !new Error().stack?.includes("node:internal/deps/undici"),
    },
    {
      kind: "Atomics.waitAsync",
      on: Atomics,
      names: ["waitAsync"],
      counts: (_, [array, index, value, timeoutMs]) =>
        timeoutMs !== 0 && (array as Int32Array | undefined)?.[index as number] === value,
    },
  ];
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

const setImmediate = realTimer("setImmediate");
const clearImmediate = realTimer("clearImmediate");

interface Queued {
  readonly _idlePrev?: (Queued & NodeJS.Immediate) | null;
}

/**
 * Counts the queued immediates that keep the process alive. Node's own number includes native ones, which a garbage
 * collection adds at any time.
 */
function countImmediates(): number {
  const last = setImmediate(() => {});
  let count = 0;
  for (let each = (last as Queued)._idlePrev; each; each = each._idlePrev)
    if (each.hasRef()) count++;
  clearImmediate(last);
  return count;
}

/** Returns the kinds of all that keeps the process alive, one entry for each, without those in `known`. */
export function activeResources(known: readonly string[] = []): string[] {
  if (!isNode) return [];
  const active = hostProcess?.getActiveResourcesInfo().filter((kind) => kind !== "Immediate") ?? [];
  for (let n = countImmediates(); n > 0; n--) active.push("Immediate");
  for (const kind of known) {
    const at = active.lastIndexOf(kind);
    if (at >= 0) active.splice(at, 1);
  }
  return active;
}

/** Like `activeResources`, but only the requests and timers. */
export function realRequests(known?: readonly string[]): string[] {
  return activeResources(known).filter((kind) => REQUESTS.has(kind));
}

/** Calls `listener` with the error of each test of node:test that fails, before the runner reads it. */
export function onNodeTestError(listener: (error: unknown) => void): void {
  node
    ?.getBuiltinModule("node:diagnostics_channel")
    .subscribe("tracing:node.test:error", (event) => listener((event as { error: unknown }).error));
}

/** Calls `next` after the surrounding program's microtasks, ticks and rejections, so none is blamed on the run. */
export function afterOutside(next: () => void): void {
  afterMicrotasks(() => {
    flushRejections();
    next();
  });
}
