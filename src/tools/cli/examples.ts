/**
 * `examples`: lists the paired examples, or runs one and prints its four sources side by side, each with its
 * output. Exit status: 0, done; 1, a program's output differs from the recorded one, or it cannot be built;
 * 2, invalid command line.
 */

import { ROOT } from "../root.ts";
import { runCommand, runIfMain, UsageError, type Values } from "./command-line.ts";
import {
  type Example,
  findExample,
  isRecorded,
  LANGUAGES,
  type LanguageName,
  type Program,
  readExamples,
  searchExamples,
} from "./examples/catalogue.ts";
import { type ProgramRun, renderExample, renderList } from "./examples/page.ts";
import {
  fromBuild,
  fromSources,
  GoBuildError,
  ProgramTimeoutError,
  Runner,
} from "./examples/runner.ts";
import type { Terminal } from "./terminal.ts";

const HELP = `usage: goroutine-kit examples [--json] [WORD]
       goroutine-kit examples [--source | --output] [--lang LANG,...] [--json] EXAMPLE

Lists the paired examples, or those that match a word. Given the number or name of an example, runs it and prints
its sources side by side, each with its output. On a narrow terminal they are printed one below the other.

  --lang    only these languages:
${LANGUAGES.map(({ name, title }) => `              ${name.padEnd(7)} ${title}`).join("\n")}
  --source  print only the sources, and run nothing
  --output  print only the output
  --json    print JSON
  --help    print this text
`;

/** The output of the command. */
export type Output = Pick<Terminal, "out" | "err" | "width" | "paint">;

const command = {
  name: "examples",
  help: HELP,
  options: { json: "boolean", source: "boolean", output: "boolean", lang: "string" },
  positionals: true,
  isFailure: (error: Error) =>
    error instanceof GoBuildError || error instanceof ProgramTimeoutError,
} as const;

/** Runs the command and returns its exit status. Rejects only because of a bug in this package. */
export function examples(args: readonly string[], output: Output): Promise<number> {
  return runCommand(command, args, output, (values, positionals) => {
    const all = readExamples(ROOT, (message) => output.err(`examples: warning: ${message}\n`));
    const request = requestOf(values, positionals, all);
    if (request.kind === "show") return show(request, output);
    const listed = request.examples;
    output.out(request.json ? json(listed.map(summary)) : renderList(listed, output));
    return 0;
  });
}

interface Show {
  readonly kind: "show";
  readonly example: Example;
  readonly languages: readonly LanguageName[];
  readonly part: "all" | "source" | "output";
  readonly json: boolean;
}

type Request =
  | Show
  | { readonly kind: "list"; readonly examples: readonly Example[]; readonly json: boolean };

function requestOf(
  { json, source, output, lang }: Values<typeof command.options>,
  [wanted, ...more]: readonly string[],
  all: readonly Example[],
): Request {
  if (more.length > 0)
    throw new UsageError(`only one example at a time; also given: ${more.join(", ")}`);
  if (source && output)
    throw new UsageError(
      "--source and --output cannot be combined; leave out both to see everything",
    );
  if (wanted === undefined) {
    const useless = source ? "--source" : output ? "--output" : lang !== undefined ? "--lang" : "";
    if (useless !== "") throw new UsageError(`${useless} needs an example`);
    return { kind: "list", examples: all, json };
  }
  const found = searchExamples(all, wanted);
  const example = findExample(all, wanted) ?? (found.length === 1 ? found[0] : undefined);
  if (example === undefined && found.length > 1) return { kind: "list", examples: found, json };
  if (example === undefined) {
    throw new UsageError(
      `unknown example "${wanted}"; choose one of ${all.map(({ folder }) => folder).join(", ")}`,
    );
  }
  return {
    kind: "show",
    example,
    languages: languagesOf(lang),
    part: source ? "source" : output ? "output" : "all",
    json,
  };
}

/** Parses a list of languages, and returns them in display order. */
function languagesOf(list: string | undefined): LanguageName[] {
  const known = LANGUAGES.map(({ name }) => name);
  if (list === undefined) return known;
  const wanted = list.split(",").map((name) => name.trim());
  const unknown = wanted.find((name) => !known.some((one) => one === name));
  if (unknown !== undefined)
    throw new UsageError(`unknown language "${unknown}"; choose from ${known.join(", ")}`);
  return known.filter((name) => wanted.includes(name));
}

async function show(request: Show, output: Output): Promise<number> {
  const { example, languages, part } = request;
  const programs = example.programs.filter(({ language }) => languages.includes(language.name));
  const sources: ProgramRun[] = programs.map((program) => ({ program }));
  const showSourcesAndThrow = (error: unknown): never => {
    if (part === "all" && !request.json)
      output.out(renderExample(example, sources, "source", output));
    throw error;
  };
  const runs =
    part === "source" ? sources : await runAll(example, programs).catch(showSourcesAndThrow);
  if (request.json) {
    output.out(json({ ...summary(example), programs: runs.map((run) => detail(run, part)) }));
  } else output.out(renderExample(example, runs, part, output));
  const wrong = runs.filter(differs);
  for (const { program } of wrong) {
    output.err(
      `examples: ${program.file} printed something else than the recorded output:\n${program.recorded}`,
    );
  }
  return wrong.length === 0 ? 0 : 1;
}

async function runAll(example: Example, programs: readonly Program[]): Promise<ProgramRun[]> {
  const typescript = import.meta.url.endsWith(".ts") ? fromSources(ROOT) : fromBuild(ROOT);
  const languages = programs.map(({ language }) => language.name);
  const runner = await Runner.open(ROOT, typescript, [example], languages);
  try {
    return await Promise.all(
      programs.map(async (program) => ({ program, outcome: await runner.run(example, program) })),
    );
  } finally {
    await runner.close();
  }
}

function differs({ program, outcome }: ProgramRun): boolean {
  return outcome?.kind === "ended" && !isRecorded(program, outcome.text);
}

function json(value: unknown): string {
  return `${JSON.stringify(value, null, 2)}\n`;
}

function summary({ number, name, title, shows, paper, notes }: Example): object {
  return { number, name, title, shows, paper, notes };
}

function detail({ program, outcome }: ProgramRun, part: Show["part"]): object {
  const { language, file, source, recorded } = program;
  return {
    language: language.name,
    file,
    ...(part === "output" ? {} : { source }),
    ...(part === "source" ? {} : { recorded }),
    ...(outcome?.kind === "ended" ? { output: outcome.text } : {}),
    ...(outcome?.kind === "not installed" ? { notInstalled: outcome.what } : {}),
  };
}

await runIfMain(import.meta.url, examples);
