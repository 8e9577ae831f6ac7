/** The import of a program's modules, TypeScript included, on worker threads. */

import { attempt } from "../../runtime/platform/host.ts";
import { stringOf } from "./bytes.ts";
import { withoutEchoes } from "./import-echoes.ts";
import { builtIn, node } from "./node.ts";
import { startData } from "./start-data.ts";

/** Returns the URL of a module, given as `import.meta.url` or `__filename`; undefined if it is neither. */
export function urlOf(module: string): string | undefined {
  if (typeof module !== "string")
    return (module as unknown) instanceof URL ? String(module) : undefined;
  if (/^(\/|[A-Za-z]:[\\/])/.test(module)) {
    return builtIn.url()?.pathToFileURL(module).href;
  }
  return URL.canParse(module) ? module : undefined;
}

/** Returns the content of the module's file, with a character for each byte. It is empty if that is unknown. */
export function contentOf(module: string): string {
  // Deno would ask the user for permission.
  if (!module.startsWith("file:") || "Deno" in globalThis) return "";
  const fs = builtIn.fs();
  return (fs && attempt(() => readFile(fs, module))) ?? "";
}

// Tests often mock `readFileSync` before they import a module, and this must not use up such a mock.
function readFile(fs: NonNullable<ReturnType<typeof builtIn.fs>>, url: string): string {
  const file = fs.openSync(new URL(url), "r");
  try {
    const bytes = new Uint8Array(fs.fstatSync(file).size);
    return stringOf(bytes, 0, fs.readSync(file, bytes));
  } finally {
    fs.closeSync(file);
  }
}

/** The `process.argv[1]` of a worker while it imports modules; Node's own for a worker without a file. */
const NO_SCRIPT = "[worker eval]";

const TYPESCRIPT = /\.[cm]?tsx?$/;

/**
 * Returns the URL of the module that lets a new thread import `module`, if that is TypeScript and tsx is
 * installed. Otherwise the platform has to load TypeScript itself, as Node does from 22.18.
 */
export function loaderOf(module: string): string | undefined {
  if (!URL.canParse(module) || !TYPESCRIPT.test(new URL(module).pathname)) return undefined;
  const modules = builtIn.module();
  const urls = builtIn.url();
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
async function makeLoadable(module: string): Promise<void> {
  if (startData()?.loader !== undefined) return;
  const loader = loaderOf(module);
  if (loader === undefined) return;
  loading ??= import(
    /* @vite-ignore */ /* webpackIgnore: true */ /* turbopackIgnore: true */ loader
  ).then((tsx) => tsx.register());
  await loading;
}

/** The start of the message for a failed import of `module`, if that is TypeScript and Node has no tsx for it. */
export function missingLoaderAdvice(module: string): string | undefined {
  if (node === undefined || "Deno" in globalThis || "Bun" in globalThis) return undefined;
  if (!TYPESCRIPT.test(new URL(module).pathname) || loaderOf(module) !== undefined)
    return undefined;
  return `a worker thread could not load ${module}; for TypeScript, install tsx (npm install --save-dev tsx) or compile it first: `;
}

/** Node's errors for TypeScript that it cannot strip, or whose imports only a compiler resolves. */
const NEEDS_COMPILER = /^ERR_(UNKNOWN_FILE_EXTENSION|MODULE_NOT_FOUND|UNSUPPORTED_)/;

let imports = 0;

/**
 * Runs `load`, which imports modules of the program on a worker. Meanwhile `process.argv[1]` is not the program's script,
 * or a module that compares the two to find out whether it was started would run the whole program again.
 */
export async function asImport(load: () => unknown): Promise<void> {
  const script = startData()?.argv?.[1];
  const argv = script === undefined ? [] : (node?.argv ?? []);
  if (imports++ === 0) argv[1] = NO_SCRIPT;
  try {
    await load();
  } finally {
    if (--imports === 0) argv[1] = script as string;
  }
}

/** Imports a module of the program on this thread, which is not the main thread. */
export async function importModule(module: string): Promise<void> {
  await makeLoadable(module);
  try {
    await withoutEchoes(() =>
      asImport(
        () =>
          import(/* @vite-ignore */ /* webpackIgnore: true */ /* turbopackIgnore: true */ module),
      ),
    );
  } catch (cause) {
    const { code } = Object(cause);
    const advice =
      cause instanceof SyntaxError || NEEDS_COMPILER.test(code)
        ? missingLoaderAdvice(module)
        : undefined;
    throw advice === undefined
      ? cause
      : Object.assign(new Error(advice + String(cause), { cause }), { code });
  }
}
