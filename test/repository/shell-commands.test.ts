// Every command in every page can be pasted into zsh, and those of the README also into cmd.exe.

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { commandsOf, faultsInCmd, faultsInZsh } from "./shell-commands.ts";
import { namesIn, root, sourceFiles } from "./sources.ts";

const pages = [
  ...namesIn(".").filter((name) => name.endsWith(".md")),
  ...sourceFiles(root, ["bench", "docs", "examples", "site", "test"], [".md"]).map(
    ({ path }) => path,
  ),
];

function faultsOf(page: string, faultsIn: (command: string) => string[]): string[] {
  return commandsOf(readFileSync(join(root, page), "utf8")).flatMap((command) =>
    faultsIn(command).map((fault) => `${page}: ${command}: ${fault}`),
  );
}

it("every command can be pasted into zsh", () => {
  expect(pages).toEqual(expect.arrayContaining(["README.md", "bench/README.md", "docs/raft.md"]));
  expect(pages.flatMap((page) => faultsOf(page, faultsInZsh))).toEqual([]);
});

it("the README's commands can be pasted into cmd", () => {
  expect(faultsOf("README.md", faultsInCmd)).toEqual([]);
});

describe("the check", () => {
  it("finds commands in fenced blocks, indented blocks, lists, tables and the text", () => {
    const page = [
      "```sh\nls \\\n  -l\npwd\n```",
      "    npm test\n    a file",
      "- In a list:\n\n  ```sh\n  cd ..\n  ```",
      "| Command |\n|---|\n| `npm start` |",
      "Run `npx tsx a.ts`, not `go f(x)`.",
      "```ts\nnode (a);\n```",
    ].join("\n\n");
    const expected = ["ls \\\n  -l", "pwd", "npm test", "cd ..", "npm start", "npx tsx a.ts"];
    expect(commandsOf(page)).toEqual(expected);
  });

  it.each([
    "$ npm test",
    "npm test # the tests",
    "# the tests",
    "npm test     the tests",
    "curl localhost/kv?prefix=a",
    "curl localhost/a&b",
    "npm test -- [STAGE]",
    "npm install <tarball>",
    'curl --data "hi!there" localhost',
    "echo =a",
    "node -p f(1)",
    "echo it's",
  ])("refuses %s in zsh", (command) => {
    expect(faultsInZsh(command)).toHaveLength(1);
  });

  it.each(["curl 'localhost/kv?a=1&b=#!'", "export A=$(cat token)", "ls \\\n  -l > a && pwd"])(
    "accepts %j in zsh, but not in cmd",
    (command) => {
      expect(faultsInZsh(command)).toEqual([]);
      expect(faultsInCmd(command)).not.toEqual([]);
    },
  );

  it.each(["A=1 npm test", "npm install; npm test", "npm i && rm a", "npm i a@^1"])(
    "refuses %s in cmd",
    (command) => {
      expect(faultsInCmd(command)).toHaveLength(1);
    },
  );
});
