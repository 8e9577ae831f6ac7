// Watch mode tests the current code, even where tests run compiled sources. Uses this project's configuration in a
// tiny project of its own.

import { spawn } from "node:child_process";
import { on, once } from "node:events";
import { mkdirSync, realpathSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { environment } from "../../scripts/command.ts";
import { ROOT, readText } from "../../src/tools/root.ts";
import { folderWith } from "../temporary-folder.ts";

const CONFIGURATION = [
  "package.json",
  "tsconfig.base.json",
  "vitest.config.ts",
  "test/compiled.ts",
  "test/selection.ts",
];

it("reruns a test on the new code after an edit, a syntax error and a deletion", async () => {
  const root = realpathSync(
    folderWith({
      ...Object.fromEntries(CONFIGURATION.map((file) => [file, readText(join(ROOT, file))])),
      "src/one.ts": "export const answer = 1;",
      "src/answer.ts": "export const answer = 1;",
      "test/csp/answer.test.ts": `import { expect, it } from "vitest";
      import { answer } from "../../src/answer.ts";
      it("is 1", () => expect(answer).toBe(1));`,
    }),
  );
  mkdirSync(join(root, "node_modules"));
  for (const name of ["vitest", "typescript", "@types"])
    symlinkSync(join(ROOT, "node_modules", name), join(root, "node_modules", name), "junction");

  const watcher = spawn(
    process.execPath,
    ["node_modules/vitest/vitest.mjs", "--watch", "--reporter=default"],
    {
      cwd: root,
      env: environment,
      stdio: ["ignore", "pipe", "ignore"],
    },
  );
  const closed = once(watcher, "close");
  onTestFinished(async () => {
    watcher.kill();
    await closed;
  });
  const chunks = on(watcher.stdout, "data", { close: ["end"] });
  async function verdict() {
    for (let output = ""; ;) {
      const { done, value } = await chunks.next();
      if (done) throw new Error(`the watcher has exited:\n${output}`);
      output += String(value[0]);
      const found = /(PASS|FAIL) .* for file changes/.exec(output);
      if (found !== null) return found[1];
    }
  }
  function verdictWith(source: string) {
    writeFileSync(join(root, "src/answer.ts"), source);
    return verdict();
  }

  expect(await verdict()).toBe("PASS");
  expect(await verdictWith("export const answer = 2;")).toBe("FAIL");
  // The compiler recovers from this error and emits code that would pass.
  expect(await verdictWith("export const answer = (1;")).toBe("FAIL");
  expect(await verdictWith('export { answer } from "./one.ts";')).toBe("PASS");
  rmSync(join(root, "src/one.ts"));
  expect(await verdictWith('export * from "./one.ts";')).toBe("FAIL");
});
