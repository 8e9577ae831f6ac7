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
    if (normalized(before) !== normalized(now)) return true;
    for (const [, relative = ""] of before?.matchAll(RELATIVE_PATH) ?? []) {
      const named = posix.join(posix.dirname(path), relative);
      if (named.startsWith("test/")) paths.add(named);
    }
  }
  return false;
}

function textOf(path: string): string | undefined {
  // Like a tag, the kind in a file's name only decides how it runs.
  const found = ["", ".isolated", ".mocks", ".long"]
    .map((kind) => path.replace(/\.test\.ts$/, `${kind}$&`))
    .find((each) => existsSync(each));
  return found === undefined ? undefined : readFileSync(found, "utf8");
}

/** The text without tags, which only decide when a test runs, and without the line breaks that a tag causes. */
function normalized(text: string | undefined): string | undefined {
  return text
    ?.replace(/\/\/ @module-tag .*|\{\s*tags: [^{}]*\},/g, "")
    .replace(/,\s*(?=[)\]}])/g, "")
    .replace(/\s+/g, " ")
    .replace(/ ?([()[\]{}]) ?/g, "$1");
}
