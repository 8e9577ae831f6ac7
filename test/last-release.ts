// The last release, beside which the working tree must run. Its sources come from git.

import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { buildSync } from "esbuild";
import { compiledRoot } from "./compiled.ts";

/** The commit of 0.21.0. */
const LAST_RELEASE = "df032ea7";

/** Calls `use` with a temporary folder that has the release's `src`. */
export async function withLastRelease<T>(use: (folder: string) => Promise<T>): Promise<T> {
  const folder = mkdtempSync(join(compiledRoot, "release-"));
  try {
    const input = execFileSync("git", ["archive", LAST_RELEASE, "src"], { maxBuffer: 1 << 30 });
    execFileSync("tar", ["-xf", "-"], { cwd: folder, input });
    return await use(folder);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** Returns the exports of these folders of the release's `src`. */
export function importLastRelease<Exports>(folders: readonly string[]): Promise<Exports> {
  return withLastRelease((resolveDir) => {
    const contents = folders.map((name) => `export * from "./src/${name}/index.ts";`).join("");
    const outfile = join(resolveDir, "release.mjs");
    buildSync({
      stdin: { contents, resolveDir },
      bundle: true,
      packages: "external",
      format: "esm",
      target: "es2022",
      outfile,
    });
    return import(pathToFileURL(outfile).href);
  });
}
