/** The style sheet and the fonts of a report. The site adds sheets of its own. */

import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { PALETTE_CSS } from "./charts/palette.ts";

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

/** Returns the path of one of the report's sheets. */
export function reportSheet(name: "base" | "charts" | "paper" | "run" | "tables"): string {
  return join(import.meta.dirname, "style", `${name}.css`);
}

export async function joinSheets(paths: readonly string[]): Promise<string> {
  return (await Promise.all(paths.map((path) => readFile(path, "utf8")))).join("\n");
}

/** Joins the colours, the base sheet and the sheets at `paths`. The result loads the fonts from its own folder. */
export async function styleSheet(paths: readonly string[]): Promise<string> {
  return `${PALETTE_CSS}\n${await joinSheets([reportSheet("base"), ...paths])}`;
}

/** The style sheet with the fonts inlined. They need no download, so the text waits for them. */
export async function wholeStyle(paths: readonly string[]): Promise<string> {
  const contents = await fonts();
  const style = (await styleSheet(paths)).replaceAll(
    "font-display: optional",
    "font-display: block",
  );
  return style.replace(/url\((\w+\.woff2)\)/g, (_, name: string) => {
    const data = contents.get(name)?.toString("base64") ?? "";
    return `url(data:font/woff2;base64,${data})`;
  });
}
