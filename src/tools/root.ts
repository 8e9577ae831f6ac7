/** The root of the repository or of the installed package, and the reading of its text files. */

import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";

/** Two folders above this file, in `src` as in `dist`. */
export const ROOT: string = fileURLToPath(new URL("../..", import.meta.url));

/** Reads a text file with LF line ends, even from a CRLF checkout. */
export function readText(path: string): string {
  return readFileSync(path, "utf8").replaceAll("\r\n", "\n");
}
