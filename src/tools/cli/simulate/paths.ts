/** The paths that a user types, and that the command prints for the user to type. */

import { join, resolve } from "node:path";
import process from "node:process";
import { ROOT } from "../../root.ts";

export const GUIDE: string = join(ROOT, "docs", "raft-exercises.md");
export const REFERENCE: string = join(ROOT, "docs", "raft-checker.md");

/** `npm run` changes to the root of the package, but a relative path is meant from where the user typed it. */
export function fromUserFolder(path: string): string {
  const { INIT_CWD = "", npm_package_json: manifest, npm_lifecycle_event: script } = process.env;
  const isOwnScript = script === "simulate" && manifest === join(ROOT, "package.json");
  return resolve(isOwnScript ? INIT_CWD : "", path);
}

export function quoted(file: string): string {
  if (process.platform === "win32") return /^[\w.:/\\-]+$/.test(file) ? file : `"${file}"`;
  return /^[\w./-]+$/.test(file) ? file : `'${file.replaceAll("'", "'\\''")}'`;
}
