// Hosts on which something that the package uses is absent, partial, faked, forbidden, or throws when it is used. Each
// is a process of Node that is changed before the package is imported. This file must not import the package.

import process from "node:process";
import { locks, WebWorker } from "./web-worker.ts";

export type Check =
  | "import"
  | "goroutines"
  | "timers"
  | "contexts"
  | "panics"
  | "threads"
  | "simulations"
  | "calls"
  | "shared memory"
  | "transfers"
  | "deaths"
  | "cancellations"
  | "shutdown";

export interface Host {
  /** Changes the program's thread, and each Web Worker, before the package is imported. */
  readonly prepare?: () => void;
  readonly afterImport?: () => void;
  readonly flags?: readonly string[];
  /** True if the program starts its workers with `workersFrom`. */
  readonly hasWorkerScript?: boolean;
  /** True if there is no process for `main` to end. */
  readonly isPage?: boolean;
  /** The checks that cannot work, with the errors that must say why. All others must pass. */
  readonly fails?: Partial<Record<Check, RegExp>>;
}

const root = globalThis as Record<string, unknown>;
const ignore = () => {};
const refusal = (name: string) =>
  function () {
    throw new Error(`${name} is not implemented`);
  };

function remove(...names: readonly string[]): void {
  for (const name of names) delete root[name];
}

function replace(owner: object, name: string, value: unknown): void {
  Object.defineProperty(owner, name, { value, writable: true, configurable: true });
}

function noWorkers(error: RegExp): Host["fails"] & object {
  return {
    calls: error,
    "shared memory": error,
    transfers: error,
    deaths: error,
    cancellations: error,
    shutdown: error,
  };
}

/** Gives each message a task of its own, as browsers do. Node handles a thousand before its timers. */
function deliverMessagesInTurn(): void {
  const later = setImmediate;
  Object.defineProperty(MessagePort.prototype, "onmessage", {
    set(this: MessagePort, listener: (event: unknown) => void) {
      this.addEventListener("message", (event) => later(listener, event));
    },
  });
}

/** A page, with this value as its `process`. */
function page(imitation?: () => unknown, more: () => void = ignore): Host {
  return {
    isPage: true,
    prepare() {
      deliverMessagesInTurn();
      remove("setImmediate", "clearImmediate");
      replace(root, "process", imitation?.());
      replace(root, "Worker", WebWorker);
      replace(root, "navigator", { locks });
      more();
    },
  };
}

/** The package `process`, which Vite, webpack and Browserify use. */
const polyfill = () => ({
  browser: true,
  env: {},
  argv: [],
  versions: {},
  on: ignore,
  off: ignore,
  listeners: () => [],
  nextTick: (callback: () => void) => void setTimeout(callback),
});

/** Replaces timers and clocks with fakes that never advance. Like Sinon's, they have a clock with the originals. */
function fakeTimers(): void {
  const clock: Record<string, unknown> = {};
  const fake = (owner: object, name: string, value: object) => {
    clock[`_${name}`] = Reflect.get(owner, name);
    if (name in owner) replace(owner, name, Object.assign(value, { clock }));
  };
  for (const name of ["setTimeout", "setInterval", "setImmediate"]) {
    fake(root, name, () => 0);
  }
  fake(process, "nextTick", () => {});
  fake(root, "performance", { now: () => 0, timeOrigin: 0 });
}

function jsdom(): void {
  remove("setImmediate", "clearImmediate", "MessageChannel", "MessagePort", "structuredClone");
  remove("TextEncoder", "TextDecoder", "ReadableStream", "WritableStream", "TransformStream");
}

/** Gives the process these modules in the place of Node's. */
function withModules(modules: Record<string, () => unknown>): void {
  const real = process.getBuiltinModule.bind(process);
  replace(process, "getBuiltinModule", (name: string) => (modules[name] ?? real)(name));
}

const known = (flag: string) => process.allowedNodeEnvironmentFlags.has(flag);
const noSharedMemory = noWorkers(/NoSharedMemoryError.*Cross-Origin-Opener-Policy/);
const noPorts = noWorkers(
  /no MessageChannel.*Jest.s node environment|structuredClone is not defined/,
);
const frozenTime = { timers: /time stands still/ };

