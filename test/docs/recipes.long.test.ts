// What the guides say about their recipes beyond the printed output. snippets.long.test.ts runs them as they are.

import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { type Ended, programFolder, root, runNode } from "./programs.ts";
import { snippetsOf } from "./snippets.ts";

const folder = programFolder();
afterAll(() => rmSync(folder, { recursive: true }));

/** Runs the program of `page` that contains `text`, with `ending` in place of that text and all that follows it. */
function runWithEnding(page: string, text: string, ending: string): Promise<Ended> {
  const snippets = snippetsOf(readFileSync(join(root, `docs/${page}.md`), "utf8"));
  const source = snippets.find((snippet) => snippet.source.includes(text))?.source ?? "";
  expect(source).toContain(text);
  writeFileSync(join(folder, `${page}.ts`), source.slice(0, source.indexOf(text)) + ending);
  return runNode([join(folder, `${page}.ts`)]);
}

it("the search effect survives React's remount in strict mode, and its cleanup cancels a search", async () => {
  const ended = await runWithEnding(
    "pipelines",
    "const stop = startSearching",
    `const { simulate } = await import("goroutine-kit/testing");
    await simulate(1, async () => {
      const typed = chan(100);
      startSearching(typed)();
      const cleanUp = startSearching(typed);
      for (const query of ["quick", "slow"]) {
        typed.trySend(query);
        await sleep(300);
      }
      cleanUp();
      await sleep(120_000);
    }, { leaks: "fail" });`,
  );
  expect(ended).toEqual({ status: 0, stdout: "results for quick\n", stderr: "" });
});
