/** Temporary folders with given files. */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { onTestFinished } from "vitest";

/** The texts of files by relative path. */
type Files = Readonly<Record<string, string>>;

/** Creates a folder, which the caller has to remove. */
export function createFolder(files: Files, parent = tmpdir()): string {
  const folder = mkdtempSync(join(parent, "goroutine-kit-test-"));
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
  return folder;
}

/** Creates a folder that exists until the end of the current test. */
export function folderWith(files: Files, parent?: string): string {
  const folder = createFolder(files, parent);
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}
