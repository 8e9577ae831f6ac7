// Runs go vet, ruff and mypy on the Go and Python files that were added after 0.8.0. Older files are left as they are.

import { execFileSync, spawnSync } from "node:child_process";
import { basename, dirname, join } from "node:path";
import { expect, it, type TestContext } from "vitest";
import { buildGoDriver } from "../../bench/suites/small-raft/go.ts";
import { prepare } from "../../src/tools/checker/go/language.ts";
import { folderWith } from "../temporary-folder.ts";
import { root } from "./sources.ts";

const LAST_UNCHECKED_RELEASE = "06fec644";

/** Returns the files with that extension which are new. A file that has only moved is not. */
function newFiles(extension: string): string[] {
  const args = ["diff", "--name-only", "--diff-filter=A", "-M", LAST_UNCHECKED_RELEASE, "--"];
  const names = execFileSync("git", [...args, `*${extension}`], { cwd: root, encoding: "utf8" });
  return names.split("\n").filter((name) => name !== "");
}

function run({ skip }: TestContext, cwd: string, program: string, ...args: string[]) {
  const { error, status, stdout, stderr } = spawnSync(program, args, { cwd, encoding: "utf8" });
  skip(error !== undefined, `${program} is not installed`);
  return { status, output: stdout + stderr };
}

const ruff = process.env["RUFF"] ?? "ruff";
const mypy = process.env["MYPY"] ?? "mypy";

it("ruff finds nothing in the new Python", (context) => {
  const options = ["--no-cache", "--quiet", "--target-version=py39"];
  const outcome = run(context, root, ruff, "check", ...options, ...newFiles(".py"));
  expect(outcome).toEqual({ status: 0, output: "" });
});

it("mypy finds nothing in the new Python, apart from tests", (context) => {
  const options = ["--strict", "--follow-imports=silent", "--no-error-summary"];
  const cache = `--cache-dir=${folderWith({})}`;
  // One at a time, because several programs have the same name.
  for (const file of newFiles(".py").filter((path) => !path.startsWith("test/")))
    expect(run(context, root, mypy, ...options, cache, file)).toEqual({ status: 0, output: "" });
});

/** These folders hold parts of programs. Each function joins them to the example Raft, and returns the joined folder. */
const JOINED: Readonly<Record<string, (folder: string) => Promise<string>>> = {
  async "src/tools/checker/go"(folder) {
    const example = join(root, "examples/10-raft/raft.go");
    await (await prepare(example, folder, new AbortController().signal)).inRealTime();
    return join(folder, "real");
  },
  "bench/suites/small-raft": async (folder) => dirname(await buildGoDriver(folder)),
};

it("go vet finds nothing in the new Go", async (context) => {
  run(context, root, "go", "version");
  const files = newFiles(".go");
  const findings: string[] = [];
  for (const folder of new Set(files.map(dirname))) {
    const names = files.filter((file) => dirname(file) === folder).map((file) => basename(file));
    const joined = await JOINED[folder]?.(workspace());
    const { output } = joined
      ? run(context, joined, "go", "vet", "./...")
      : run(context, join(root, folder), "go", "vet", ...names);
    // A finding in an older file does not count, but a failure of vet itself does.
    const isOfOlderFile = (line: string) =>
      /^\S+\.go:\d+/.test(line) && !names.some((name) => line.includes(`${name}:`));
    findings.push(
      ...output.split("\n").filter((line) => /^[^#\s]/.test(line) && !isOfOlderFile(line)),
    );
  }
  expect(findings).toEqual([]);
});

/** Returns an empty module that can import the benchmark's packages. */
function workspace(): string {
  const bench = JSON.stringify(join(root, "bench"));
  return folderWith({
    "go.mod": `module vetted\n\ngo 1.19\n\nrequire goroutine-kit/bench v0.0.0\n\nreplace goroutine-kit/bench => ${bench}\n`,
  });
}
