/** The programs available in the playground: its own, those of the tutorial, and the examples that can run in it. */

import type { Example, Program } from "../../src/tools/cli/examples/catalogue.ts";
import { editedBy, exerciseLesson } from "../examples/exercise.ts";

export interface ReadyProgram {
  /** The name in the URL. */
  readonly id: string;
  readonly title: string;
  readonly source: string;
  /** The initial seed, chosen to show what the program is about. */
  readonly seed?: number;
  /** Its step in the tutorial, which has the program's id, or its exercise, which a link must name. */
  readonly lesson?: { readonly id: string; readonly html: string };
}

export const TUTORIAL_SOURCE = "docs/tutorial.md";

const STARTERS: readonly (Omit<ReadyProgram, "source"> & { readonly path?: string })[] = [
  { id: "two-tellers", title: "Two tellers", seed: 1 },
  { id: "first-answer", title: "First answer wins", seed: 2 },
  { id: "philosophers", title: "Philosophers", seed: 1 },
  { id: "worker-pool", title: "Worker pool", seed: 2 },
  { id: "lost-update", title: "Threads" },
  {
    id: "paper",
    title: "Kiederle’s first listing",
    seed: 1,
    path: "examples/01-goroutine/goroutine.ts",
  },
];

/** The programs linked on the page. `source` reads a file of the repository. */
export function starters(source: (path: string) => string): ReadyProgram[] {
  return STARTERS.map(({ path, ...starter }) => ({
    ...starter,
    source: source(path ?? `site/playground/programs/${starter.id}.ts`),
  }));
}

/** The program at the top of the README, with the output that stands below it. The home page opens with it. */
export function readmeProgram(
  source: (path: string) => string,
): ReadyProgram & { readonly output: string } {
  const [, code, output] =
    /^```ts\n([^`]*)```\s+```text\n([^`]*)\n```/m.exec(source("README.md")) ?? [];
  if (code === undefined || output === undefined)
    throw new Error("README.md has no program followed by its output");
  return { id: "readme", title: "Timeout", source: code, output };
}

/** The longer program of the home page. */
export function firstProgram(source: (path: string) => string): ReadyProgram {
  return { id: "first", title: "Batches", source: source("site/front/first.ts") };
}

/** All programs of the tutorial. `source` reads a file of the repository. */
export function tutorialListings(source: (path: string) => string): ReadyProgram[] {
  const blocks = source(TUTORIAL_SOURCE).matchAll(/^```ts(?: leaks)?\n(.*?)^```$/gms);
  return [...blocks].map(([, code = ""], i) => ({
    id: `tutorial-${i + 1}`,
    title: "Tutorial",
    source: code,
  }));
}

/** Those that can run in the playground. */
export function tutorialPrograms(source: (path: string) => string): ReadyProgram[] {
  return tutorialListings(source).filter((each) => whyUnplayable(each.source) === undefined);
}

/** What the playground lacks, by the code that needs it in our examples and tutorial. The first match counts. */
const UNSUPPORTED: readonly (readonly [code: RegExp, reason: string])[] = [
  [
    /from "goroutine-kit\/(parallel|threading\/os)"/,
    "it needs worker threads, and the playground simulates a single event loop",
  ],
  [
    /from "goroutine-kit\/testing"/,
    "it starts a simulation, and the playground cannot run one inside its own",
  ],
  [/from "node:|\bprocess\.\w/, "it uses parts of Node that a web page lacks"],
];

/** Why the playground cannot run one of our TypeScript programs; undefined if it can. */
export function whyUnplayable(source: string): string | undefined {
  return UNSUPPORTED.find(([code]) => code.test(source))?.[1];
}

/** Under many seeds, goroutines rarely overlap: one worker takes every job, and nobody waits for a lock. */
export const EXAMPLE_SEED = 1;

/** The program of an example for the playground; undefined if it cannot run there. */
export function playable(example: Example, program: Program): ReadyProgram | undefined {
  const { language, source } = program;
  if (!program.file.endsWith(".ts") || whyUnplayable(source) !== undefined) return undefined;
  const id = language.name === "ts" ? example.folder : `${example.folder}.${language.name}`;
  const ready = { id, title: example.title, source, seed: EXAMPLE_SEED };
  const { exercise } = example;
  if (exercise === undefined || program !== editedBy(exercise, example)) return ready;
  return { ...ready, lesson: exerciseLesson(exercise, example) };
}
