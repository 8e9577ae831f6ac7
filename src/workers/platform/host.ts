/** The start and end of threads: in Node, in a browser, or by the program's own worker script. */

import { workerEnds, workerStarts } from "../../runtime/diagnostics.ts";
import { START_DATA } from "../../runtime/threads.ts";
import type { StartWorker } from "../../worker.ts";
import { loaderOf, missingLoaderAdvice } from "./modules.ts";
import { builtIn, node, WORKER_THREADS_SOURCE, type WorkerThreads, workerThreads } from "./node.ts";
import { type Port, type StartData, workerScriptValue } from "./start-data.ts";

/** A thread of the platform, as seen by the thread that started it. It does not keep the process alive. */
export interface Host {
  /** Ends the thread at once. Resolves when it has ended. */
  terminate(): Promise<void>;
}

/** The end of a thread: the uncaught error that ended it, or an exit status. */
export interface HostEnd {
  readonly error: unknown;
  readonly status: number;
}

/**
 * Starts a thread that gets `initial` as its initial data and imports `initial.entry`. `onEnd` is called once, when
 * it has ended.
 */
export function startHost(initial: StartData, name: string, onEnd: (end: HostEnd) => void): Host {
  const reportEnd = (end: HostEnd): void => {
    if (workerEnds.hasSubscribers) workerEnds.publish({ name, ...end });
    onEnd(end);
  };
  if (workerStarts.hasSubscribers) workerStarts.publish({ name });
  const start = workerScriptValue("start-worker") as StartWorker | undefined;
  if (start !== undefined) return startByProgram(start, initial, name, reportEnd);
  return workerThreads === undefined
    ? startInBrowser(initial, name, reportEnd)
    : startInNode(workerThreads, initial, name, reportEnd);
}

function portsOf({ lifeline, port }: StartData): Port[] {
  return port === undefined ? [lifeline] : [lifeline, port];
}

type Listens = (event: string, listener: (value: never) => void) => void;

function startByProgram(
  start: StartWorker,
  initial: StartData,
  name: string,
  onEnd: (end: HostEnd) => void,
): Host {
  const worker = callWithWorker(start, name) as ReturnType<StartWorker> & {
    on?: Listens;
    unref?(): void;
    onerror?: (event: ErrorEvent) => void;
    onmessage?: () => void;
  };
  let failure: unknown;
  let ended = false;
  const end = (error: unknown, status: number) => {
    if (ended) return;
    ended = true;
    onEnd({ error, status });
  };
  if (worker.on !== undefined) {
    worker.on("error", (error: unknown) => {
      failure = error;
    });
    worker.on("exit", (status: number) => end(failure, status));
  } else {
    worker.onerror = (event) => {
      event.preventDefault();
      void worker.terminate();
      end(event.error ?? new Error(event.message ?? "its script could not be loaded"), 1);
    };
    worker.onmessage = () => end(undefined, 0); // see endThread
  }
  worker.unref?.();
  worker.postMessage(initial, portsOf(initial) as never[]);
  return {
    terminate: async () => {
      await worker.terminate();
      if (worker.on === undefined) end(undefined, 1);
    },
  };
}

// Bundlers recognise the script of a worker by the global Worker, which Node lacks. Defines one during the
// call.
function callWithWorker(start: StartWorker, name: string): ReturnType<StartWorker> {
  const root = globalThis as { Worker?: unknown };
  if (root.Worker !== undefined || workerThreads === undefined) return start({ name });
  root.Worker = class extends workerThreads.Worker {
    constructor(url: URL, options: object) {
      const script = sourceOf(url).href;
      const loader = JSON.stringify(loaderOf(script));
      const boot = `(async () => {
        if (${loader} !== undefined) (await import(${loader})).register();
        await import(${JSON.stringify(script)}).catch((cause) => {
          const advice = ${JSON.stringify(missingLoaderAdvice(script))};
          throw advice === undefined ? cause : new Error(advice + cause, { cause });
        });
      })();`;
      super(boot, { ...options, eval: true });
    }
  };
  try {
    return start({ name });
  } finally {
    delete root.Worker;
  }
}

// Unbundled TypeScript refers to its files by their compiled names.
function sourceOf(url: URL): URL {
  const source = new URL(url.href.replace(/\.([cm]?)js$/, ".$1ts"));
  const files = builtIn.fs();
  return files?.existsSync(url) === false && files.existsSync(source) ? source : url;
}

/** Part of a message, between the URL of a module that a worker thread could not import and the reason. */
const IMPORT_ADVICE: string =
  ' could not be imported on a worker thread (in a bundle, give parallel and portable an id, "#name", and start the workers with serve and workersFrom of goroutine-kit/worker): ';

// The boot code is a string rather than a file, so it also exists in a bundle and needs no loader.
const NODE_BOOT = `
const { workerData } = ${WORKER_THREADS_SOURCE};
globalThis[Symbol.for(${JSON.stringify(START_DATA)})] = workerData;
(async () => {
  if (workerData.loader !== undefined) (await import(workerData.loader)).register();
  try {
    await import(workerData.entry);
  } catch (cause) {
    throw new Error(workerData.entry + ${JSON.stringify(IMPORT_ADVICE)} + cause, { cause });
  }
})();`;

function startInNode(
  { Worker }: WorkerThreads,
  initial: StartData,
  name: string,
  onEnd: (end: HostEnd) => void,
): Host {
  const transferList = portsOf(initial) as never[];
  const argv = initial.argv?.slice(2);
  const worker = new Worker(NODE_BOOT, {
    eval: true,
    workerData: initial,
    transferList,
    name,
    argv,
  });
  let failure: unknown;
  worker.on("error", (error: unknown) => {
    failure = error;
  });
  worker.on("exit", (status) => onEnd({ error: failure, status }));
  worker.unref();
  return {
    terminate: async () => {
      await worker.terminate();
    },
  };
}

const BROWSER_BOOT = `
onmessage = ({ data }) => {
  onmessage = null;
  globalThis[Symbol.for(${JSON.stringify(START_DATA)})] = data;
  import(data.entry).catch((cause) => setTimeout(() => {
    throw new Error(data.entry + ${JSON.stringify(IMPORT_ADVICE)} + cause, { cause });
  }));
};`;

// A browser does not end a worker after an error and does not report that a worker has closed itself.
// `endThread` sends a message in that case.
function startInBrowser(initial: StartData, name: string, onEnd: (end: HostEnd) => void): Host {
  const boot = URL.createObjectURL(new Blob([BROWSER_BOOT], { type: "text/javascript" }));
  const worker = new Worker(boot, { type: "module", name });
  let ended = false;
  const end = (error: unknown, status = 1) => {
    if (ended) return;
    ended = true;
    worker.terminate();
    URL.revokeObjectURL(boot);
    onEnd({ error, status });
  };
  worker.onmessage = () => end(undefined, 0);
  worker.onerror = (event) => {
    event.preventDefault();
    end(event.error ?? new Error(event.message));
  };
  worker.postMessage(initial, portsOf(initial));
  return {
    terminate: async () => end(undefined),
  };
}

/** Ends this thread, which must not be the main thread. */
export function endThread(): void {
  if (workerThreads !== undefined) {
    node?.exit(0);
    return;
  }
  (globalThis as unknown as { postMessage(message: unknown): void }).postMessage("ended");
  globalThis.close();
}
