/**
 * Support for bundled programs, which must supply their own worker script. A bundler builds a separate bundle
 * for that script. Without it, this package starts workers from the URL of one of its own modules, which does
 * not exist in a bundle.
 *
 * Invariants:
 * - This file imports nothing. `serve` receives the worker's initial data, which must be in place before any
 *   other module of the package is evaluated.
 * - It passes data to the rest of the package under registered symbols of the global object.
 */

/** A worker, as browsers and node:worker_threads have it. */
export interface ProgramWorker {
  /** Sends the worker a message. */
  postMessage(message: unknown, transfer: never[]): void;
  /** Ends the worker's thread. */
  terminate(): unknown;
}

/** Starts the program's worker script on a new thread named `name`. */
export type StartWorker = (options: { readonly name: string }) => ProgramWorker;

interface Port {
  once(event: "message", listener: (data: unknown) => void): void;
  postMessage(message: unknown): void;
}

interface Root {
  [key: symbol]: unknown;
  onmessage?: ((event: { readonly data: unknown }) => void) | null;
  postMessage(message: unknown): void;
  readonly process: {
    readonly argv: string[];
    getBuiltinModule(name: string): { readonly parentPort: Port | null };
    on(event: string, listener: (status: number) => void): void;
    listenerCount(event: string): number;
    removeAllListeners(event: string): void;
  };
}

/** The part of a worker's initial data that is needed here; see workers/platform/start-data.ts. */
interface Initial {
  readonly argv?: readonly string[];
  readonly isWebWorker?: boolean;
  readonly preloadedFlag?: Int32Array;
}

const root = globalThis as unknown as Root;

/**
 * Turns the calling script into a worker, which runs the parallel functions of the modules that `load`
 * imports. The script should do nothing else and import nothing else statically:
 *
 * ```js
 * import { serve } from "goroutine-kit/worker";
 * serve(() => import("./jobs.js"));
 * ```
 *
 * If `load` rejects, the worker ends with that error.
 */
export function serve(load: () => Promise<unknown>): void {
  const threads = nodeThreads();
  const port = threads?.parentPort;
  const begin = (initial: unknown) => {
    root[Symbol.for("goroutine-kit/start-data")] = initial;
    if (threads !== undefined) prepareProcess(initial as Initial, port ?? root);
    const loaded = load();
    root[Symbol.for("goroutine-kit/loaded")] = loaded;
    loaded.catch((error: unknown) => {
      setTimeout(() => {
        // A logger must not keep alive a worker that cannot serve.
        if (threads !== undefined) root.process.removeAllListeners("uncaughtException");
        throw error;
      });
    });
  };
  if (port) {
    port.once("message", begin);
    return;
  }
  root.onmessage = ({ data }) => {
    root.onmessage = null;
    begin(data);
  };
}

function nodeThreads(): { readonly parentPort: Port | null } | undefined {
  try {
    return root.process.getBuiltinModule("node:worker_threads");
  } catch {
    return undefined; // a browser, with or without a polyfill of `process`
  }
}

function prepareProcess(
  { argv = [], isWebWorker, preloadedFlag }: Initial,
  parent: Pick<Port, "postMessage">,
): void {
  const { process } = root;
  preloadedFlag?.fill(1);
  // Leave `argv[1]`, the script's name, alone for now; `asImport` in workers/platform/modules.ts sets it.
  process.argv.splice(2, Number.POSITIVE_INFINITY, ...argv.slice(2));
  if (isWebWorker !== true) return;
  // The parent of a Web Worker gets an event for an uncaught error, but none for `process.exit`, so send it a
  // message.
  let hasCrashed = false;
  process.on("uncaughtExceptionMonitor", () => {
    hasCrashed = process.listenerCount("uncaughtException") === 0;
  });
  process.on("exit", (status) => {
    if (!hasCrashed) parent.postMessage({ "goroutine-kit/exit-status": status });
  });
}

/**
 * Makes `goroutine-kit/parallel` and `goroutine-kit/threading/os` start their worker threads by calling
 * `start`. Call it in the program before the first such thread is needed. Bundlers look for the expression
 * `new Worker(new URL(...))` exactly as written here:
 *
 * ```js
 * workersFrom(({ name }) => new Worker(new URL("./workers.js", import.meta.url), { type: "module", name }));
 * ```
 *
 * `start` must return the real worker. A wrapper with only the two methods of {@link ProgramWorker} cannot report the
 * worker's end.
 *
 * Node has no global `Worker`; this package defines one while it calls `start`.
 */
export function workersFrom(start: StartWorker): void {
  root[Symbol.for("goroutine-kit/start-worker")] = start;
}
