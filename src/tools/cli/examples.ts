/**
 * `examples`: lists the paired examples, or runs one and prints its programs side by side, step by step, with their
 * output. Exit status: 0, done; 1, a program cannot be built, does not end, or prints something other than its recorded
 * output, or an explored run fails; 2, invalid command line.
 */

import { join } from "node:path";
import { ROOT } from "../root.ts";
import {
  jsonText,
  runCommand,
  runIfMain,
  UnknownNameError,
  UsageError,
  unknownChoice,
  type Values,
} from "./command-line.ts";
import {
  type Example,
  findExample,
  isRecorded,
  LANGUAGES,
  type LanguageName,
  type Program,
  readExamples,
  searchExamples,
  titleWithStyle,
  type Warn,
  withoutLinks,
} from "./examples/catalogue.ts";
import { type ProgramRun, renderExample, renderList, renderOverview } from "./examples/page.ts";
import {
  fromBuild,
  fromSources,
  GoBuildError,
  type Outcome,
  ProgramTimeoutError,
  Runner,
} from "./examples/runner.ts";
import { stepsOf } from "./examples/steps.ts";
import type { Terminal } from "./terminal.ts";

const HELP = `usage: goroutine-kit examples [--json] [WORD]
       goroutine-kit examples [--source | --output] [--lang LANG,...]
                              [--json] EXAMPLE
       goroutine-kit examples --explore [--preempt] [--lang LANG,...] EXAMPLE

Lists the paired examples, or those that match a word. Given the number or name
of an example, runs it and prints the goroutines beside the threads, step by
step: first in TypeScript, then Go beside Python. "goroutine" and
"server-thread" instead show a listing of Kiederle's paper beside its port. Of a
long example, it prints only the steps in which the styles differ. With fewer
than 119 columns, code that is too wide goes one below the other. In a pipe, the
output comes first, and COLUMNS sets the width.

  --lang     show these programs side by side instead:
${LANGUAGES.map((each) => `               ${each.name.padEnd(7)} ${titleWithStyle(each)}`).join("\n")}
  --source   print the whole sources, and run nothing
  --output   print only the title and the output
  --explore  run the TypeScript programs under many schedules, and list their
             outcomes, as the command explore does
  --preempt  with --explore, also switch between awaits, as Go and Python do
  --json     print JSON
  --help     print this text
`;

/** The output of the command. */
export type Output = Pick<Terminal, "out" | "err" | "width" | "paint" | "isTerminal">;

const IS_SOURCE = import.meta.url.endsWith(".ts");

/** Only a clone runs the sources. */
const TYPED = IS_SOURCE ? "npm run examples --" : "npx goroutine-kit examples";

const command = {
  name: "examples",
  help: HELP,
  options: {
    json: "boolean",
    source: "boolean",
    output: "boolean",
    explore: "boolean",
    preempt: "boolean",
    lang: "string",
  },
  positionals: true,
} as const;

/** Runs the command and returns its exit status. Rejects only because of a bug in this package. */
export function examples(args: readonly string[], output: Output): Promise<number> {
  return runCommand(command, args, output, (values, [wanted, ...more]) => {
    const warn: Warn = (message) => output.err(`examples: warning: ${message}\n`);
    const all = readExamples(ROOT, warn);
    checkCombination(values, wanted, more);
    const { json, source, explore, lang } = values;
    const found = wanted === undefined ? all : matchesOf(all, wanted);
    const [example] = found;
    if (wanted === undefined || example === undefined || found.length > 1) {
      const render = wanted === undefined ? renderOverview : renderList;
      const screen = { ...output, command: TYPED };
      output.out(json ? jsonText(found.map(summary)) : render(found, screen));
      return 0;
    }
    const request: Show = {
      example,
      next: all[all.indexOf(example) + 1],
      languages: lang === undefined ? undefined : languagesOf(lang),
      part: source ? "source" : values.output ? "output" : "all",
      json,
    };
    return explore ? exploreBoth(request, values.preempt, output) : show(request, output, warn);
  });
}

interface Show {
  readonly example: Example;
  readonly next: Example | undefined;
  /** The value of `--lang`, if it is given. */
  readonly languages: readonly LanguageName[] | undefined;
  readonly part: "all" | "source" | "output";
  readonly json: boolean;
}

function checkCombination(
  { json, source, output, explore, preempt, lang }: Values<typeof command.options>,
  wanted: string | undefined,
  more: readonly string[],
): void {
  if (more.length > 0)
    throw new UsageError(`only one example at a time; also given: ${more.join(", ")}`);
  if (source && output)
    throw new UsageError(
      "--source and --output cannot be combined; leave out both to see everything",
    );
  if (explore && (source || output || json))
    throw new UsageError("--explore cannot be combined with --source, --output or --json");
  if (preempt && !explore) throw new UsageError("--preempt needs --explore");
  const given = { source, output, explore, lang: lang !== undefined };
  const [option] = Object.entries(given).find(([, isGiven]) => isGiven) ?? [];
  if (wanted === undefined && option !== undefined)
    throw new UsageError(`--${option} needs an example`);
}

