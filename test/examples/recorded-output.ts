// Tests that the programs of every example print their recorded output.

import { delimiter, dirname, join } from "node:path";
import { afterAll, beforeAll, describe, it } from "vitest";
import {
  isRecorded,
  type LanguageName,
  readExamples,
} from "../../src/tools/cli/examples/catalogue.ts";
import { Runner, type TypeScriptStart } from "../../src/tools/cli/examples/runner.ts";
import { ROOT } from "../../src/tools/root.ts";
import { compiledFile } from "../compiled.ts";
import { STORIES } from "./stories.ts";

const fromCompiled: TypeScriptStart = ({ folder }, { file }) => [
  process.execPath,
  compiledFile(join(ROOT, "examples", folder, file)),
];

/** Puts the Go that GO_CURRENT names first on the PATH, for the rest of the file. */
export function preferCurrentGo(): void {
  const { GO_CURRENT, PATH } = process.env;
  if (GO_CURRENT) process.env["PATH"] = `${dirname(GO_CURRENT)}${delimiter}${PATH}`;
}

/** Declares a test for each program in these languages. It is skipped if its language is not installed. */
export function testRecordedOutput(...languages: LanguageName[]): void {
  const examples = readExamples();
  let runner: Runner;
  beforeAll(async () => {
    runner = await Runner.open(ROOT, fromCompiled, examples, languages);
  });
  afterAll(() => runner.close());

  describe.each(examples)("example $folder", (example) => {
    it.for(example.programs.filter(({ language }) => languages.includes(language.name)))(
      "$file prints its recorded output",
      async (program, { expect, skip }) => {
        const outcome = await runner.run(example, program);
        if (outcome.kind === "not installed") return skip(`${outcome.what} is not installed`);
        const both = `printed:\n${outcome.text}recorded:\n${program.recorded}`;
        expect(isRecorded(program, outcome.text), both).toBe(true);
        STORIES[example.name]?.(outcome.text);
      },
    );
  });
}
