// Reading the examples from their folders, and finding one by number or name.

import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import {
  findExample,
  isRecorded,
  type Program,
  readExamples,
} from "../../../../src/tools/cli/examples/catalogue.ts";
import { folderWith } from "../../../temporary-folder.ts";

const complete = {
  "README.md": "# One\n\nShows\none.\n\nPaper: Section 1\n\nA note\nof two lines.\n\nAnother.\n",
  "one.ts": "ts",
  "one.threads.ts": "threads",
  "one.go": "go",
  "one.py": "py",
  "one.out": "same\n",
};

/** A folder whose `examples/01-one` has the files of `complete`, with changes; null omits a file. */
function rootWith(changes: Readonly<Record<string, string | null>>): string {
  const files = Object.entries({ ...complete, ...changes }).flatMap(([path, text]) =>
    text === null ? [] : [[`examples/01-one/${path}`, text] as const],
  );
  return folderWith(Object.fromEntries(files));
}

describe("the catalogue", () => {
  it("contains the texts of each example's README", () => {
    expect(readExamples(rootWith({}))).toMatchObject([
      {
        number: 1,
        name: "one",
        folder: "01-one",
        title: "One",
        shows: "Shows one.",
        paper: "Section 1",
        notes: ["A note of two lines.", "Another."],
      },
    ]);
  });

  it("contains the four sources with their outputs, which may share one file", () => {
    const [example] = readExamples(rootWith({ "one.threads.ts.out": "own\n" }));
    expect(example?.programs.map(({ file, source, recorded }) => [file, source, recorded])).toEqual(
      [
        ["one.ts", "ts", "same\n"],
        ["one.go", "go", "same\n"],
        ["one.threads.ts", "threads", "own\n"],
        ["one.py", "py", "same\n"],
      ],
    );
  });

  it("leaves out the table of files, and keeps only the links of notes", () => {
    const table = "| Go |\n|---|\n| [one.go](one.go) |";
    const readme = `# One\n\nShows one.\n\n${table}\n\nPaper: [Speed](paper.md#speed)\n\nSee [two](../02).\n`;
    const [example] = readExamples(rootWith({ "README.md": readme }));
    expect(example).toMatchObject({ paper: "Speed", notes: ["See [two](../02)."] });
  });

  it("accepts an example that is not in the paper", () => {
    const [example] = readExamples(rootWith({ "README.md": "# One\n\nShows one.\n" }));
    expect(example).toMatchObject({ paper: undefined, notes: [] });
  });

  it("ignores files and folders that are not examples", () => {
    const root = rootWith({});
    mkdirSync(join(root, "examples/drafts"));
    writeFileSync(join(root, "examples/go.mod"), "");
    expect(readExamples(root)).toHaveLength(1);
  });

  it.each([
    ["README.md", null, "has no README.md"],
    [
      "README.md",
      "# One\n",
      "README.md needs a heading and a sentence that says what the example shows",
    ],
    [
      "README.md",
      "One\n\nShows one.\n",
      "README.md needs a heading and a sentence that says what the example shows",
    ],
    ["one.py", null, "has no one.py"],
    ["one.out", null, "has no one.ts.out and no one.out"],
  ])("refuses an example with %s as %j", (path, text, words) => {
    const root = rootWith({ [path]: text });
    expect(() => readExamples(root)).toThrow(`examples/01-one: ${words}`);
  });
});

describe("a recorded output", () => {
  const program = { recorded: "+= (a.b): 17 (varies)\nlock: 20\n(or)\nnone\n" } as Program;

  it.each(["+= (a.b): 17\nlock: 20\n", "+= (a.b): 5\nlock: 20\n", "none\n"])(
    "matches %j",
    (text) => {
      expect(isRecorded(program, text)).toBe(true);
    },
  );

  it.each([
    "+= (a.b): 17\nlock: 19\n",
    "+= (a.b): NaN\nlock: 20\n",
    "+= (a.b): \nlock: 20\n",
    "+= (a-b): 17\nlock: 20\n",
    "warning\nnone\n",
    "none\nexit status 1\n",
  ])("does not match %j", (text) => {
    expect(isRecorded(program, text)).toBe(false);
  });

  it("may let all its numbers vary, but not its words", () => {
    const varying = { recorded: "term 1: node 2 leads\n(the numbers vary)\n" } as Program;
    expect(isRecorded(varying, "term 12: node 0 leads\n")).toBe(true);
    expect(isRecorded(varying, "term 1: node 2 stops\n")).toBe(false);
  });
});

describe("an example", () => {
  it.each(["2", "02", "operation-done", "02-operation-done", "examples/02-operation-done/"])(
    "is found by %s",
    (wanted) => {
      expect(findExample(readExamples(), wanted)?.folder).toBe("02-operation-done");
    },
  );

  it.each(["", "0", "99", "operation", "2.0"])("is not found by %j", (wanted) => {
    expect(findExample(readExamples(), wanted)).toBeUndefined();
  });
});
