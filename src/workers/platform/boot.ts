/**
 * The code with which a thread of node:worker_threads begins, and the advice for one that dies
 * before it is ready. The code is a string rather than a file, so it also exists in a bundle and
 * needs no loader.
 *
 * Invariant: the preloads of `--import` and `--require` run before it, as on any other Worker.
 */

import { attempt, environment } from "../../runtime/platform/host.ts";
import { START_DATA } from "../../runtime/platform/threads.ts";
import { builtIn, isNode, node, WORKER_THREADS_SOURCE } from "./node.ts";

/** The `process.argv[1]` of a worker without a file. */
export const NO_SCRIPT = "[worker eval]";

/** Part of a message, between the URL of a module that a worker thread could not import and the reason. */
export const IMPORT_ADVICE: string =
  ' could not be imported on a worker thread (in a bundle, give parallel and portable an id, "#name", and start the workers with serve and workersFrom of goroutine-kit/worker): ';

/**
 * Imports the module of the thread's role. It first lets the loop turn, so that a preload's failed
 * `listen` is blamed on it.
 */
export const ROLE_BOOT: string = `
const { workerData } = ${WORKER_THREADS_SOURCE};
globalThis[Symbol.for(${JSON.stringify(START_DATA)})] = workerData;
setImmediate(() => {
  workerData.preloadedFlag?.fill(1);
  import(workerData.entry).then(() => workerData.afterPreloads?.(), (cause) => {
    throw new Error(workerData.entry + ${JSON.stringify(IMPORT_ADVICE)} + cause, { cause });
  });
});`;

/** Returns the code that imports a program's own worker script, with the help of `loaders`. */
export function scriptBoot(script: string, loaders: readonly string[]): string {
  return `(async () => {
    for (const loader of ${JSON.stringify(loaders)}) (await import(loader)).register();
    await import(${JSON.stringify(script)});
  })();`;
}

/** Returns the URL of a worker script. Unbundled TypeScript refers to its files by their compiled names. */
export function sourceOf(url: URL): string {
  const source = new URL(url.href.replace(/\.([cm]?)js$/, ".$1ts"));
  const files = builtIn.fs();
  const isSource = attempt(() => files?.existsSync(url) === false && files.existsSync(source));
  return (isSource ? source : url).href;
}

function hasFlag(pattern: RegExp): boolean {
  return isNode && pattern.test(` ${node?.execArgv.join(" ")} ${environment("NODE_OPTIONS")}`);
}

/**
 * Returns the arguments of a Worker that runs `code`. Node runs the preloads of `--import` only
 * before an ES module. A data: URL always is one, but OpenTelemetry's loader hook fails on it, so
 * it serves only where a flag rules out evaluating a module.
 */
export function workerArguments(code: string, options: object): [string | URL, object] {
  if (!hasFlag(/ --input-type[= ]commonjs| --no-experimental-detect-module/))
    return [isNode ? `${code}export {};` : code, { ...options, eval: true }];
  const source = `process.argv.splice(1, 0, ${JSON.stringify(NO_SCRIPT)});${code}`;
  return [new URL(`data:text/javascript,${encodeURIComponent(source)}`), options];
}

/** Returns the flag that a new thread sets once its preloads have run; undefined if it will have none. */
export function newPreloadedFlag(): Int32Array | undefined {
  return hasFlag(/ (--import|--require|-r)[= ]/)
    ? new Int32Array(new SharedArrayBuffer(4))
    : undefined;
}

/** Returns the error of a thread that has ended before it set that flag. `cause` is undefined if it has exited. */
export function preloadError(cause: unknown, status: number): unknown {
  if (/^ERR_WORKER_(OUT_OF_MEMORY|INIT_FAILED)/.test(Object(cause).code)) return cause;
  const advice =
    "Preloads run on every worker too, so put what only the main thread may do behind if (isMainThread), and name them by an absolute path if the program changes its directory";
  const reason = cause instanceof Error ? String(cause) : `status ${status}`;
  return new Error(
    `a preload of --import or --require ended a worker thread (${reason}). ${advice}`,
    cause === undefined ? undefined : { cause },
  );
}
