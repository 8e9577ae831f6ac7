// The recipes of "My program hangs", each beside a goroutine that hangs. test/runtime covers `main` and SIGQUIT.
// @module-tag slow

import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { runModule } from "../conformance/process.ts";
import { programFolder, root, runNode } from "./programs.ts";
import { portable } from "./snippets.ts";

const HANG = `import { chan, go } from "goroutine-kit";
  async function worker() { await 0; await chan().recv(); }`;

function recipeWith(word: string): string {
  const page = readFileSync(join(root, "docs/observing.md"), "utf8");
  const recipe = page.split(/^```.*$/m).find((part) => part.includes(word));
  if (recipe === undefined) throw new Error(`docs/observing.md has no recipe with ${word}`);
  return recipe;
}

describe("the hang that the page follows", () => {
  async function printedBy(source: string): Promise<string> {
    const folder = programFolder();
    onTestFinished(() => rmSync(folder, { recursive: true }));
    writeFileSync(join(folder, "service.ts"), source);
    return (await runNode([join(folder, "service.ts")])).stdout;
  }

  const service = recipeWith("reply.send").trimStart();

  it("has the report and the line that the page shows", async () => {
    const printed = await printedBy(service + recipeWith("console.log(await stacks())"));
    expect(portable(printed)).toContain(portable(recipeWith("service.mts")).trim());
    expect(service.split("\n")[7]).toContain('reply.send("done")');
  });

  it("is fixed by a buffer", async () => {
    const printed = await printedBy(service.replace("chan<string>()", "chan<string>(1)"));
    expect(printed).toBe("done\ntimed out\ndone\ndone\n");
  });
});

it("the debug server shows the line of a hang", async () => {
  const { stdout } = await runModule(`${HANG}
    ${recipeWith("createServer").replace("6060", "0")}
    go(worker);
    debug.on("listening", async () => {
      const response = await fetch("http://127.0.0.1:" + debug.address().port);
      console.log(await response.text());
      debug.close();
    });`);
  expect(stdout).toMatch(/\[chan receive .*: worker\n +at async worker .*:2:\d+/);
});

it("the Vitest hook shows the lines of a test that times out", { timeout: 60_000 }, async () => {
  const folder = programFolder();
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const test = `${HANG}
    it("hangs", { timeout: 20 }, async () => { go(worker); await chan().send(1); });
    ${recipeWith("afterEach")}`;
  writeFileSync(join(folder, "hang.test.js"), test);
  writeFileSync(join(folder, "vitest.config.js"), "export default { test: { globals: true } };");
  const { stderr } = await runNode(["node_modules/vitest/vitest.mjs", "run", "--root", folder]);
  expect(stderr).toContain("Test timed out");
  expect(stderr).toMatch(/\[chan receive .*: worker\n +at .*hang\.test\.js:2:/);
  expect(stderr).toMatch(/\[chan send .*\n\s+at .*hang\.test\.js:3:/);
});
