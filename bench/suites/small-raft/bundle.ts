/** Bundles a small Raft in TypeScript with its imports, so that the measured process needs no loader. */

import { writeFileSync } from "node:fs";
import { basename, dirname, extname } from "node:path";
import { pathToFileURL } from "node:url";
import { type BuildFailure, build, type Message, type Plugin } from "esbuild";
import { slug } from "../../../src/tools/benchmark/report/words.ts";
import { extensionOf } from "../../../src/tools/checker/extension.ts";

const SHOWN_ERRORS = 5;

/** `outfile` must lie within a build, whose manifest resolves "goroutine-kit". Rejects with the compiler's errors. */
export async function bundleRaft(file: string, outfile: string): Promise<void> {
  // A program calls `main`, which would run its demonstration and end the process.
  const withoutMain: Plugin = {
    name: "without main",
    setup: (bundler) =>
      bundler.onResolve({ filter: /^goroutine-kit(\/|$)/ }, ({ path }) => {
        const shim = `${outfile}.${slug(path)}.mjs`;
        writeFileSync(shim, `export * from ${JSON.stringify(path)};\nexport function main() {}\n`);
        return { path: pathToFileURL(shim).href, external: true };
      }),
  };
  const meta = { url: pathToFileURL(file).href, filename: file, dirname: dirname(file) };
  await build({
    entryPoints: [file],
    outfile,
    bundle: true,
    loader: { [extname(file)]: extensionOf(file).endsWith("ts") ? "ts" : "js" },
    platform: "node",
    format: "esm",
    target: "es2022",
    // Every program is compiled alike, whichever tsconfig.json lies beside it.
    tsconfigRaw: {},
    define: Object.fromEntries(
      Object.entries(meta).map(([name, value]) => [`import.meta.${name}`, JSON.stringify(value)]),
    ),
    // Bundled CommonJS packages require Node's own modules.
    banner: {
      js: `const require = globalThis.process.getBuiltinModule("node:module").createRequire(${JSON.stringify(file)});`,
    },
    plugins: [withoutMain],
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
