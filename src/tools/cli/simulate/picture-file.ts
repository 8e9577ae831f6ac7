/**
 * The destination of `--out`.
 *
 * Invariant: an existing file is replaced only if the user named that very file, and only if it is an .svg file.
 */

import { existsSync, mkdirSync, statSync, writeFileSync } from "node:fs";
import { dirname, extname, join } from "node:path";
import { invalidValue } from "../command-line.ts";

/** Saves a picture and returns its path. `name` is used if the destination is a folder. */
export type SavePicture = (name: string, svg: string) => string;

/** @throws {UsageError} if `path` is neither an .svg file nor a folder. Neither has to exist. */
export function pictureSaver(path: string): SavePicture {
  const isFolder = existsSync(path) ? statSync(path).isDirectory() : extname(path) === "";
  if (isFolder) return (name, svg) => saveNew(path, name, svg);
  if (extname(path).toLowerCase() !== ".svg")
    throw invalidValue("--out", "an .svg file or a folder", path);
  return (_name, svg) => {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, svg);
    return path;
  };
}

function saveNew(folder: string, name: string, svg: string): string {
  mkdirSync(folder, { recursive: true });
  for (let copy = 1; ; copy++) {
    const path = join(folder, copy === 1 ? `${name}.svg` : `${name}-${copy}.svg`);
    try {
      writeFileSync(path, svg, { flag: "wx" });
      return path;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "EEXIST") throw error;
    }
  }
}
