// Each search gets ranges that would take weeks, so it ends only if the find stops the other worker inside its range.

import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { type Example, readExamples } from "../../src/tools/cli/examples/catalogue.ts";
import { fromBuild, Runner } from "../../src/tools/cli/examples/runner.ts";
import { ROOT } from "../../src/tools/root.ts";
import { compiledRoot } from "../compiled.ts";
import { preferCurrentGo } from "./recorded-output.ts";

const example = readExamples().find(({ name }) => name === "search-and-cancel") as Example;
const folder = join("examples", example.folder);

let copy: string;
let runner: Runner;

beforeAll(async () => {
  // In this folder, the programs can import the package by its name.
  copy = mkdtempSync(join(compiledRoot, "search-"));
  cpSync(join(compiledRoot, folder), join(copy, "dist", folder), { recursive: true });
  for (const path of [folder, "examples/go.mod"])
    cpSync(join(ROOT, path), join(copy, path), { recursive: true });
  for (const { file } of example.programs) {
    const path = file.endsWith(".ts")
      ? join(copy, "dist", folder, file.replace(/ts$/, "js"))
      : join(copy, folder, file);
    writeFileSync(path, readFileSync(path, "utf8").replace("= 50_000", `= ${1e13}`));
  }
  preferCurrentGo();
  runner = await Runner.open(copy, fromBuild(copy), [example], ["go"]);
}, 120_000);

afterAll(async () => {
  await runner.close();
  rmSync(copy, { recursive: true, force: true });
});

// The runner kills a program after a minute.
it.for(example.programs)(
  "$file stops in mid-range",
  { timeout: 90_000 },
  async (program, { skip }) => {
    const outcome = await runner.run(example, program);
    if (outcome.kind === "not installed") return skip(`${outcome.what} is not installed`);
    expect(outcome.text).toMatch(
      /^the PIN is 123456\nof 200000000000000 PINs, the workers tried \d+\n$/,
    );
  },
);
