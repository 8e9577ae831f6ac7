/**
 * No TypeScript program of the tutorial, the site or the examples leaks a goroutine, unless that is its lesson.
 * snippets.long.test.ts checks those of the other guides.
 */

import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { readExamples } from "../../src/tools/cli/examples/catalogue.ts";
import { readText } from "../../src/tools/root.ts";
import { namesIn } from "../repository/sources.ts";
import { writeGuard } from "./leak-guard.ts";
import { type Ended, programFolder, root, runNode } from "./programs.ts";
import { snippetsOf } from "./snippets.ts";

/** The programs of pages whose lesson is a deadlock. */
const DEADLOCKS = /philosophers-deadlock|programs\/philosophers/;

interface Program {
  readonly title: string;
  readonly source: string;
}

const ofTutorial: Program[] = snippetsOf(readText(join(root, "docs/tutorial.md")))
  .filter(({ status, leaks }) => status === 0 && !leaks)
  .map(({ line, source }) => ({ title: `docs/tutorial.md:${line}`, source }));

const ofPages: Program[] = [
  "site/front/first.ts",
  ...namesIn("site/playground/programs").map((name) => `site/playground/programs/${name}`),
  ...readExamples(root).flatMap(({ folder, programs }) =>
    programs.map(({ file }) => `examples/${folder}/${file}`),
  ),
]
  .filter((path) => path.endsWith(".ts") && !DEADLOCKS.test(path))
  .map((path) => ({ title: path, source: readText(join(root, path)) }));

const folder = programFolder();
let guard: string[] = [];

beforeAll(() => {
  guard = writeGuard(folder);
});

afterAll(() => rmSync(folder, { recursive: true }));

function runGuarded({ title, source }: Program): Promise<Ended> {
  const file = join(folder, title.replace(/\W/g, "-"));
  writeFileSync(`${file}.ts`, source);
  return runNode([...guard, `${file}.ts`]);
}

describe("the check for leaks", () => {
  it.for([
    { title: "at the top level", start: "leak();" },
    { title: "in main", start: "main(leak);" },
    { title: "in a simulation", start: "await simulate(1, leak);" },
  ])("finds a sender without a receiver $title", async ({ title, start }) => {
    const source = `import { chan, go, main } from "goroutine-kit";
      import { simulate } from "goroutine-kit/testing";
      const leak = () => go(() => chan().send(1));
      ${start}`;
    const { status, stderr } = await runGuarded({ title, source });
    expect(status).not.toBe(0);
    expect(stderr).toMatch(/leaked:|LeakError/);
  });
});

describe("the programs in the tutorial and on pages", () => {
  it.for([...ofTutorial, ...ofPages])(
    "$title leaks no goroutine",
    { timeout: 120_000 },
    async (program) => {
      const { status, stderr } = await runGuarded(program);
      expect(status, stderr).toBe(0);
    },
  );
});
