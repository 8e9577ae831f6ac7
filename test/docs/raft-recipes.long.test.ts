// The programs of docs/raft.md, changed as a reader would change them. snippets.long.test.ts runs them as they are.

import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { type Ended, programFolder, root, runNode, writeProgram } from "./programs.ts";
import { snippetsOf } from "./snippets.ts";

const snippets = snippetsOf(readFileSync(join(root, "docs/raft.md"), "utf8"));
const folder = programFolder();
afterAll(() => rmSync(folder, { recursive: true }));

describe.each(["csp", "threads"])("with raft/%s", (style) => {
  /** Runs the program that contains `text`, with `replacement` in its place. */
  function runEdited(text: string, replacement: string): Promise<Ended> {
    const source = snippets.find((snippet) => snippet.source.includes(text))?.source ?? "";
    expect(source).toContain(text);
    const edited = source.replace(text, replacement).replace("raft/csp", `raft/${style}`);
    writeProgram(join(folder, "recipe.ts"), edited);
    return runNode([join(folder, "recipe.js")]);
  }

  it("the test of a state machine passes with other seeds", async () => {
    expect(await runEdited("explore(20,", "explore({ from: 20, to: 60 },")).toMatchObject({
      status: 0,
    });
  });

  it.each([
    [
      "a restore that forgets a field",
      "this.state = JSON.parse(new TextDecoder().decode(bytes))",
      "this.state.sum = JSON.parse(new TextDecoder().decode(bytes)).sum",
    ],
    ["an apply that reads the clock", "last: n", "last: Date.now()"],
  ])("the test of a state machine catches %s", async (_fault, text, replacement) => {
    const { status, stderr } = await runEdited(text, replacement);
    expect(status).toBe(1);
    expect(stderr).toMatch(/ExploreError.*deep-equal.*^\+ +last: /ms);
  });

  it("the job on the leader ends quietly if its work fails with an error of its own", async () => {
    const work = 'await ctx.done().recv(); throw new Error("aborted")';
    expect(await runEdited("await sleep(1000, ctx)", work)).toMatchObject({
      status: 0,
      stderr: "",
    });
  });
});
