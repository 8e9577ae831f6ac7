/**
 * Bundles the scripts of the pages. Each page has one classic script, because browsers refuse to load modules from
 * files. For the same reason, the code of a worker is inlined in the script as text.
 */

import { build } from "esbuild";

/** `entry` is a module, relative to `root`. `constants` are defined in it as JSON values. */
export async function bundle(root: string, entry: string, constants: object = {}): Promise<string> {
  const { outputFiles } = await build({
    absWorkingDir: root,
    entryPoints: [entry],
    bundle: true,
    write: false,
    format: "iife",
    target: "es2022",
    minify: true,
    // Goroutines are named after their functions.
    keepNames: true,
    // Keeps the text of an inlined script intact, whatever the encoding of the page.
    charset: "ascii",
    legalComments: "none",
    logLevel: "error",
    define: {
      // Classic scripts have no `import.meta`; the library uses it to recognise its own stack frames.
      "import.meta.url": '"file:///goroutine-kit/bundle.js"',
      ...Object.fromEntries(
        Object.entries(constants).map(([name, value]) => [name, JSON.stringify(value)]),
      ),
    },
  });
  return outputFiles[0]?.text ?? "";
}
