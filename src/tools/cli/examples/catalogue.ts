/**
 * The catalogue of paired examples.
 *
 * Invariants:
 * - The examples are in the folder `examples` at the root of the repository or of the installed package.
 * - An example is a folder `NN-name` with a README.md, the four sources `name` + extension, and
 *   their output: `<source>.out` if a source has its own, otherwise `name.out`. A line `(or)`
 *   separates the outcomes of a race, and a whole number followed by ` (varies)` stands for any
 *   whole number, as all do above a line `(the numbers vary)`.
 * - The digits are the example's number, and give the reading order. `chapters.json` has the title
 *   and the first number of each chapter.
 */

import { existsSync, readdirSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { ROOT, readText } from "../../root.ts";

/** The languages of the programs, by their names on the command line. */
export type LanguageName = "ts" | "go" | "threads" | "py";

export interface Language {
  readonly name: LanguageName;
  /** The file extension of its sources. */
  readonly ending: string;
  readonly title: string;
  readonly style: "goroutines" | "threads";
}

/** Each TypeScript program is followed by the language that its style comes from. */
export const LANGUAGES: readonly Language[] = [
  { name: "ts", ending: ".ts", title: "TypeScript", style: "goroutines" },
  { name: "go", ending: ".go", title: "Go", style: "goroutines" },
  { name: "threads", ending: ".threads.ts", title: "TypeScript", style: "threads" },
  { name: "py", ending: ".py", title: "Python", style: "threads" },
];

/** Names a language with its style: "Go, goroutines". */
export function titleWithStyle({ title, style }: Language): string {
  return `${title}, ${style}`;
}

/** One of the four programs of an example. */
export interface Program {
  readonly language: Language;
  /** The name of its source file. */
  readonly file: string;
  readonly source: string;
  /** Its output, as shown on a terminal. */
  readonly recorded: string;
}

/** An edit of a program, whose result the reader predicts and then explores. The texts are in Markdown. */
export interface Exercise {
  readonly task: string;
  /** Lines that begin with "-", "+" or a space. */
  readonly diff: string;
  readonly answer: string;
  /** The last lines of each outcome, with a line `(or)` between two. `(stopped)` stands for runs that never end. */
  readonly endings: string;
}

/** Reports whether the reader must explore with `--preempt`, which the task then names. */
export function needsPreemption({ task }: Exercise): boolean {
  return task.includes("`--preempt`");
}

/** Returns the options of the command `examples` that check an exercise. */
export function optionsOf(exercise: Exercise): string {
  return needsPreemption(exercise) ? "--explore --preempt" : "--explore";
}

export interface Example {
  readonly number: number;
  readonly name: string;
  /** The name of the folder: the number in two digits, and the name. */
  readonly folder: string;
  readonly title: string;
  /** The title of its chapter; empty if there are no chapters. */
  readonly chapter: string;
  /** Its topic, in one sentence. */
  readonly shows: string;
  /** The section of the student's paper that it mirrors, if any. */
  readonly paper: string | undefined;
  /**
   * Further notes in Markdown, one paragraph each. The first says how the styles differ. Links are
   * relative to the folder.
   */
  readonly notes: readonly string[];
  readonly exercise: Exercise | undefined;
  /** In the order of LANGUAGES. */
  readonly programs: readonly Program[];
}

/** Receives a problem that does not stop the command. */
export type Warn = (message: string) => void;

/** Throws or reports a problem with a file or folder in `examples`. */
type Complain = (name: string, what: string) => void;

/**
 * Returns all examples below `root`, in reading order. With `warn`, an incomplete example is reported and returned with
 * the files that it has.
 *
 * @throws if a file of an example is missing or incomplete, and there is no `warn`.
 */
export function readExamples(root: string = ROOT, warn?: Warn): Example[] {
  const complain: Complain = (name, what) => {
    const error = new Error(`examples/${name}: ${what}`);
    if (warn === undefined) throw error;
    warn(error.message);
  };
  const home = join(root, "examples");
  const folders = readdirSync(home, { withFileTypes: true })
    .filter((entry) => entry.isDirectory() && /^\d\d-/.test(entry.name))
    .map(({ name }) => name)
    .sort();
  const chapters = readChapters(home, complain);
  return folders.flatMap((folder) => {
    const number = Number.parseInt(folder, 10);
    const chapter = chapters.findLast(({ first }) => first <= number)?.title ?? "";
    const example = readExample(home, folder, chapter, complain);
    return example === undefined ? [] : { number, ...example };
  });
}

/** Groups examples by chapter, in their order. */
export function chaptersOf(examples: readonly Example[]): { title: string; examples: Example[] }[] {
  const chapters = Map.groupBy(examples, ({ chapter }) => chapter);
  return Array.from(chapters, ([title, own]) => ({ title, examples: own }));
}

interface Chapter {
  readonly title: string;
  readonly first: number;
}

function readChapters(home: string, complain: Complain): readonly Chapter[] {
  const file = join(home, "chapters.json");
  if (!existsSync(file)) return [];
  try {
    const chapters = JSON.parse(readFileSync(file, "utf8")) as readonly Chapter[];
    return chapters.map(({ title, first }) => ({ title, first }));
  } catch (error) {
    complain("chapters.json", `is not a list of chapters: ${(error as Error).message}`);
    return [];
  }
}

/** Returns undefined if the folder has none of the four programs. */
function readExample(
  home: string,
  folder: string,
  chapter: string,
  complain: Complain,
): Omit<Example, "number"> | undefined {
  const name = folder.slice(3);
  const missing: string[] = [];
  const read = (...files: readonly string[]): string | undefined => {
    const found = files.find((file) => existsSync(join(home, folder, file)));
    if (found === undefined) missing.push(files.join(" and no "));
    return found && readText(join(home, folder, found));
  };
  const programs = LANGUAGES.flatMap((language) => {
    const file = `${name}${language.ending}`;
    const source = read(file);
    return source === undefined
      ? []
      : { language, file, source, recorded: read(`${file}.out`, `${name}.out`) ?? "" };
  });
  const readme = read("README.md");
  if (missing.length > 0) complain(folder, `has no ${missing.join(", no ")}`);
  if (programs.length === 0) return undefined;
  const description = readReadme(readme ?? "");
  if (description === undefined && readme !== undefined)
    complain(folder, "README.md needs a heading and a sentence that says what the example shows");
  const untitled = { title: name, shows: "", paper: undefined, notes: [], exercise: undefined };
  return { name, folder, chapter, ...(description ?? untitled), programs };
}

/** Reports whether `text` is the program's recorded output, or one of its recorded outcomes. */
export function isRecorded({ recorded }: Program, text: string): boolean {
  return recorded.split(/^\(or\)\n/m).some((outcome) => patternOf(outcome).test(text));
}

function patternOf(outcome: string): RegExp {
  const text = outcome.replace("(the numbers vary)\n", "");
  const literals = text.split(text === outcome ? /\d+ \(varies\)/ : /\d+/);
  return new RegExp(`^${literals.map((part) => RegExp.escape(part)).join("\\d+")}$`);
}

/** The part of a README that repeats the example's code and output. */
export const GENERATED_SECTION: RegExp = /<!-- generated.*?<!-- end of generated -->/s;

type Description = Pick<Example, "title" | "shows" | "paper" | "notes" | "exercise">;

/** The last section of a README, if it has an exercise. */
export const EXERCISE_SECTION: RegExp =
  /^## Exercise\n\n(?<task>.*?)\n\n```diff\n(?<diff>.*?)```\n\n(?:To check .*?\n\n)?<details>\n<summary>Answer<\/summary>\n\n(?<answer>.*?)\n\n```text\n(?<endings>.*?)```\n\n<\/details>\n?/ms;

/**
 * Parses a README: a heading, what the example shows, `Paper: section` if it belongs to one, and any number
 * of notes, and perhaps an exercise. Its generated section, subheadings and tables serve only readers of the folder.
 */
function readReadme(text: string): Description | undefined {
  const [heading = "", shows, ...rest] = text
    .replace(GENERATED_SECTION, "")
    .replace(EXERCISE_SECTION, "")
    .trim()
    .split(/\n{2,}/)
    .filter((paragraph) => !/^(\||## )/.test(paragraph))
    .map((paragraph) => paragraph.replace(/\n */g, " "));
  if (!heading.startsWith("# ") || shows === undefined) return undefined;
  const isPaper = (paragraph: string) => paragraph.startsWith("Paper: ");
  const paper = rest.find(isPaper)?.slice("Paper: ".length);
  return {
    title: heading.slice(2),
    shows: withoutLinks(shows),
    paper: paper && withoutLinks(paper),
    notes: rest.filter((paragraph) => !isPaper(paragraph)),
    exercise: EXERCISE_SECTION.exec(text)?.groups as Exercise | undefined,
  };
}

/** Replaces each link of a Markdown text with the result of `write`. */
export function mapLinks(markdown: string, write: (text: string, href: string) => string): string {
  return markdown.replace(/\[([^\]]*)\]\(([^)]*)\)/g, (_, text: string, href: string) =>
    write(text, href),
  );
}

/** Replaces each link of a Markdown text with its text. */
export function withoutLinks(markdown: string): string {
  return mapLinks(markdown, (text) => text);
}

/** Finds an example by its number (`2`, `02`), name or folder. */
export function findExample(examples: readonly Example[], wanted: string): Example | undefined {
  const folder = basename(wanted);
  return examples.find(
    (example) =>
      (/^\d+$/.test(wanted) && example.number === Number(wanted)) ||
      example.name === folder ||
      example.folder === folder,
  );
}

/** Searches for a word: first in names and titles, then in descriptions, then in sources. */
export function searchExamples(examples: readonly Example[], word: string): readonly Example[] {
  const wanted = word.trim().toLowerCase();
  if (wanted === "") return [];
  const fields: readonly ((example: Example) => readonly string[])[] = [
    ({ folder, title }) => [folder, title],
    ({ shows, notes, chapter }) => [shows, chapter, ...notes.map(withoutLinks)],
    ({ programs }) => programs.map(({ source }) => source),
  ];
  for (const textsOf of fields) {
    const found = examples.filter((example) =>
      textsOf(example).some((text) => text.toLowerCase().includes(wanted)),
    );
    if (found.length > 0) return found;
  }
  return [];
}
