// Both TypeScript programs of every example print their recorded output.

import { describe, expect, it } from "vitest";
import { chaptersOf, readExamples } from "../../src/tools/cli/examples/catalogue.ts";
import { listingOf } from "../../src/tools/cli/examples/paper-path.ts";
import { testRecordedOutput } from "./recorded-output.ts";

const examples = readExamples();

testRecordedOutput("ts", "threads");

describe("the examples", () => {
  it("are numbered without gaps, as their folders are", () => {
    const numbers = examples.map((_, at) => at + 1);
    expect(examples.map(({ number }) => number)).toEqual(numbers);
    expect(examples.map(({ folder }) => Number(folder.slice(0, 2)))).toEqual(numbers);
  });

  it("have an exercise in the first chapter, among the classic problems, and on preemption", () => {
    const taught = examples.filter(
      ({ chapter, name }) => /^(Kiederle|Classic)/.test(chapter) || name === "bounded-concurrency",
    );
    expect(examples.filter(({ exercise }) => exercise !== undefined)).toEqual(taught);
    expect(taught).toHaveLength(17);
  });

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
