/**
 * The programs in a Markdown page: each `ts` block, whose expected output is the `text` block after it. The options
 * `status=2` and `stream=stderr` of a text block give the expected exit status and output stream. The option `leaks`
 * of a ts block says that a leaked goroutine is its lesson, and `runner=vitest` that the block is a test file.
 */

import { readdirSync } from "node:fs";
import { join } from "node:path";

export interface Snippet {
  /** The line number of its first line in the page, from 1. */
  readonly line: number;
  readonly source: string;
  /** The server that it connects to. */
  readonly needs: string | undefined;
  /** The expected output, if the page shows it. */
  readonly output: string | undefined;
  readonly leaks: boolean;
  readonly isVitest: boolean;
  readonly status: number;
  readonly stream: "stdout" | "stderr";
}

interface Block {
  readonly line: number;
  readonly language: string;
  readonly info: string;
  readonly text: string;
}

function blocksOf(page: string): Block[] {
  const blocks: Block[] = [];
  const fenced = /^```(\w+)([^\n]*)\n([\s\S]*?)^```$/gm;
  for (const match of page.matchAll(fenced)) {
    const [, language = "", info = "", text = ""] = match;
    const line = page.slice(0, match.index).split("\n").length + 1;
    blocks.push({ line, language, info, text });
  }
  return blocks;
}

/** The README and the guides, by their paths from `root`. */
export function pagesIn(root: string): string[] {
  const guides = ["docs", join("docs", "extras")].flatMap((folder) =>
    readdirSync(join(root, folder))
      .filter((name) => /^[^.].*\.md$/.test(name) && name !== "paper.md")
      .map((name) => join(folder, name)),
  );
  return ["README.md", ...guides];
}

/** The commands of each `sh` block in `page`, as their words. */
export function commandBlocksOf(page: string): string[][][] {
  return blocksOf(page)
    .filter(({ language }) => language === "sh")
    .map(({ text }) =>
      text
        .trimEnd()
        .split("\n")
        .map((line) => line.split(" ")),
    );
}

/** The programs in `page`, in order. */
export function snippetsOf(page: string): Snippet[] {
  const blocks = blocksOf(page);
  return blocks.flatMap((block, i) => {
    if (block.language !== "ts" || block.info.includes("fragment")) return [];
    const next = blocks[i + 1];
    const shown = next?.language === "text" ? next : undefined;
    const status = Number(/status=(\d+)/.exec(shown?.info ?? "")?.[1] ?? 0);
    const stream = shown?.info.includes("stream=stderr") ? "stderr" : "stdout";
    const needs = /needs=(\S+)/.exec(block.info)?.[1];
    const { line, text: source } = block;
    const leaks = /\bleaks\b/.test(block.info);
    const isVitest = block.info.includes("runner=vitest");
    return [{ line, source, needs, leaks, isVitest, output: shown?.text, status, stream } as const];
  });
}

/** Reduces each stack frame in `output` to its line number. The rest depends on the folder and the Node version. */
export function portable(output: string): string {
  return output.replace(/^ +at .*:(\d+):\d+\)?$/gm, "    at line $1");
}
