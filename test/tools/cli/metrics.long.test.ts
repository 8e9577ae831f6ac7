// The `metrics` command.

import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, describe, expect, it } from "vitest";
import { metrics } from "../../../src/tools/cli/metrics.ts";
import type { Comparison } from "../../../src/tools/metrics/comparison.ts";
import { runCaptured } from "../../run-captured.ts";
import { runNode } from "../../run-program.ts";
import { createFolder } from "../../temporary-folder.ts";

const root = createFolder({
  "examples/01-one/one.ts": "go(async () => {\n  if (a) b();\n});\n",
  "examples/01-one/one.threads.ts":
    "function run() {\n  if (a) b();\n}\nnew Thread({ target: run });\n",
  "examples/01-one/one.go":
    "package main\n\nfunc main() {\n\tgo func() {\n\t\tif a {\n\t\t\tb()\n\t\t}\n\t}()\n}\n",
  "examples/01-one/one.py": "def run():\n    if a:\n        b()\n",
  "broken/ok.ts": "a();\n",
  "broken/wrong.go": "package p\n\nfunc f( {\n",
});
afterAll(() => rmSync(root, { recursive: true }));

const run = (...args: string[]) => runCaptured((output) => metrics(args, output));

/** Runs the command as a separate process in the folder `cwd`. */
function runProgram(cwd: string) {
  const loader = new URL("../../../node_modules/tsx/dist/esm/index.mjs", import.meta.url);
  const program = fileURLToPath(new URL("../../../src/tools/cli/metrics.ts", import.meta.url));
  return runNode(["--import", loader.href, program], { cwd });
}

describe("metrics", () => {
  it("prints a table with a line for each program of an example", async () => {
    const { status, out, err } = await run(join(root, "examples"));
    expect({ status, err }).toEqual({ status: 0, err: "" });
    expect(out.split("\n").slice(0, 6)).toEqual([
      join(root, "examples/01-one"),
      "                          lines  source  tokens  functions  cyclomatic  max  cognitive  max  nesting",
      "  TypeScript, goroutines      3       3      16          1           2    2          1    1        1",
      "  TypeScript, threads         4       4      22          1           2    2          1    1        1",
      "  Go                          9       8      23          2           3    2          2    2        2",
      "  Python                      3       3      11          1           2    2          1    1        1",
    ]);
  });

  it("prints each function with --functions", async () => {
    const { status, out } = await run("--functions", join(root, "examples/01-one/one.go"));
    expect(status).toBe(0);
    expect(out.split("\n").slice(0, 4)).toEqual([
      join(root, "examples/01-one/one.go"),
      "                          lines  source  tokens  cyclomatic  cognitive  nesting",
      "  main (line 3)               7       7      21           1          2        2",
      "    <anonymous> (line 4)      5       5      12           2          2        1",
    ]);
  });

  it("prints all metrics as JSON with --json", async () => {
    const { status, out } = await run("--json", join(root, "examples"));
    expect(status).toBe(0);
    const { comparisons } = JSON.parse(out) as { comparisons: Comparison[] };
    expect(comparisons).toMatchObject([
      {
        kind: "example",
        rows: [
          { label: "TypeScript, goroutines", files: [{ language: "TypeScript" }] },
          { label: "TypeScript, threads", files: [{ functionList: [{ name: "run" }] }] },
          { label: "Go", totals: { lines: { physical: 9, source: 8, comment: 0, blank: 1 } } },
          { label: "Python", totals: { cyclomatic: 2, cognitive: 1 } },
        ],
      },
    ]);
  });

  it("reports the position of a syntax error, and prints no metrics", async () => {
    const { status, out, err } = await run(join(root, "broken"));
    expect({ status, out }).toEqual({ status: 1, out: "" });
    expect(err).toMatch(/^metrics: .*wrong\.go:3:\d+: invalid Go at /);
  });

  it.each([
    ["missing", "no such file or folder"],
    ["../package.json", "unsupported file type; use .ts, .go, .py"],
  ])("refuses the path %s", async (path, words) => {
    writeFileSync(join(root, "package.json"), "{}");
    const { status, out, err } = await run(join(root, "examples", path));
    expect({ status, out }).toEqual({ status: 1, out: "" });
    expect(err).toContain(words);
  });

  it.each([
    [["--nonsense"], "--nonsense"],
    [["--json", "--functions"], "--functions is not needed with --json"],
    [["--json=no"], "--json"],
  ])("refuses the arguments %s briefly", async (args, words) => {
    const { status, out, err } = await run(...args);
    expect({ status, out }).toEqual({ status: 2, out: "" });
    expect(err).toContain(words);
    expect(err).toMatch(err.includes("unknown") ? /^.*\n$/ : "usage: goroutine-kit metrics");
  });

  it("prints its usage with --help", async () => {
    expect(await run("--help")).toMatchObject({ status: 0, err: "" });
    expect((await run("--help")).out).toContain("usage: goroutine-kit metrics");
  });

  it("measures the folder examples by default", async () => {
    const { status, stdout } = await runProgram(root);
    expect(status).toBe(0);
    expect(stdout).toMatch(/^examples\/01-one\n/);
  });

  it("exits with status 1 if there is no folder examples", async () => {
    const { status, stdout, stderr } = await runProgram(join(root, "broken"));
    expect({ status, stdout }).toEqual({ status: 1, stdout: "" });
    expect(stderr).toBe("metrics: examples: no such file or folder\n");
  });
});
