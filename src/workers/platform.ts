/**
 * Adapters for the platforms: Node, Bun, Deno and browsers.
 *
 * Invariant: no other file of this folder depends on the platform.
 */

import { workerEnds, workerStarts } from "../runtime/diagnostics.ts";
import { isMainThread, rawStartData, START_DATA } from "../runtime/start-data.ts";
import type { StartWorker } from "../worker.ts";

/** Keeps the process alive while it is held, until the platform has delivered something. */
export class Hold {
  #handle: { ref?: () => void; unref?: () => void } | null = null;
  #held = false;

  /** Holds or releases. The timer is made once, since making one costs more than `ref` and `unref`. */
  set(held: boolean): void {
    if (held === this.#held) return;
    this.#held = held;
    if (this.#handle === null) {
      const timer: unknown = setInterval(() => {}, LONGEST_INTERVAL_MS);
      // In a browser a timer is a number and keeps nothing alive.
      this.#handle = typeof timer === "object" ? (timer as { ref?: () => void }) : {};
    }
    if (held) this.#handle.ref?.();
    else this.#handle.unref?.();
  }
}

/**
 * Like Hold, for deliveries from other threads. When all threads may be waiting for each other, a thread
 * releases all of these for a moment to see whether anything else keeps it alive; see deadlock.ts.
 */
export class KeepAlive {
  static readonly #allHeld: Set<KeepAlive> = new Set();
  static #areIdle = false;
  readonly #hold: Hold = new Hold();

  /** True if any KeepAlive of this thread is held. */
  static get isAnyHeld(): boolean {
    return KeepAlive.#allHeld.size > 0;
  }

