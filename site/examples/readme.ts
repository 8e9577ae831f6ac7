/** Generates the code, output and run command in the README of an example, for readers on a git host. */

import {
  type Example,
  GENERATED_SECTION,
  type LanguageName,
  type Program,
} from "../../src/tools/cli/examples/catalogue.ts";
import type { Step } from "./steps.ts";

const VIEWS: Readonly<Record<LanguageName, { readonly title: string; readonly fence: string }>> = {
  ts: { title: "TypeScript with goroutines", fence: "ts" },
  go: { title: "Go", fence: "go" },
  threads: { title: "TypeScript with threads", fence: "ts" },
  py: { title: "Python", fence: "python" },
};

/** Returns `readme` with an up-to-date generated section, which is appended if there is none. */
export function exampleReadme(readme: string, example: Example, steps: readonly Step[]): string {
  const section = [
    "<!-- generated: npx vitest run test/site/examples.test.ts -u -->",
    ...example.programs.map((program) => listingOf(program, steps)),
    "## Output",
    ...outputsOf(example.programs),
    "## Run it",
    fenced("sh", `npm run examples -- ${example.name}`),
    "<!-- end of generated -->",
  ].join("\n\n");
  return GENERATED_SECTION.test(readme)
    ? readme.replace(GENERATED_SECTION, () => section)
    : `${readme}\n${section}\n`;
}

function listingOf(program: Program, steps: readonly Step[]): string {
  const { title, fence } = VIEWS[program.language.name];
  const code = `From [${program.file}](${program.file}):\n\n${fenced(fence, excerptOf(program, steps))}`;
  return fence === "ts"
    ? `## ${title}\n\n${code}`
    : `<details>\n<summary>The same in ${title}</summary>\n\n${code}\n\n</details>`;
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

function outputsOf(programs: readonly Program[]): string[] {
  const outputs = [...new Set(programs.map(({ recorded }) => recorded))];
  return outputs.flatMap((output) => {
    const titles = programs
      .filter(({ recorded }) => recorded === output)
      .map(({ language }) => VIEWS[language.name].title);
    const label = outputs.length === 1 ? "All four programs print" : titles.join(" and ");
    return [`${label}:`, fenced("text", output.trimEnd())];
  });
}

function fenced(language: string, text: string): string {
  return `\`\`\`${language}\n${text}\n\`\`\``;
}
