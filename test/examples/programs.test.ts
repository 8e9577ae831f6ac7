// Every program of every example prints its recorded output. The TypeScript programs run compiled, with the built
// package. Tests of languages that are not installed are skipped.

import { spawnSync } from "node:child_process";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import {
  type Example,
  isRecorded,
  LANGUAGES,
  type Program,
  readExamples,
} from "../../src/tools/cli/examples/catalogue.ts";
import { fromBuild, Runner } from "../../src/tools/cli/examples/runner.ts";
import { ROOT, readText } from "../../src/tools/root.ts";
import { type BuiltPackage, buildPackage } from "./built-package.ts";

const examples = readExamples();
const languages = LANGUAGES.map(({ name }) => name);

let built: BuiltPackage;
let runner: Runner;

beforeAll(async () => {
  built = await buildPackage(ROOT);
  runner = await Runner.open(ROOT, fromBuild(built.root), examples, languages);
}, 120_000);

afterAll(async () => {
  await runner.close();
  built.remove();
});

describe.concurrent.each(examples)("example $folder", (example) => {
  it.for(example.programs)(
    "$file prints its recorded output",
    async (program, { expect, skip }) => {
      const outcome = await runner.run(example, program);
      if (outcome.kind === "not installed") return skip(`${outcome.what} is not installed`);
      const both = `printed:\n${outcome.text}recorded:\n${program.recorded}`;
      expect(isRecorded(program, outcome.text), both).toBe(true);
    },
  );
});

const oldestPython = process.env["PYTHON_OLDEST"] ?? "";

it.skipIf(oldestPython === "")(
  "catches a future's timeout on the oldest Python, where it is not the built-in TimeoutError",
  () => {
    const path = `${ROOT}/examples/13-timeout-and-cancellation/timeout-and-cancellation`;
    const { stdout } = spawnSync(oldestPython, [`${path}.py`], {
      encoding: "utf8",
      timeout: 20_000,
    });
    expect(stdout).toBe(readText(`${path}.out`));
  },
);

it("the exploration of the first example finds the outcomes that Go can print", async () => {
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
    expect(between).not.toContain(true);
    expect(ofPaper[0]).toBe(true);
    expect(examples.at(-1)).toMatchObject({ name: "raft", paper: expect.any(String) });
  });

  it("print the same in all four languages, or have a note that says why not", () => {
    const unexplained = examples
      .filter(({ programs }) => new Set(programs.map(({ recorded }) => recorded)).size > 1)
      .filter(
        ({ notes }) => !notes.some((note) => note.startsWith("The outputs differ on purpose.")),
      )
      .map(({ folder }) => folder);
    expect(unexplained).toEqual([]);
  });

  it("have different numbers", () => {
    expect(new Set(examples.map(({ number }) => number)).size).toBe(examples.length);
  });
});
