/**
 * Splits the four programs of an example into matching steps, so that the terminal, the README and
 * the site can align them.
 *
 * `steps.txt` has a paragraph for each step. Its first line is the note for the reader. Then comes,
 * for each language, the text at which the step begins in that program. It ends where the next step
 * begins:
 *
 *     Main waits for the signal.
 *     ts: await operationDone.recv
 *     go: <-operationDone
 *
 * A paragraph may have three more lines:
 * - `title: …` begins a section of a long example.
 * - `readme: yes` selects the step for the README's listings. If no step has it, they show the whole programs.
 * - `differs: yes` marks every step of a long example in which the styles differ. The terminal leaves out the other
 *   steps, and the site folds the sections that have no such step.
 *
 * Invariant: the imports and the lines of all steps, in order, are the whole program.
 */

import { existsSync } from "node:fs";
import { join } from "node:path";
import { readText } from "../../root.ts";
import type { Example, LanguageName, Program, Warn } from "./catalogue.ts";

export interface Step {
  /** A sentence; empty for the imports before the first step. */
  readonly text: string;
  /** The title of the section that begins here. */
  readonly title: string | undefined;
  /** Whether it belongs to the excerpt in the README. */
  readonly isKey: boolean;
  /** Whether it is marked as one in which the styles differ. */
  readonly differs: boolean;
  /** The lines by language; a step may have none in some languages. */
  readonly code: Readonly<Partial<Record<LanguageName, string>>>;
}

export class StepError extends Error {
  override readonly name = "StepError";
}

interface Written {
  readonly text: string;
  readonly starts: ReadonlyMap<string, string>;
}

/**
 * The steps of an example, or its whole programs as one step if it has no `steps.txt`.
 *
 * @throws {StepError} if a program no longer matches its steps. With `warn`, the whole programs are returned instead.
 */
export function stepsOf(root: string, example: Example, warn?: Warn): readonly Step[] {
  const file = join(root, "examples", example.folder, "steps.txt");
  try {
    return split(example, existsSync(file) ? readSteps(readText(file)) : []);
  } catch (error) {
    if (warn === undefined || !(error instanceof StepError)) throw error;
    warn(`${error.message}; the programs are shown whole, without steps`);
    return split(example, []);
  }
}

/** True for an example that marks all the steps in which its styles differ, so that those can stand for the whole. */
export function isLong(steps: readonly Step[]): boolean {
  return steps.some(({ differs }) => differs);
}

function split(example: Example, written: readonly Written[]): readonly Step[] {
  const parts = example.programs.map((program) => ({
    name: program.language.name,
    code: partsOf(example, program, written),
  }));
  return [{ text: "", starts: new Map<string, string>() }, ...written].map(
    ({ text, starts }, i) => ({
      text,
      title: starts.get("title"),
      isKey: starts.has("readme"),
      differs: starts.has("differs"),
      code: Object.fromEntries(
        parts.flatMap(({ name, code }) => (code[i] ? [[name, code[i]] as const] : [])),
      ),
    }),
  );
}

function readSteps(text: string): Written[] {
  return text
    .trim()
    .split(/\n{2,}/)
    .map((paragraph) => {
      const [sentence = "", ...lines] = paragraph.split("\n");
      const starts = lines.map((line): [string, string] => {
        const [, name = "", start = ""] = /^(\w+): (.*)$/.exec(line) ?? [];
        return [name, start.replaceAll("\\n", "\n").replaceAll("\\t", "\t")];
      });
      return { text: sentence, starts: new Map(starts) };
    });
}

/** The program split into its imports and its steps, without its opening comment, which the page shows as text. */
function partsOf(
  { folder }: Example,
  { file, source, language }: Program,
  written: readonly Written[],
): (string | undefined)[] {
  const code = source.slice(openingOf(source).length);
  let from = -1;
  const places = written.map(({ starts, text }) => {
    const start = starts.get(language.name);
    if (start === undefined) return undefined;
    const at = code.indexOf(start, from + 1);
    if (at === -1)
      throw new StepError(`examples/${folder}: ${file} has no \`${start}\` for the step "${text}"`);
    from = at;
    return code.lastIndexOf("\n", at) + 1;
  });
  return [0, ...places].map((place, i) => {
    if (place === undefined) return undefined;
    const next = places.slice(i).find((other) => other !== undefined) ?? code.length;
    return code.slice(place, next).replace(/^\n+|\s+$/g, "");
  });
}

/** Returns the comment at the top of a program. */
export function openingOf(source: string): string {
  return /^(?:\/\/[^\n]*\n)+|^"""[\s\S]*?"""\n/.exec(source)?.[0] ?? "";
}
