/** Every example in a doc comment of src compiles, runs without errors, and prints the output that it shows. */

import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { commentExamples } from "./comments.ts";
import { programFolder, root, runNode, typeErrors } from "./programs.ts";

const examples = commentExamples(root);

const folder = programFolder();
const fileOf = (index: number) => join(folder, `example-${index}.ts`);

beforeAll(() => {
  examples.forEach(({ program = "" }, index) => writeFileSync(fileOf(index), program));
});

afterAll(() => rmSync(folder, { recursive: true }));

describe("the examples in doc comments", () => {
  it("exist, and each shows its output or has an entry in SURROUNDINGS", () => {
    expect(examples.length).toBeGreaterThan(30);
    const incomplete = examples.filter(({ program }) => program === undefined);
    expect(incomplete.map(({ path, line }) => `${path}:${line}`)).toEqual([]);
  });

  it("compile", async () => {
    expect(await typeErrors(folder)).toBe("");
  });

  it.for(examples.map(({ path, line }, index) => [`${path}:${line}`, index] as const))(
    "%s runs without errors",
    async ([, index]) => {
      const { status, stdout, stderr } = await runNode([fileOf(index)]);
      expect(status, stderr).toBe(0);
      const output = examples[index]?.output;
      if (output !== undefined) expect(stdout.trimEnd().split("\n")).toEqual(output);
    },
  );
});
