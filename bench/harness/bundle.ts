/** Bundles a reader's Raft with its own modules, so that the measured process needs no loader. */

import { writeFileSync } from "node:fs";
import { basename, dirname, extname } from "node:path";
import { pathToFileURL } from "node:url";
import {
  type BuildFailure,
  type BuildOptions,
  type BuildResult,
  build,
  type Message,
  type Plugin,
} from "esbuild";
import { parseSync } from "oxc-parser";
import { slug } from "../../src/tools/benchmark/report/words.ts";
import { extensionOf } from "../../src/tools/checker/extension.ts";

const SHOWN_ERRORS = 5;
export const LIBRARY: RegExp = /^goroutine-kit(\/|$)/;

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
  const define = Object.fromEntries(
    Object.entries(meta).map(([name, value]) => [`import.meta.${name}`, JSON.stringify(value)]),
  );
  // Bundled CommonJS packages require Node's own modules.
  const js = `const require = globalThis.process.getBuiltinModule("node:module").createRequire(${JSON.stringify(file)});`;
  await bundle(file, { outfile, define, banner: { js }, plugins: [withoutMain] });
}

/** Returns the names that a file exports, without running it. Rejects with the compiler's errors. */
export async function exportsOf(file: string): Promise<readonly string[]> {
  // The metafile would also list a type that the file passes on.
  const { outputFiles } = await bundle(file, { write: false, packages: "external" });
  const { staticExports } = parseSync("bundle.mjs", outputFiles?.[0]?.text ?? "").module;
  return staticExports.flatMap(({ entries }) =>
    entries.flatMap((each) => each.exportName.name ?? []),
  );
}

export function bundle(
  file: string,
  options: BuildOptions,
): Promise<BuildResult<{ metafile: true }>> {
  return build({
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
    logLevel: "silent",
  }).catch((error: Partial<BuildFailure>) => {
    if (error.errors === undefined) throw error;
    const lines = error.errors.slice(0, SHOWN_ERRORS).flatMap(describe);
    throw new Error(["does not compile:", ...lines].join("\n  "), { cause: error });
  });
}

function describe({ text, location }: Message): string[] {
  if (location === null) return [text];
  const place = `${basename(location.file)}:${location.line}`;
  return [`${place}:${location.column + 1}: ${text}`, `  ${place}  ${location.lineText.trim()}`];
}
