/** Builds the package of a commit or of the work tree by its own build script, and puts the measured programs beside it. */

import { basename, join } from "node:path";
import { type BuildOptions, build, type Plugin } from "esbuild";
import type { Tree } from "../../../src/tools/benchmark/row.ts";
import { buildPackage } from "../../harness/tree.ts";

/** The programs in a tree. Each takes the name of a row. */
export const PROGRAMS = {
  import: "rows.mjs",
  require: "rows.cjs",
  threading: "threading-rows.mjs",
  parallel: "parallel-rows.mjs",
} as const;

/**
 * A worker thread imports the module that defines its functions. These modules must therefore stay files of their own
 * instead of joining the bundle.
 */
const BODIES = ["parallel/bodies/ours.ts", "parallel/bodies/polling.ts", "everyday/bodies/ours.ts"];
const fileOf = (body: string): string => body.replaceAll("/", "-").replace(/ts$/, "mjs");
const bodiesApart: Plugin = {
  name: "bodies apart",
  setup: (bundler) => {
    bundler.onResolve({ filter: /\/bodies\/(ours|polling)\.ts$/ }, ({ resolveDir, path }) => ({
      path: `./${fileOf(`${basename(join(resolveDir, path, "../.."))}/bodies/${basename(path)}`)}`,
      external: true,
    }));
  },
};

export async function buildTree(tree: Tree, signal: AbortSignal): Promise<void> {
  await buildPackage(tree, signal);
  const bundle = (file: string, options: BuildOptions): Promise<unknown> =>
    build({
      outfile: join(tree.folder, file),
      format: "esm",
      bundle: true,
      platform: "node",
      target: "es2022",
      external: ["goroutine-kit", "p-map"],
      ...options,
    });
  const from = (file: string): BuildOptions => ({ entryPoints: [join(import.meta.dirname, file)] });
  const parallel = serving("PARALLEL_ROWS", "parallel-rows.ts");
  await Promise.all([
    bundle(PROGRAMS.import, serving("ROWS", "rows.ts")),
    bundle(PROGRAMS.require, { ...serving("ROWS", "rows.ts"), format: "cjs" }),
    bundle(PROGRAMS.threading, serving("THREADING_ROWS", "threading-rows.ts")),
    bundle(PROGRAMS.parallel, { ...parallel, plugins: [bodiesApart] }),
    bundle("store-audience.mjs", from("store-audience.ts")),
    bundle("import.mjs", from("import.ts")),
    ...BODIES.map((body) => bundle(fileOf(body), from(`../${body}`))),
  ]);
}

/** The source of a program that serves the export `rows` of `file`. */
function serving(rows: string, file: string): BuildOptions {
  const contents = `import { ${rows} } from "./${file}"; import { serve } from "./serve.ts"; serve(${rows});`;
  return { stdin: { contents, resolveDir: import.meta.dirname } };
}
