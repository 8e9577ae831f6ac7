/** The file extensions that select the language of a program, in the checker and in the benchmark. */

import { extname } from "node:path";

export const EXTENSIONS: readonly string[] = [".ts", ".mts", ".js", ".mjs", ".go", ".py"];

/** Returns the extension in lower case. */
export function extensionOf(path: string): string {
  return extname(path).toLowerCase();
}
