/** Styles, fonts and scripts of the site, as files in `assets` or inlined in a single page. */

import { readdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { PALETTE_CSS } from "../charts/palette.ts";
import { nodeCode } from "../live/node-code.ts";
import { bundle } from "./bundle.ts";

const FONTS = {
  "sans.woff2": "@fontsource-variable/source-sans-3/files/source-sans-3-latin-wght-normal.woff2",
  "serif.woff2": "@fontsource-variable/source-serif-4/files/source-serif-4-latin-wght-normal.woff2",
  "code.woff2":
    "@fontsource-variable/source-code-pro/files/source-code-pro-latin-wght-normal.woff2",
} as const;

/** The font files by their names in `assets`. */
export async function fonts(): Promise<ReadonlyMap<string, Buffer>> {
  const read = Object.entries(FONTS).map(async ([name, path]) => {
    const content = await readFile(fileURLToPath(import.meta.resolve(path)));
    return [name, content] as const;
  });
  return new Map(await Promise.all(read));
}

/** The style sheet of all pages; it loads the fonts from the same folder. */
export async function styleSheet(root: string): Promise<string> {
  const home = join(root, "site", "style");
  const files = (await readdir(home)).filter((name) => name.endsWith(".css")).sort();
  const sheets = await Promise.all(files.map((name) => readFile(join(home, name), "utf8")));
  return [PALETTE_CSS, ...sheets].join("\n");
}

/** The style sheet with the fonts inlined. They need no download, so the text waits for them. */
export async function wholeStyle(root: string): Promise<string> {
  const contents = await fonts();
  const style = (await styleSheet(root)).replaceAll(
    "font-display: optional",
    "font-display: block",
  );
  return style.replace(/url\((\w+\.woff2)\)/g, (_, name: string) => {
    const data = contents.get(name)?.toString("base64") ?? "";
    return `url(data:font/woff2;base64,${data})`;
  });
}

/** The script of the live clusters, with their worker inlined. */
export async function clustersScript(
  root: string,
  source: (path: string) => string,
): Promise<string> {
  return bundle(root, {
    entry: "site/live/clusters.ts",
    constants: {
      CLUSTER_WORKER: await bundle(root, { entry: "site/live/worker.ts" }),
      NODE_CODE: nodeCode(source),
    },
  });
}
