/** Generates the code, the output and the link to the paper in the README of an example, for readers of a clone or a git host. */

import {
  type Example,
  GENERATED_SECTION,
  type LanguageName,
  type Program,
  titleWithStyle,
} from "../../src/tools/cli/examples/catalogue.ts";
import type { Step } from "../../src/tools/cli/examples/steps.ts";
import type { Citation } from "./citations.ts";

const FENCES: Readonly<Record<LanguageName, string>> = {
  ts: "ts",
  go: "go",
  threads: "ts",
  py: "python",
};

/** Returns `readme` with an up-to-date generated section, which is appended if there is none, and link to the paper. */
export function exampleReadme(
  readme: string,
  example: Example,
  steps: readonly Step[],
  citation: Citation | undefined,
): string {
  const section = [
    "<!-- generated: npx vitest run test/site/examples.test.ts -u -->",
    ...differenceOf(example, steps),
    "## The programs",
    ...[...example.programs]
      .sort((a, b) => Number(isTypeScript(b)) - Number(isTypeScript(a)))
      .map((program) => listingOf(program, steps)),
    "## Output",
    ...outputsOf(example.programs),
    "## Run it",
    "This runs all four programs and prints them side by side, step by step. Add `--lang ts,go`, for example, to choose the columns.",
    fenced("sh", `npm run examples -- ${example.name}`),
    "<!-- end of generated -->",
  ].join("\n\n");
  const text = readme.replace(/^Paper: .*\n/m, "").trimEnd();
  const parts = GENERATED_SECTION.test(text)
    ? [text.replace(GENERATED_SECTION, () => section)]
    : [text, section];
  if (citation) parts.push(`Paper: [${citation.title}](../../docs/paper.md#${citation.anchor})`);
  return `${parts.join("\n\n")}\n`;
}

function isTypeScript({ file }: Program): boolean {
  return file.endsWith(".ts");
}

/** The step in which the styles differ most: its note, and its lines in both TypeScript programs. */
function differenceOf({ programs }: Example, steps: readonly Step[]): string[] {
  const step = steps.find(({ differsMost }) => differsMost);
  if (step === undefined) return [];
  const listings = programs
    .filter(isTypeScript)
    .flatMap(({ language }) => [
      `In the ${language.style}:`,
      fenced("ts", detached(step.code[language.name] ?? "")),
    ]);
  return ["## Where the styles differ most", step.text, ...listings];
}

/** Returns the lines of a step without the start or end of the class or `main` around them. */
function detached(code: string): string {
  const lines = code.replace(/^main\(async.*\n/, "").split("\n");
  const indent = lines[0]?.search(/\S/) ?? 0;
  const own = lines.filter((line) => line === "" || line.search(/\S/) >= indent);
  const text = own.map((line) => line.slice(indent)).join("\n");
  const isUnfinished = text.split("{").length > text.split("}").length;
  return isUnfinished ? `${text}\n${/^ */.exec(own.at(-1)?.slice(indent) ?? "")?.[0]}// ...` : text;
}

function listingOf(program: Program, steps: readonly Step[]): string {
  const { file, language } = program;
  const code = fenced(FENCES[language.name], excerptOf(program, steps));
  return isTypeScript(program)
    ? `${titleWithStyle(language)}, from [${file}](${file}):\n\n${code}`
    : `<details>\n<summary>${titleWithStyle(language)}</summary>\n\nFrom [${file}](${file}):\n\n${code}\n\n</details>`;
}

/** The imports, then the source from the first key step to the last; without key steps, the whole program. */
function excerptOf({ source, language }: Program, steps: readonly Step[]): string {
  const own = steps.filter(({ code }) => code[language.name] !== undefined);
  const parts = own.map(({ code }) => code[language.name] ?? "");
  const first = own.findIndex(({ isKey }) => isKey);
  if (first === -1) return spanOf(source, parts);
  const end = own.findLastIndex(({ isKey }) => isKey) + 1;
  const gap = language.name === "py" ? "# ..." : "// ...";
  return [
    parts[0],
    ...(first > 1 ? [gap] : []),
    spanOf(source, parts.slice(first, end)),
    ...(end < parts.length ? [gap] : []),
  ].join("\n\n");
}

/** The source from the first of `parts` to the last, without their common indentation. */
function spanOf(source: string, parts: readonly string[]): string {
  const start = source.indexOf(parts[0] ?? "");
  const end = parts.reduce((from, part) => source.indexOf(part, from) + part.length, start);
  const lines = source.slice(start, end).split("\n");
  const indent = Math.min(...lines.map((line) => line.search(/\S/)).filter((at) => at >= 0));
  return lines.map((line) => line.slice(indent)).join("\n");
}

const LIST = new Intl.ListFormat("en-GB");

function outputsOf(programs: readonly Program[]): string[] {
  const outputs = [...new Set(programs.map(({ recorded }) => recorded))];
  return outputs.flatMap((output) => {
    const files = programs
      .filter(({ recorded }) => recorded === output)
      .map(({ file }) => `\`${file}\``);
    const subject = outputs.length === 1 ? "All four programs" : LIST.format(files);
    const label = `${subject} ${files.length === 1 ? "prints" : "print"}`;
    return [`${label}:`, fenced("text", output.trimEnd())];
  });
}

function fenced(language: string, text: string): string {
  return `\`\`\`${language}\n${text}\n\`\`\``;
}
