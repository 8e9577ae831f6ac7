// Each error of the metrics names the file, the problem and a remedy.

import { cp, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { describe, expect, it } from "vitest";
import { MetricsError, SourceSyntaxError } from "../../../src/tools/metrics/errors.ts";
import { openMeasurer } from "../../../src/tools/metrics/measure.ts";
import { runSync } from "../../run-program.ts";

const repository = new URL("../../../", import.meta.url);
const measurer = await openMeasurer();

function thrownBy(act: () => unknown): unknown {
  try {
    act();
  } catch (error) {
    return error;
  }
  return undefined;
}

describe("measuring", () => {
  it.each(["a.js", "a.rs", "a", "ts", "a.ts.txt"])(
    "refuses an unsupported file type: %s",
    (path) => {
      const error = thrownBy(() => measurer.measure(path, ""));
      expect(error).toBeInstanceOf(MetricsError);
      expect(error).toMatchObject({
        message: `${path}: unsupported file type; use .ts, .go, .py`,
      });
    },
  );

  it.each([
    ["a.ts", "const x = 1;\nfunction f() { x = ; }\n", 2],
    ["a.ts", "function f() {\n  if (a) {\n", 2],
    ["a.go", "package p\n\nfunc f( {}\n", 3],
    ["a.go", "package p\nfunc f() { x := }\n", 2],
    ["a.py", "x = 1\ndef f(:\n  pass\n", 2],
    ["a.py", "x = (1\n", 1],
  ])("reports the position of a syntax error: %s: %s", (path, source, line) => {
    const error = thrownBy(() => measurer.measure(path, source));
    expect(error).toBeInstanceOf(SourceSyntaxError);
    expect((error as Error).message).toMatch(
      new RegExp(`^${path}:${line}:[1-9]\\d*: invalid (TypeScript|Go|Python) at `),
    );
  });

  it("names a missing token", () => {
    const error = thrownBy(() => measurer.measure("a.ts", "const x = f(1;\n"));
    expect(error).toMatchObject({
      message: 'a.ts:1:14: invalid TypeScript at a place where ")" is missing',
    });
  });

  it("works again after a syntax error", () => {
    expect(thrownBy(() => measurer.measure("a.go", "func {"))).toBeInstanceOf(SourceSyntaxError);
    expect(measurer.measure("a.go", "package p")).toMatchObject({ tokens: 2 });
  });

  it("says what to install if tree-sitter is missing", async () => {
    // Outside the repository, the optional packages are missing, as for users of the package.
    const alone = await mkdtemp(join(tmpdir(), "goroutine-kit-alone-"));
    try {
      await cp(fileURLToPath(new URL("src/tools/metrics", repository)), alone, { recursive: true });
      await writeFile(join(alone, "package.json"), '{ "type": "module" }');
      const loader = new URL("node_modules/tsx/dist/esm/index.mjs", repository).href;
      const opening = 'import("./measure.ts").then((metrics) => metrics.openMeasurer())';
      const args = ["--import", loader, "--input-type=module", "--eval", opening];
      const { status, stderr } = runSync(process.execPath, args, {
        cwd: alone,
      });
      expect(status).not.toBe(0);
      expect(stderr).toContain(
        "MetricsError: the code metrics need tree-sitter, which is not " +
          "installed; run npm install --save-dev web-tree-sitter @vscode/tree-sitter-wasm",
      );
    } finally {
      await rm(alone, { recursive: true });
    }
  });
});
