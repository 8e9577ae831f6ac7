/** docs/commands.md has a section for each command, with the options of its help and no others. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { main } from "../../src/cli/main.ts";
import type { Terminal } from "../../src/cli/terminal.ts";
import { runCaptured } from "../run-captured.ts";
import { root } from "./programs.ts";

async function helpOf(...words: string[]): Promise<string> {
  const run = await runCaptured((output) =>
    main([...words, "--help"], { ...output, log: output.out } as Terminal),
  );
  return run.out;
}

const page = readFileSync(join(root, "docs/commands.md"), "utf8");
const commands = (await helpOf()).match(/(?<=^ {2})[a-z]+( [a-z]+)?(?= {2})/gm) ?? [];
const optionsIn = (lines: readonly string[] | null) =>
  new Set(lines?.join().match(/--(?!help)[a-z-]+/g));

it("the commands are found", () => {
  expect(commands).toContain("raft serve");
});

it.each(commands)("%s has its options on the page", async (command) => {
  const section = page.split("\n## ").find((each) => each.startsWith(`${command}\n`)) ?? "";
  const help = await helpOf(...command.split(" "));
  expect(optionsIn(section.match(/^\| `--[^|]*/gm))).toEqual(optionsIn(help.match(/^ {2}--\S+/gm)));
});
