// `npm run check`, to run before a commit: the format and lint of the changed files, types, and the tests of `npm test`.
// After a change in src, it also checks the files that are generated from the API. `npm run check -- src/csp` treats
// that folder as the change.

import { execFileSync } from "node:child_process";
import { existsSync } from "node:fs";
import { posix } from "node:path";
import { readArguments, UsageError } from "../src/tools/cli/command-line.ts";
import { PARTS } from "../test/selection.ts";
import { type Command, runCommand } from "./command.ts";

/** Returns the changed and new files according to git. */
function changedFiles(): string[] {
  const status = execFileSync("git", ["status", "--porcelain", "-uall"], { encoding: "utf8" });
  return status
    .split("\n")
    .filter((line) => line !== "")
    .map((line) => line.slice(3).replace(/.* -> /, ""));
}

/** Returns true if a change to the file or folder can make test/api or docs/api.md stale. */
function affectsApi(path: string): boolean {
  const normal = posix.normalize(path.replaceAll("\\", "/"));
  return /^(\.\/?$|src\b|(scripts|test|docs)\/api|package\.json)/.test(normal);
}

const asked = await readArguments(
  { name: "check", help: "usage: npm run check -- [FOLDER ...]\n", options: {}, positionals: true },
  (_, paths) => {
    const unknown = paths.filter((path) => !existsSync(path));
    if (unknown.length > 0) throw new UsageError(`no such file or folder: ${unknown.join(", ")}`);
    return paths;
  },
);
const changed = asked.length > 0 ? asked : changedFiles();
const places = changed.filter((path) => existsSync(path));
const code = places.filter((path) => !/\.\w+$/.test(path) || /\.[cm]?[jt]s$/.test(path));
const cache = "node_modules/.cache/check.tsbuildinfo";

type Step = readonly [name: string, command: Command];

const generated: readonly Step[] = [
  ["test/api", ["tsx", "scripts/api.ts", "--check"]],
  ["docs/api.md", ["tsx", "scripts/api-reference.ts", "--check"]],
];

/** Runs steps in order and prints a line for each, with the output of those that fail. */
async function inOrder(...steps: readonly Step[]) {
  for (const [name, command] of steps) {
    const begun = performance.now();
    const { passed, output } = await runCommand(command);
    const seconds = ((performance.now() - begun) / 1000).toFixed(1);
    console.log(`${passed ? "ok    " : "FAILED"} ${name}, ${seconds} s`);
    if (passed) continue;
    console.log(output.trimEnd().replace(/^/gm, "    "));
    process.exitCode = 1;
  }
}

await Promise.all([
  inOrder(
    ["format", ["biome", "ci", "--colors=off", "--no-errors-on-unmatched", ...places]],
    ["lint", ["oxlint", ...code]],
    ["types", ["tsc", "--incremental", "--tsBuildInfoFile", cache]],
    // Without a change, the steps above check everything, and so do these.
    ...(changed.length === 0 || changed.some(affectsApi) ? generated : []),
  ),
  inOrder(["tests", ["vitest", "run", ...PARTS.quick]]),
]);
