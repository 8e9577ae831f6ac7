// The programs of docs/raft.md, changed as a reader would change them. snippets.long.test.ts runs them as they are.

import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { type Ended, programFolder, root, runNode, writeProgram } from "./programs.ts";
import { snippetsOf } from "./snippets.ts";

const snippets = snippetsOf(readFileSync(join(root, "docs/raft.md"), "utf8"));
const folder = programFolder();
afterAll(() => rmSync(folder, { recursive: true }));

function sourceWith(text: string): string {
  const source = snippets.find((snippet) => snippet.source.includes(text))?.source ?? "";
  expect(source).toContain(text);
  return source;
}

describe.each(["csp", "threads"])("with raft/%s", (style) => {
  function run(source: string): Promise<Ended> {
    writeProgram(join(folder, "recipe.ts"), source.replace("raft/csp", `raft/${style}`));
    return runNode([join(folder, "recipe.js")]);
  }

  /** Runs the program that contains `text`, with `replacement` in its place. */
  const runEdited = (text: string, replacement: string) =>
    run(sourceWith(text).replace(text, replacement));

  it("the test of a state machine passes with other seeds", async () => {
    expect(await runEdited("explore(20,", "explore({ from: 20, to: 60 },")).toMatchObject({
      status: 0,
    });
  });

  const parsed = "JSON.parse(new TextDecoder().decode(bytes))";
  const [copy, restore] = ["structuredClone(this.state)", `this.state = ${parsed}`];
  it.each([
    ["a capture that does not copy", copy, "this.state"],
    ["a capture that makes a shallow copy", copy, "{ ...this.state }"],
    ["a capture that reads the state later", "stringify(copy)", "stringify(this.state)"],
    ["a restore that merges", restore, `Object.assign(this.state, ${parsed})`],
    [
      "a restore that works only on an empty state",
      restore,
      `if (!Object.keys(this.state).length) ${restore}`,
    ],
    ["a restore that forgets a field", restore, `${restore}; delete this.state[4]`],
    ["an apply that reads the clock", "push(n)", "push(Date.now())"],
    [
      "an apply that uses state outside the snapshot",
      "push(n)",
      "push(this.count = (this.count ?? 0) + 1)",
    ],
  ])("the test of a state machine catches %s", async (_fault, text, replacement) => {
    const { status, stderr } = await runEdited(text, replacement);
    expect(status).toBe(1);
    expect(stderr).toMatch(/ExploreError.*deep-equal/s);
  });

  it.each([
    ["is cancelled", "await sleep(1000, ctx)"],
    ["fails with an error of its own", 'await ctx.done().recv(); throw new Error("aborted")'],
  ])("the job moves to the next leader, and ends quietly if its work %s", async (_end, work) => {
    const job = sourceWith("cancelJob")
      .replace("await sleep(1000, ctx)", work)
      .replace("while (", "globalThis.started.trySend(Number(import.meta.url.at(-1))); $&");
    writeProgram(join(folder, "job.ts"), job);
    // The guide's first cluster, in which each node has a copy of the job's module.
    const cluster = sourceWith("let sum")
      .replace("forwardProposals", '...(await import("./job.js?" + id)), $&')
      .replace(/^const \[a, b, c\].*/ms, "");
    const ended = await run(`${cluster}
      globalThis.started = (await import("goroutine-kit")).chan(1);
      const nodes = await Promise.all([1, 2, 3].map(start));
      await nodes[(await started.recv()) - 1].stop();
      await started.recv();
      for (const node of nodes) await node.stop();`);
    expect(ended).toMatchObject({ status: 0, stderr: "" });
  });
});
