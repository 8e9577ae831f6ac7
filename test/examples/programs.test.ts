// Both TypeScript programs of every example print their recorded output.

import { describe, expect, it } from "vitest";
import {
  type Example,
  isRecorded,
  type Program,
  readExamples,
} from "../../src/tools/cli/examples/catalogue.ts";
import { PATH, SEQUEL } from "../../src/tools/cli/examples/paper-path.ts";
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
  it("start with those of the paper, and end with its cluster", () => {
    const ofPaper = examples.map(({ paper }) => paper !== undefined);
    const between = ofPaper.slice(ofPaper.indexOf(false), ofPaper.lastIndexOf(false));
    expect(between, "in chapters.json, list the others between these").not.toContain(true);
    expect(ofPaper[0]).toBe(true);
    expect(examples.at(-1)).toMatchObject({ name: "raft", paper: expect.any(String) });
  });

  it("print the same in all four languages, or have a note that says why not", () => {
    const unexplained = examples
      .filter(({ programs }) => new Set(programs.map(({ recorded }) => recorded)).size > 1)
      .filter(({ notes }) => !notes.some((note) => / differs? on purpose/.test(note)))
      .map(({ folder }) => folder);
    expect(unexplained).toEqual([]);
  });

  it("that the path through the paper names all say which section they mirror, and no others do", () => {
    const mirroring = examples.filter(({ paper }) => paper !== undefined);
    const stops = Object.entries(PATH).flatMap(([section, own]) =>
      own.map(({ part, example }) => ({ example, headings: [section, part.split(":")[0]] })),
    );
    expect(new Set(mirroring.map(({ name }) => name))).toEqual(
      new Set([...stops.map(({ example }) => example), ...SEQUEL]),
    );
    for (const { name, paper } of mirroring.filter((each) => !SEQUEL.includes(each.name)))
      expect(stops.find(({ example }) => example === name)?.headings).toContain(
        /"(.*)"/.exec(paper ?? "")?.[1],
      );
  });

  it("have different numbers", () => {
    expect(new Set(examples.map(({ number }) => number)).size).toBe(examples.length);
  });
});
