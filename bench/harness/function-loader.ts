/**
 * Loads a file of functions as plain Node would: each module runs by itself, at its own URL. The hooks only supply the
 * compiled text of the reader's modules (function-modules.ts), the library, and the packages of the clone.
 *
 * A process installs them with `--require`, so that its workers get them too.
 */

import { existsSync, readFileSync } from "node:fs";
import { createRequire, findPackageJSON, isBuiltin, registerHooks, SourceMap } from "node:module";
import { dirname, relative } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { inspect } from "node:util";
import type { Setting, Value } from "../../src/tools/benchmark/row.ts";

/** The exports of the file. docs/benchmark-reference.md describes them. */
export interface Functions {
  readonly title?: string;
  readonly programs: Readonly<Record<string, (size: number, setting?: Setting) => unknown>>;
  readonly expected?: (size: number, setting?: Setting) => unknown;
  readonly parameters?: Readonly<Record<string, Value | readonly Value[]>>;
}

export interface Module {
  readonly format: string;
  source: string;
  readonly map?: string;
  /** The URL or the library's entry point for each specifier. That of a `require`, or with a type, follows "other ". */
  readonly imports: Readonly<Record<string, string>>;
}

/** The URL of the file, and the reader's modules by their URLs. */
export type Modules = { readonly entry: string; readonly own: Readonly<Record<string, Module>> };

const HERE = import.meta.url;
const LIBRARY = new URL("library/", HERE).href;
const NO_MAIN = "`main` would end the measured process; call it only `if (import.meta.main)`";

let modules: Modules;
let folder: string;
/** For each package that the reader's code has imported, the URL from which it was found. */
const packages = new Map<string, string>();

/** `library` has the specifier to import for each entry point. */
export function install(compiled: Modules, library: Record<string, string>, caller: string): void {
  [modules, folder] = [compiled, caller];
  registerHooks({
    resolve(specifier, context, next) {
      const { parentURL = "" } = context;
      if (parentURL.startsWith(LIBRARY) || isBuiltin(specifier)) return next(specifier, context);
      // If the library found tsx, its workers would compile the modules again.
      if (specifier === "tsx/package.json") throw new Error("a measured process has no tsx");
      const isPlain = context.conditions.includes("import") && !context.importAttributes["type"];
      const known = modules.own[parentURL]?.imports[isPlain ? specifier : `other ${specifier}`];
      if (Object.hasOwn(library, known ?? specifier))
        return { url: `${LIBRARY}${known ?? specifier}.mjs`, shortCircuit: true };
      const name = /^(@[^/]+\/)?\w[^/:]*(?=\/|$)/.exec(specifier)?.[0];
      const isPackage =
        name !== undefined && parentURL !== HERE && !parentURL.includes("/node_modules/");
      if (isPackage) packages.set(name, parentURL);
      try {
        return known ? { url: known, shortCircuit: true } : next(specifier, context);
      } catch (error) {
        // The script of a worker may be named as it would be after compiling.
        const source = specifier.replace(/js$/, "ts");
        if (parentURL === "" && existsSync(source)) return next(source, context);
        if (!isPackage || !versionOf(name, HERE)) throw error;
        if (context.conditions.includes("import"))
          return next(specifier, { ...context, parentURL: HERE });
        return {
          url: pathToFileURL(createRequire(HERE).resolve(specifier)).href,
          shortCircuit: true,
        };
      }
    },
    load(url, context, next) {
      const own = modules.own[url];
      if (own) return { format: own.format, source: own.source, shortCircuit: true };
      if (!url.startsWith(LIBRARY)) return next(url, context);
      const source = `export * from ${JSON.stringify(library[url.slice(LIBRARY.length, -4)])};
        import { isMainThread } from "node:worker_threads";
        export function main() { if (isMainThread) throw new Error(${JSON.stringify(NO_MAIN)}); }`;
      return { format: "module", source, shortCircuit: true };
    },
  });
}

/** Runs the file in the folder where the command was typed. */
export function importFunctions(): Promise<Functions> {
  process.chdir(folder);
  return import(modules.entry);
}

/** Returns the versions of the packages that have been imported so far. */
export function importedVersions(): Record<string, string> {
  const all = [...packages].map(([name, from]) => [
    name,
    versionOf(name, from) ?? versionOf(name, HERE),
  ]);
  return Object.fromEntries(all.filter(([, version]) => version));
}

function versionOf(name: string, from: string): string | undefined {
  try {
    return JSON.parse(readFileSync(findPackageJSON(name, from) ?? "", "utf8")).version ?? "unknown";
  } catch {
    return undefined;
  }
}

/** Returns an answer as text, which any process can compare. */
export function answerText(answer: unknown): string {
  return typeof answer === "string" ? JSON.stringify(answer) : String(answer);
}

/** For example "TypeError: x is not iterable, at lib/load.ts:12". The place is the innermost in the reader's code. */
export function errorInWords(error: unknown): string {
  if (!(error instanceof Error))
    return `threw ${inspect(error, { breakLength: Number.POSITIVE_INFINITY })}`;
  // The error of a goroutine is the cause of its panic.
  const stacks = `${Object(error.cause).stack}\n${error.stack}`;
  for (const frame of stacks.matchAll(/^ +at (.*):(\d+):(\d+)\)?$/gm))
    for (const [url, { map }] of Object.entries(modules.own)) {
      const [[, place = "", line, column], path] = [frame, fileURLToPath(url)];
      if (!map || !(place.endsWith(url) || place.endsWith(path))) continue;
      const origin = new SourceMap(JSON.parse(map)).findOrigin(Number(line), Number(column));
      const file = relative(dirname(fileURLToPath(modules.entry)), path);
      return `${error}, at ${file}:${"lineNumber" in origin ? origin.lineNumber : line}`;
    }
  return `${error}`;
}
