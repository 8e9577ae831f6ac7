/** The root of the repository or of the installed package, and the reading of text files. */

import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";

/** Two folders above this file, in `src` as in `dist`. */
export const ROOT: string = fileURLToPath(new URL("../..", import.meta.url));

/** Reads a text file with LF line ends, even from a CRLF checkout. */
export function readText(path: string): string {
  return readFileSync(path, "utf8").replaceAll("\r\n", "\n");
}

/** Reads a file in UTF-8, or in UTF-16 with a byte order mark, as Windows PowerShell writes it. Drops the mark. */
export function readUserText(path: string): string {
  const bytes = readFileSync(path);
  const encoding = { fffe: "utf-16le", feff: "utf-16be" }[bytes.toString("hex", 0, 2)];
  return new TextDecoder(encoding).decode(bytes);
}
