// The steps of every example contain its whole programs, and the READMEs are up to date (update them with `npx
// vitest run test/site/examples.test.ts -u`).

import { readdirSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { contentsReadme } from "../../site/examples/contents.ts";
import { examplePage } from "../../site/examples/page.ts";
import { exampleReadme } from "../../site/examples/readme.ts";
import { introductionOf, StepError, stepsOf } from "../../site/examples/steps.ts";
import { type Example, readExamples } from "../../src/tools/cli/examples/catalogue.ts";
import { ROOT, readText } from "../../src/tools/root.ts";
import { folderWith } from "../temporary-folder.ts";

const examples = readExamples();

describe("the steps of an example", () => {
  it.each(examples.map((example) => [example.folder, example] as const))(
    "contain all of its programs: %s",
    (_folder, example) => {
      const steps = stepsOf(ROOT, example);
      expect(steps.length).toBeGreaterThan(2);
      for (const program of example.programs) {
        const code = steps.map((step) => step.code[program.language.name] ?? "").join("\n");
        const words = (text: string) => text.split(/\s+/).filter((word) => word !== "");
        const whole = words(program.source);
        expect(words(code)).toEqual(whole.slice(whole.length - words(code).length));
        expect(introductionOf(program)).not.toBe("");
      }
    },
  );

  it("throw an error if a program has no line at which a step begins", () => {
    const [first] = examples;
    const programs = first?.programs.map((program) => ({ ...program, source: "// One.\n" })) ?? [];
    expect(() => stepsOf(ROOT, { ...(first as Example), programs })).toThrow(StepError);
  });
});

it("reads the same example and steps from a CRLF checkout", () => {
  const example = examples.find(({ name }) => name === "raft") as Example;
  const folder = join("examples", example.folder);
  const files = readdirSync(join(ROOT, folder), { withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(
      ({ name }) =>
        [join(folder, name), readText(join(ROOT, folder, name)).replaceAll("\n", "\r\n")] as const,
    );
  const root = folderWith(Object.fromEntries(files));
  expect(readExamples(root)).toEqual([{ ...example, chapter: "" }]);
  expect(stepsOf(root, example)).toEqual(stepsOf(ROOT, example));
});

describe("the README of an example", () => {
  it.each(examples)("shows its current code and output: $folder", async (example) => {
    const file = join(ROOT, "examples", example.folder, "README.md");
    const readme = exampleReadme(readText(file), example, stepsOf(ROOT, example));
    await expect(readme).toMatchFileSnapshot(file);
    const excerpts = [...readme.matchAll(/^```(?:ts|go|python)\n(.*?)\n```$/gms)].map(
      ([, code = ""]) => code,
    );
    expect(excerpts).toHaveLength(4);
    for (const [i, { source }] of example.programs.entries()) {
      const imports = source.match(/^(import|from \S+ import|\} from) .*/gm);
      expect(excerpts[i]?.split("\n")).toEqual(expect.arrayContaining(imports as string[]));
    }
    for (const code of excerpts) {
      expect(code).not.toBe("");
      expect(code.split("{").length, `balanced braces in\n${code}`).toBe(code.split("}").length);
    }
    expect(example.notes).not.toEqual([]);
    expect(example.notes.join()).not.toMatch(/```|<!--|## /);
  });

  it.each(examples)("links its programs: $folder", ({ folder, programs }) => {
    const readme = readText(join(ROOT, "examples", folder, "README.md"));
    for (const { file } of programs) expect(readme).toContain(`[${file}](${file})`);
  });
});

describe("the page of an example", () => {
  function bodyOf(name: string): string {
    const example = examples.find((each) => each.name === name) as Example;
    const steps = stepsOf(ROOT, example);
    return examplePage({ example, steps, run: undefined, previous: undefined, next: undefined })
      .body;
  }

  it.each([
    ["split-computation", "needs worker threads"],
    ["lost-update", "needs worker threads"],
    ["search-and-cancel", "needs worker threads"],
    ["heartbeat", "starts a simulation"],
    ["graceful-shutdown", "uses parts of Node"],
  ])("says that %s %s, and has no link to the playground", (name, reason) => {
    const body = bodyOf(name);
    expect(body).toContain(`does not open in the playground: it ${reason}`);
    expect(body).not.toContain("playground.html");
  });

  it("opens on goroutines beside threads", () => {
    expect(bodyOf("lock")).toContain('id="view-typescript" checked');
  });

  it("links to the playground if its programs run there", () => {
    const body = bodyOf("lock");
    expect(body.match(/Open in the playground/g)).toHaveLength(2);
    expect(body).not.toContain("does not open");
  });
});

describe("examples/README.md", () => {
  it("lists each example of the paper beside the section that its README links to", () => {
    const rows = contentsReadme(examples).match(/^\|.*/gm) ?? [];
    for (const { folder } of examples) {
      const readme = readText(join(ROOT, "examples", folder, "README.md"));
      const row = rows.find((each) => each.includes(`(${folder})`));
      expect(row?.match(/#[\w-]+/)?.[0], folder).toBe(/^Paper: .*(#[\w-]+)/m.exec(readme)?.[1]);
    }
  });

  it("is up to date", async () => {
    await expect(contentsReadme(examples)).toMatchFileSnapshot(join(ROOT, "examples/README.md"));
  });
});