export const hosts: Readonly<Record<string, Host>> = {
  Node: {},
  "a page": page(),
  "a page with a worker script": { ...page(), hasWorkerScript: true },
  "a page whose process is null": page(() => null),
  "a page whose process has only env": page(() => ({ env: {} })),
  "a page whose process has only the class name": page(() => ({ [Symbol.toStringTag]: "process" })),
  "a page with a polyfill of process": page(polyfill),
  "a page with a polyfill of process, and a worker script": {
    ...page(polyfill),
    hasWorkerScript: true,
  },
  "an edge runtime whose process has functions that throw": {
    ...page(() => new Proxy({}, { get: (_, name) => typeof name === "string" && refusal(name) })),
    hasWorkerScript: true,
  },
  "a page without Atomics.waitAsync": page(undefined, () =>
    replace(Atomics, "waitAsync", undefined),
  ),
  "a page that is refused Web Locks": page(undefined, () =>
    replace(locks, "request", () => Promise.reject(new Error("SecurityError"))),
  ),
  "a page whose busy workers never stop": {
    ...page(undefined, () => replace(WebWorker.prototype, "terminate", ignore)),
    fails: { cancellations: /the mutex is still held/ },
  },
  "a page without Worker": {
    ...page(undefined, () => remove("Worker")),
    fails: noWorkers(/neither Worker nor node:worker_threads/),
  },
  "a page whose policy forbids workers from blobs": {
    ...page(undefined, () => replace(root, "Worker", WebWorker.refused())),
    fails: noWorkers(/Content-Security-Policy must allow worker-src blob:/),
  },
  "a page that is not isolated": {
    ...page(undefined, () => remove("SharedArrayBuffer")),
    fails: noSharedMemory,
  },
  "a page that calls ArrayBuffer SharedArrayBuffer": {
    ...page(undefined, () => replace(root, "SharedArrayBuffer", ArrayBuffer)),
    fails: noSharedMemory,
  },
  "a page that may not send its SharedArrayBuffer": {
    ...page(undefined, () => replace(WebWorker.prototype, "postMessage", refusal("sharing"))),
    fails: noWorkers(/sharing is not implemented/),
  },
  "WebKit, whose structuredClone copies shared memory": page(undefined, () => {
    const clone = structuredClone;
    const copy = (value: unknown): unknown =>
      value instanceof SharedArrayBuffer ? new Uint8Array(value).slice().buffer : value;
    replace(root, "structuredClone", (value: unknown, options: never) => {
      const cloned = clone(value, options);
      return Array.isArray(cloned) ? cloned.map(copy) : copy(cloned);
    });
  }),
  "a page whose MessageChannel throws": {
    ...page(undefined, () => replace(root, "MessageChannel", refusal("MessageChannel"))),
    afterImport: fakeTimers,
    fails: { ...frozenTime, ...noWorkers(/MessageChannel is not implemented/) },
  },
  "Bun and Deno, with Node's modules beside a Web Worker": {
    prepare() {
      replace(root, "Worker", WebWorker);
      replace(root, "navigator", { locks });
    },
    hasWorkerScript: true,
  },
  "Jest's jsdom": { prepare: jsdom, fails: noPorts },
  "Jest's jsdom with fake timers": {
    prepare: jsdom,
    afterImport: fakeTimers,
    fails: { ...frozenTime, ...noPorts },
  },
  "fake timers from before the import": { prepare: fakeTimers, fails: frozenTime },
  "an engine without weak references": {
    prepare: () => remove("WeakRef", "FinalizationRegistry"),
    fails: {
      timers: /WeakRef is not defined/,
      ...noWorkers(/FinalizationRegistry is not defined/),
    },
  },
  "an engine without structuredClone": {
    prepare: () => remove("structuredClone"),
    fails: {
      "shared memory": /structuredClone is not defined/,
      transfers: /structuredClone is not defined/,
    },
  },
  "an engine without DOMException": {
    prepare: () => remove("DOMException"),
  },
  "a process that cannot open its standard output": {
    prepare: () => Object.defineProperty(process, "stdout", { get: refusal("stdout") }),
    // Node itself opens it for these.
    fails: noWorkers(/stdout is not/),
  },
  "a process that may not read its environment or listen for signals": {
    prepare() {
      process.on("newListener", (name) => String(name).startsWith("SIG") && refusal(name)());
      replace(
        root,
        "process",
        new Proxy(process, {
          get: (target, name) => (name === "env" ? refusal(name)() : Reflect.get(target, name)),
        }),
      );
    },
  },
  "a process without getBuiltinModule": {
    prepare: () => replace(process, "getBuiltinModule", undefined),
    fails: noWorkers(/neither Worker nor node:worker_threads/),
  },
  "modules of Node whose functions throw": {
    prepare: () =>
      withModules({
        "node:async_hooks": () => ({
          AsyncResource: refusal("AsyncResource"),
          AsyncLocalStorage: refusal("AsyncLocalStorage"),
        }),
        "node:diagnostics_channel": () => ({ channel: refusal("channel") }),
        "node:os": () => ({ availableParallelism: refusal("availableParallelism") }),
        "node:fs": refusal("node:fs"),
      }),
  },
  "workerd's AsyncLocalStorage, which can only run": {
    prepare() {
      const { AsyncLocalStorage, AsyncResource } = process.getBuiltinModule("node:async_hooks");
      class Partial {
        readonly #real = new AsyncLocalStorage();
        run = this.#real.run.bind(this.#real);
        getStore = this.#real.getStore.bind(this.#real);
        enterWith = refusal("enterWith");
        disable = refusal("disable");
      }
      withModules({ "node:async_hooks": () => ({ AsyncLocalStorage: Partial, AsyncResource }) });
    },
  },
  "Node with frozen intrinsics": { flags: ["--frozen-intrinsics", "--no-warnings"] },
  "Node's permission model": {
    flags: [
      known("--permission") ? "--permission" : "--experimental-permission",
      "--allow-fs-read=*",
      "--no-warnings",
    ],
    fails: noWorkers(/Access to this API has been restricted/),
  },
};
