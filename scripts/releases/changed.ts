// Finds the tests of a release that differ from today's. `--changed` skips the others, since the ordinary test run
// already covers them.

import { existsSync, readFileSync } from "node:fs";
import { join, posix } from "node:path";

/** A relative path in quotes: an import, or a program that the test starts. */
const RELATIVE_PATH = /"(\.\.?\/[^"]+\.\w+)"/g;

/** Reports whether `file`, or a file in `test` that it names directly or indirectly, differs between the two folders. */
export function hasChanged(file: string, release: string, current: string): boolean {
  // Iterating over a Set also visits the paths added during the loop, each of them once.
  const paths = new Set([file]);
  for (const path of paths) {
    const [before, now] = [release, current].map((root) => textOf(join(root, path)));
    if (before !== now) return true;
    for (const [, relative = ""] of before?.matchAll(RELATIVE_PATH) ?? []) {
      const named = posix.join(posix.dirname(path), relative);
      if (named.startsWith("test/")) paths.add(named);
    }
  }
  return false;
}

function textOf(path: string): string | undefined {
  return existsSync(path) ? readFileSync(path, "utf8") : undefined;
}
