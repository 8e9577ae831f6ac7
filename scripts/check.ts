// `npm run check`, to run while editing: format, lint, types, the tests of the sources themselves, and the
// tests of all folders changed since the last commit, without the long runs over many seeds. After a change
// in src, it also checks the files that are generated from the API. `npm run check -- src/csp` selects folders.
// `npm test` and `npm run test:long` run the rest.

import { execFileSync } from "node:child_process";
import { existsSync } from "node:fs";
import { posix } from "node:path";
import { readArguments, UsageError } from "../src/tools/cli/command-line.ts";
import { type Command, runCommand } from "./command.ts";

/** Returns the changed and new files according to git. */
function changedFiles(): string[] {
  const status = execFileSync("git", ["status", "--porcelain", "-uall"], { encoding: "utf8" });
  return status
    .split("\n")
    .filter((line) => line !== "")
    .map((line) => line.slice(3).replace(/.* -> /, ""));
}

/** Returns the test folder for a file or folder, for example test/extras/kv for src/extras/kv/store/store.ts. */
function testsOf(path: string): string[] {
  const [top = "", ...rest] = path.split("/");
  const parts = top === "src" || top === "test" ? rest : [top, ...rest];
  for (let length = Math.min(parts.length, 2); length > 0; length--) {
    const folder = ["test", ...parts.slice(0, length)].join("/");
    if (!folder.endsWith(".ts") && existsSync(folder)) return [folder];
  }
  return [];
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
const tests = [...new Set(["test/repository", ...places.flatMap(testsOf)])];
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
  inOrder([tests.join(" "), ["vitest", "run", "--project", "!seeds", ...tests]]),
]);
