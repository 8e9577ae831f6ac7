/** Bundles a reader's TypeScript file with its own modules, so that the measured process needs no loader. */

import { writeFileSync } from "node:fs";
import { basename, dirname, extname, join } from "node:path";
import { pathToFileURL } from "node:url";
import { type BuildFailure, type BuildOptions, build, type Message, type Plugin } from "esbuild";
import { slug } from "../../src/tools/benchmark/report/words.ts";
import { extensionOf } from "../../src/tools/checker/extension.ts";
import { ROOT } from "../../src/tools/root.ts";
import { entryPoints } from "./compile.ts";

const SHOWN_ERRORS = 5;
const LIBRARY = /^goroutine-kit(\/|$)/;

/** `outfile` must lie within a build, whose manifest resolves "goroutine-kit". Rejects with the compiler's errors. */
export async function bundleRaft(file: string, outfile: string): Promise<void> {
  // A program calls `main`, which would run its demonstration and end the process.
  const withoutMain: Plugin = {
    name: "without main",
    setup: (bundler) =>
      bundler.onResolve({ filter: LIBRARY }, ({ path }) => {
        const shim = `${outfile}.${slug(path)}.mjs`;
        writeFileSync(shim, `export * from ${JSON.stringify(path)};\nexport function main() {}\n`);
        return { path: pathToFileURL(shim).href, external: true };
      }),
  };
  const meta = { url: pathToFileURL(file).href, filename: file, dirname: dirname(file) };
  await bundle(file, meta, { outfile, plugins: [withoutMain] });
}

/**
 * Like `bundleRaft`, for a file of functions. Its `import.meta.url` is that of the bundle, which the workers of a parallel
 * function import. `source` is the version of `file` to bundle, and `root` is the checkout that has it.
 */
export async function bundleFunctions(
  file: string,
  outfile: string,
  { source, root }: { readonly source: string; readonly root: string } = {
    source: file,
    root: ROOT,
  },
): Promise<void> {
  const entries = new Map(entryPoints().map(({ path, name }) => [join(root, path), name]));
  // Other packages stay where they are installed, since some load files of their own. The library must come from the
  // measured build, even if it is imported by the path of its source.
  const withoutPackages: Plugin = {
    name: "without packages",
    setup: (bundler) =>
      bundler.onResolve({ filter: /./ }, async ({ path, kind, resolveDir, pluginData }) => {
        if (pluginData || kind === "entry-point") return undefined;
        if (LIBRARY.test(path)) return { path, external: true };
        const found = await bundler.resolve(path, { kind, resolveDir, pluginData: true });
        const entry = entries.get(found.path.replace(/\.js$/, ".ts"));
        if (entry !== undefined) return { path: entry, external: true };
        if (!/[\\/]node_modules[\\/]/.test(found.path)) return undefined;
        const place = kind === "require-call" ? found.path : pathToFileURL(found.path).href;
        return { path: place, external: true };
      }),
  };
  await bundle(
    source,
    { filename: file, dirname: dirname(file) },
    {
      outfile,
      plugins: [withoutPackages],
      target: "esnext",
      conditions: [],
      nodePaths: [join(ROOT, "node_modules")],
    },
  );
}

/** Returns the names that a file exports, without running it. Rejects with the compiler's errors. */
export function exportsOf(file: string): Promise<readonly string[]> {
  return bundle(file, {}, { write: false, packages: "external" });
}

/** Returns the names of the exports. `meta` replaces properties of `import.meta`. */
async function bundle(
  file: string,
  meta: Readonly<Record<string, string>>,
  options: BuildOptions,
): Promise<readonly string[]> {
  const { metafile } = await build({
    target: "es2022",
    ...options,
    entryPoints: [file],
    bundle: true,
    metafile: true,
    loader: { [extname(file)]: extensionOf(file).endsWith("ts") ? "ts" : "js" },
    platform: "node",
    format: "esm",
    // Every program is compiled alike, whichever tsconfig.json lies beside it.
    tsconfigRaw: {},
    define: Object.fromEntries(
      Object.entries(meta).map(([name, value]) => [`import.meta.${name}`, JSON.stringify(value)]),
    ),
    // Bundled CommonJS packages require Node's own modules.
    banner: {
      js: `const require = globalThis.process.getBuiltinModule("node:module").createRequire(${JSON.stringify(file)});`,
    },
    logLevel: "silent",
  }).catch((error: Partial<BuildFailure>) => {
    if (error.errors === undefined) throw error;
    const lines = error.errors.slice(0, SHOWN_ERRORS).flatMap(describe);
    throw new Error(["does not compile:", ...lines].join("\n  "), { cause: error });
  });
  return Object.values(metafile.outputs).flatMap(({ exports }) => exports);
}

function describe({ text, location }: Message): string[] {
  if (location === null) return [text];
  const place = `${basename(location.file)}:${location.line}`;
  return [`${place}:${location.column + 1}: ${text}`, `  ${place}  ${location.lineText.trim()}`];
}
