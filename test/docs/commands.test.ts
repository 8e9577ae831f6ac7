/** docs/commands.md lists each command, and the pages about the commands name only options that their help has. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { main } from "../../src/tools/cli/main.ts";
import type { Terminal } from "../../src/tools/cli/terminal.ts";
import { runCaptured } from "../run-captured.ts";
import { root } from "./programs.ts";
import { pagesIn } from "./snippets.ts";

async function helpOf(...words: string[]): Promise<string> {
  const run = await runCaptured((output) =>
    main([...words, "--help"], { ...output, log: output.out } as Terminal),
  );
  return run.out;
}

const read = (page: string) => readFileSync(join(root, page), "utf8");
const commands = (await helpOf()).match(/(?<=^ {2})[a-z]+( [a-z]+)?(?= {2})/gm) ?? [];
const optionsIn = (text: string): string[] => text.match(/--[a-z][a-z-]*/g) ?? [];

it("the page has a row for each command, and for no other", () => {
  expect(commands).toContain("raft serve");
  expect(new Set(read("docs/commands.md").match(/(?<=^\| `)[a-z ]+(?=` \|)/gm))).toEqual(
    new Set(commands),
  );
});

it.each(commands)("the guides call %s only with options of its help", async (command) => {
  const known = optionsIn(await helpOf(...command.split(" ")));
  const call = new RegExp(`(goroutine-kit |\`)${command} [^\`\\n]*`, "g");
  const calls = pagesIn(root).flatMap(
    (page) => read(page).replaceAll("\\\n", "").match(call) ?? [],
  );
  expect(known).toContain("--help");
  expect(calls.flatMap(optionsIn).filter((option) => !known.includes(option))).toEqual([]);
});
