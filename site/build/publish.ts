/** Copies a built site into its output folder, which may also hold the user's files. */

import { globSync, readdirSync, readFileSync, statSync } from "node:fs";
import { join, sep } from "node:path";
import { OutputFolder } from "./output-folder.ts";

/** @throws {UsageError} before writing anything, if a file of the user's is in the way. */
export function publishSite(built: string, folder: string, warn: (message: string) => void): void {
  const files = new Map(
    readdirSync(built, { recursive: true, encoding: "utf8" })
      .filter((path) => statSync(join(built, path)).isFile())
      .map((path) => [path.replaceAll(sep, "/"), readFileSync(join(built, path))]),
  );
  const output = new OutputFolder(folder);
  output.check([...files.keys()]);
  // The tarball of an earlier version has another name.
  output.write(files, globSync("*.tgz", { cwd: folder }), warn);
}
