// Both TypeScript programs of every example print their recorded output.

import { describe, expect, it } from "vitest";
import {
  chaptersOf,
  type Example,
  isRecorded,
  type Program,
  readExamples,
} from "../../src/tools/cli/examples/catalogue.ts";
import { listingOf } from "../../src/tools/cli/examples/paper-path.ts";
import { Runner } from "../../src/tools/cli/examples/runner.ts";
import { ROOT, readText } from "../../src/tools/root.ts";
import { fromCompiled, testRecordedOutput } from "./recorded-output.ts";

const examples = readExamples();

testRecordedOutput("ts", "threads");

it("the exploration of the first example finds the outcomes that Go can print", async () => {
  await using runner = await Runner.open(ROOT, fromCompiled, examples, ["ts"]);
  const example = examples[0] as Example;
  const [ts, go] = example.programs as [Program, Program];
  const recorded = readText(`${ROOT}/examples/${example.folder}/outcomes.out`);
  expect(await runner.run(example, { ...ts, file: "outcomes.ts" })).toMatchObject({
    text: recorded,
  });
  const found = recorded.replace(/ \(seed \d+\)/g, "").split(/^/m);
  expect([...found, "a = 1, b = 2\n"].map((text) => isRecorded(go, text))).toEqual([
    true,
    true,
    false,
  ]);
});

describe("the examples", () => {
  it("open with a chapter of all those that mirror the student's paper", () => {
    const path = chaptersOf(examples)[0]?.examples ?? [];
    expect(path).toEqual(examples.filter(({ paper }) => paper !== undefined));
    expect(path.at(-1)?.name).toBe("raft");
  });

  it("start with the paper's three listings", () => {
    const listings = examples.map((example) => listingOf(example)?.file);
    expect(listings.slice(0, 3)).toEqual(["goroutine.go", "operation-done.go", "server-thread.py"]);
    expect(new Set(listings.slice(3))).toEqual(new Set([undefined]));
  });

  it("print the same in all four languages, or have a note that says why not", () => {
    const unexplained = examples
      .filter(({ programs }) => new Set(programs.map(({ recorded }) => recorded)).size > 1)
      .filter(({ notes }) => !notes.some((note) => / differs? on purpose/.test(note)))
      .map(({ folder }) => folder);
    expect(unexplained).toEqual([]);
  });

  it("have folders with different numbers", () => {
    expect(new Set(examples.map(({ folder }) => folder.slice(0, 2))).size).toBe(examples.length);
  });
});
