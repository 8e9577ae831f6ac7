/** Copies a built site into its output folder, which may also hold the user's files. */

import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { join, sep } from "node:path";
import { readText } from "../../src/tools/root.ts";
import { OutputFolder } from "./output-folder.ts";

/** The link in the header of every page. */
const HOME_LINK = /<a class="home" href="[^"]*">goroutine-kit<\/a>/;

/** @throws {UsageError} before writing anything, if a file of the user's is in the way. */
export function publishSite(built: string, folder: string, warn: (message: string) => void): void {
  const files = new Map(
    readdirSync(built, { recursive: true, encoding: "utf8" })
      .filter((path) => statSync(join(built, path)).isFile())
      .map((path) => [path.replaceAll(sep, "/"), readFileSync(join(built, path))]),
  );
  const output = new OutputFolder(folder, (path, text) => {
    if (path.endsWith(".html")) return HOME_LINK.test(text);
    // Fonts, scripts and pictures carry no mark, so the index page that uses them decides.
    const index = join(folder, path.startsWith("api/") ? "api" : "", "index.html");
    return existsSync(index) && HOME_LINK.test(readText(index));
  });
  output.check([...files.keys()]);
  output.write(files, [], warn);
}
