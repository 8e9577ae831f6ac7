// The programs of the small Raft stay small, and the two of an idiom have the same functions in the same order.

import { join } from "node:path";
import { expect, it } from "vitest";
import { findExample, readExamples } from "../../../src/tools/cli/examples/catalogue.ts";
import { ROOT, readText } from "../../../src/tools/root.ts";

const sources = findExample(readExamples(), "raft")?.programs.map(({ source }) => source) ?? [];
const [ts = "", go = "", threads = "", py = ""] = sources;

function methods(source: string, pattern: RegExp): string[] {
  return [...source.matchAll(pattern)]
    .map(([, name = ""]) => name.replaceAll("_", "").toLowerCase())
    .filter((name) => name !== "constructor" && name !== "init");
}

it("has at most 420 lines in each program, and 50 more in its main function", () => {
  expect(sources).toHaveLength(4);
  for (const source of sources) {
    const lines = source.trimEnd().split("\n");
    const main = lines.findIndex((line) => /^(func |def )?main\(/.test(line));
    expect(main).toBeLessThanOrEqual(420);
    expect(lines.length - main).toBeLessThanOrEqual(50);
  }
});

it("matches method for method within an idiom", () => {
  const typescript = /^ {2}(?:async )?#?(\w+)\(.*\{$/gm;
  expect(methods(ts, typescript)).toContain("advancecommit");
  expect(methods(ts, typescript)).toEqual(methods(go, /^func \(.*?\) (\w+)/gm));
  expect(methods(threads, typescript)).toEqual(methods(py, /def (\w+)\(self/g));
});

it("has the same rules in both Go programs, word for word", () => {
  const mutex = readText(join(ROOT, "examples/10-raft/variants/raft_mutex.go"));
  const rulesOf = (source: string) => source.slice(source.indexOf("func (n *node) onTimeout"));
  expect(rulesOf(go)).toContain("func (n *node) advanceCommit");
  expect(rulesOf(mutex)).toBe(rulesOf(go));
});