/** Returns the example with this number or name, or else those that match the word, which are at least one. */
function matchesOf(all: readonly Example[], wanted: string): readonly Example[] {
  const exact = findExample(all, wanted);
  if (exact !== undefined) return [exact];
  const problem = `unknown example "${wanted}"`;
  if (/^\d+$/.test(wanted))
    throw new UnknownNameError(problem, wanted, [], `the numbers go from 1 to ${all.length}`);
  const found = searchExamples(all, wanted);
  if (found.length > 0) return found;
  // A single word of a name is a valid search.
  const words = all.flatMap(({ name }) => name.match(/[a-z]{4,}/g) ?? []);
  const known = [...all.flatMap(({ name, folder }) => [name, folder]), ...words];
  throw new UnknownNameError(problem, wanted, known, "leave it out to list all examples");
}

/** Parses a list of languages, such as "go,py" or "Go,Python", and returns them in display order. */
function languagesOf(list: string): LanguageName[] {
  const known = LANGUAGES.map(({ name }) => name);
  const wanted = list.split(",").map((typed) => {
    const name = typed.trim().toLowerCase();
    return LANGUAGES.find(({ title }) => title.toLowerCase() === name)?.name ?? name;
  });
  const unknown = wanted.find((name) => !known.some((one) => one === name));
  if (unknown !== undefined) throw unknownChoice("--lang", unknown, known);
  return known.filter((name) => wanted.includes(name));
}

async function exploreBoth(
  { example, languages }: Show,
  preempts: boolean,
  output: Output,
): Promise<number> {
  const styles = languages ?? ["ts", "threads"];
  const other = styles.find((name) => name !== "ts" && name !== "threads");
  if (other !== undefined)
    throw new UsageError(
      `--explore runs only TypeScript, so --lang must be ts or threads, but got ${other}`,
    );
  const [{ exploreAndReport }, { USUAL }] = await Promise.all([
    import("./explore.ts"),
    import("../explorer/explore.ts"),
  ]);
  let status = 0;
  const programs = example.programs.filter(({ language }) => styles.includes(language.name));
  for (const [at, { file }] of programs.entries()) {
    if (at > 0) output.out("\n");
    const path = join(ROOT, "examples", example.folder, file);
    status = Math.max(status, await exploreAndReport(output, { ...USUAL, path, preempts }));
  }
  return status;
}

async function show(request: Show, output: Output, warn: Warn): Promise<number> {
  const { example, next, languages, part } = request;
  const programs = example.programs.filter(
    ({ language }) => languages?.includes(language.name) ?? true,
  );
  const onSlowBuild = (): void => {
    if (!request.json)
      output.err("examples: still building the Go program; the first build can take a minute\n");
  };
  const runs: readonly ProgramRun[] =
    part === "source"
      ? programs.map((program) => ({ program }))
      : await runAll(example, programs, onSlowBuild);
  if (request.json) {
    output.out(jsonText({ ...summary(example), programs: runs.map((run) => detail(run, part)) }));
  } else {
    const steps = part === "output" ? [] : stepsOf(ROOT, { ...example, programs }, warn);
    const view = { runs, steps, part, next, isChosen: languages !== undefined };
    output.out(renderExample(example, view, { ...output, command: TYPED }));
  }
  const problems = runs.flatMap((run) => problemOf(run) ?? []);
  for (const problem of problems) output.err(`examples: ${problem.trimEnd()}\n`);
  return problems.length === 0 ? 0 : 1;
}

/** Once Go has compiled its standard library, a build takes less than this. */
const SLOW_BUILD_MS = 5_000;

/** A program that does not compile or does not end gets the outcome "failed", and the others still run. */
async function runAll(
  example: Example,
  programs: readonly Program[],
  onSlowBuild: () => void,
): Promise<ProgramRun[]> {
  const typescript = IS_SOURCE ? fromSources(ROOT) : fromBuild(ROOT);
  const languages = programs.map(({ language }) => language.name);
  let goFailure: Outcome | undefined;
  let notice: NodeJS.Timeout | undefined;
  const onBuild = (): void => {
    notice = setTimeout(onSlowBuild, SLOW_BUILD_MS).unref();
  };
  await using runner = await Runner.open(ROOT, typescript, [example], languages, onBuild).catch(
    (error) => {
      goFailure = failureOf(error);
      return Runner.open(ROOT, typescript, [example], []);
    },
  );
  clearTimeout(notice);
  const outcomeOf = async (program: Program): Promise<Outcome> =>
    goFailure !== undefined && program.language.name === "go"
      ? goFailure
      : runner.run(example, program).catch(failureOf);
  return await Promise.all(
    programs.map(async (program) => ({ program, outcome: await outcomeOf(program) })),
  );
}

/** Rethrows any error that is not the fault of a program. */
function failureOf(error: unknown): Outcome {
  if (!(error instanceof GoBuildError || error instanceof ProgramTimeoutError)) throw error;
  return { kind: "failed", reason: error.message };
}

function problemOf({ program, outcome }: ProgramRun): string | undefined {
  if (outcome?.kind === "failed") return outcome.reason;
  if (outcome?.kind !== "ended" || isRecorded(program, outcome.text)) return undefined;
  return `${program.file} printed something other than the recorded output:\n${program.recorded}`;
}

function summary({ number, name, folder, title, shows, paper, notes }: Example): object {
  return { number, name, folder, title, shows, paper, notes: notes.map(withoutLinks) };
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
    ...(outcome?.kind === "failed" ? { failure: outcome.reason } : {}),
  };
}

await runIfMain(import.meta, examples);