  /** If true, no KeepAlive of this thread has an effect until it is set to false again. */
  static set areIdle(idle: boolean) {
    if (idle === KeepAlive.#areIdle) return;
    KeepAlive.#areIdle = idle;
    for (const held of KeepAlive.#allHeld) held.#hold.set(!idle);
  }

  /** Holds or releases. */
  set(held: boolean): void {
    if (held) KeepAlive.#allHeld.add(this);
    else KeepAlive.#allHeld.delete(this);
    this.#hold.set(held && !KeepAlive.#areIdle);
  }
}

const LONGEST_INTERVAL_MS = 0x7fff_ffff;

/** True if this thread gets an event when its event loop runs empty, before it ends. Deno's workers do not. */
export const hasEmptyLoopEvent: boolean = isMainThread || !("Deno" in globalThis);

/** Calls `listener` each time the event loop of this thread runs empty, before the thread would end. */
export function onLoopEmpty(listener: () => void): void {
  node?.on?.("beforeExit", listener);
}

/** Calls `alarm` after `ms` milliseconds if the event loop is still alive then. */
export function laterIfAlive(ms: number, alarm: () => void): void {
  const timer: unknown = setTimeout(alarm, ms);
  if (typeof timer === "object") (timer as { unref?: () => void }).unref?.();
}

/** Methods of Node's Buffer, which Bun and Deno have too. */
interface Latin1 {
  latin1Slice(this: Uint8Array, start: number, end: number): string;
  latin1Write(this: Uint8Array, text: string, offset: number, length: number): number;
}

// The prototype's methods work on any byte array. Absent in a browser.
const latin1: Latin1 | undefined = (globalThis as { Buffer?: { prototype: Latin1 } }).Buffer
  ?.prototype;

/** A number of arguments that every engine accepts. */
const MAX_ARGUMENTS = 4096;

/** Returns the string whose character codes are the bytes from `start` to `end`. */
export function stringOf(bytes: Uint8Array, start: number, end: number): string {
  if (latin1?.latin1Slice !== undefined) return latin1.latin1Slice.call(bytes, start, end);
  let text = "";
  for (let at = start; at < end; at += MAX_ARGUMENTS) {
    const chunk = bytes.subarray(at, Math.min(end, at + MAX_ARGUMENTS));
    text += String.fromCharCode.apply(null, chunk as unknown as number[]);
  }
  return text;
}

/** Writes the character codes of `text`, all below 256, to `bytes` from `at`. */
export function writeString(text: string, bytes: Uint8Array, at: number): void {
  if (latin1?.latin1Write !== undefined) {
    latin1.latin1Write.call(bytes, text, at, text.length);
    return;
  }
  for (let i = 0; i < text.length; i++) bytes[at + i] = text.charCodeAt(i);
}

// ---------------------------------------------------------------------------------------- threads

/** A MessagePort. Node's types declare the global only as a value. */
export type Port = InstanceType<typeof MessagePort>;

/**
 * The initial data of a worker thread, in place before any module is evaluated there; see runtime/start-data.ts.
 */
export interface StartData {
  /** The shared memory of the process. */
  readonly memory: SharedArrayBuffer;
  /** The thread's number in the shared memory. */
  readonly number: number;
  /** The role of the thread, and the module that declares it; see role.ts. */
  readonly role: string;
  readonly entry: string;
  /**
   * A module whose `register` function enables the import of TypeScript. Undefined if `entry` is JavaScript.
   */
  readonly loader: string | undefined;
  /** The port to the main thread; undefined if another thread has started this one. */
  readonly port: Port | undefined;
  /** A port that closes when this thread ends. */
  readonly lifeline: Port;
  readonly argument: unknown;
}

/** Returns the initial data of this thread; undefined on the main thread. */
export function startData(): StartData | undefined {
  return rawStartData() as StartData | undefined;
}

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

type WorkerThreads = typeof import("node:worker_threads");

const node = (globalThis as { process?: typeof process }).process;
const workerThreads: WorkerThreads | undefined = node?.getBuiltinModule?.("node:worker_threads");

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

/** Returns the number of cores that this process can use. */
export function cores(): number {
  const os = node?.getBuiltinModule?.("node:os");
  return os?.availableParallelism?.() ?? globalThis.navigator?.hardwareConcurrency ?? 1;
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

/** Returns the value that worker.ts has stored under `name`. */
export function workerScriptValue(name: "start-worker" | "loaded"): unknown {
  return (globalThis as Record<symbol, unknown>)[Symbol.for(`goroutine-kit/${name}`)];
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
        await import(${JSON.stringify(script)});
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
  const files = node?.getBuiltinModule?.("node:fs");
  return files?.existsSync(url) === false && files.existsSync(source) ? source : url;
}

/** Part of a message, between the URL of a module that a worker thread could not import and the reason. */
const IMPORT_ADVICE: string =
  ' could not be imported on a worker thread (in a bundle, give parallel and portable an id, "#name", and start the workers with serve and workersFrom of goroutine-kit/worker): ';

// The boot code is a string rather than a file, so it also exists in a bundle and needs no loader.
const NODE_BOOT = `
const { workerData } = process.getBuiltinModule("node:worker_threads");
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
  const worker = new Worker(NODE_BOOT, { eval: true, workerData: initial, transferList, name });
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

/** Returns the URL of a module, given as `import.meta.url` or `__filename`; undefined if it is neither. */
export function urlOf(module: string): string | undefined {
  if (/^(\/|[A-Za-z]:[\\/])/.test(module)) {
    return node?.getBuiltinModule?.("node:url")?.pathToFileURL(module).href;
  }
  return URL.canParse(module) ? module : undefined;
}

const TYPESCRIPT = /\.[cm]?tsx?$/;

/**
 * Returns the URL of the module that lets a new thread import `module`, if that is TypeScript and tsx is
 * installed. Otherwise the platform has to load TypeScript itself, as Node does from 22.18.
 */
export function loaderOf(module: string): string | undefined {
  if (!URL.canParse(module) || !TYPESCRIPT.test(new URL(module).pathname)) return undefined;
  const modules = node?.getBuiltinModule?.("node:module");
  const urls = node?.getBuiltinModule?.("node:url");
  if (modules === undefined || urls === undefined) return undefined;
  try {
    // `require` would resolve to the CommonJS variant, which cannot register itself for `import`.
    const require = modules.createRequire(module);
    const manifest = require.resolve("tsx/package.json");
    const { exports } = require(manifest) as TsxManifest;
    return new URL(exports["./esm/api"].import.default, urls.pathToFileURL(manifest)).href;
  } catch {
    return undefined;
  }
}

interface TsxManifest {
  readonly exports: { readonly "./esm/api": { readonly import: { readonly default: string } } };
}

let loading: Promise<unknown> | undefined;

/** Makes sure that this thread, which is not the main thread, can import `module`. */
export async function makeLoadable(module: string): Promise<void> {
  if (startData()?.loader !== undefined) return;
  const loader = loaderOf(module);
  if (loader === undefined) return;
  loading ??= import(
    /* @vite-ignore */ /* webpackIgnore: true */ /* turbopackIgnore: true */ loader
  ).then((tsx) => tsx.register());
  await loading;
}
