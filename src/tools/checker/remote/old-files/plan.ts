/**
 * Ways to keep a program from loading the files of its earlier runs. Virtual time repeats the clock, the random numbers
 * and Python's process id, so a file name that is unique in real time may repeat in virtual time.
 */

import { existsSync, readdirSync, type Stats, statSync } from "node:fs";
import { dirname, join } from "node:path";
import { readText } from "../../../root.ts";
import type { Run } from "../../faults/run.ts";
import type { Stage } from "../../properties/stages.ts";
import type { Isolation, Launch } from "../driver.ts";

export interface IsolationPlan extends Pick<Launch, "isolation"> {
  /** Why the check falls back to real time. It completes the sentence "The program ran in real time, because ...". */
  readonly reasonForRealTime?: string;
  readonly note?: string;
}

/**
 * The last resort: real time, in the program's own working folder. Old files may disturb that too, so its verdict
 * replaces the earlier one only if it passes.
 */
export const IN_PLACE: IsolationPlan = {
  reasonForRealTime:
    "it finds old files in its working folder, but fails in an empty one (create each folder before you use it)",
};

/** A program that may leave files behind. */
export interface FileUsingProgram {
  readonly launch: Launch;
  readonly signal: AbortSignal;
  /** The subfolders that it names, and that existed before it ran. */
  readonly subfolders: readonly string[];
  /** The files and other folders that those held. */
  readonly contents: Isolation["files"];
  inRealTime(): Promise<Launch>;
  /** Returns the isolations to try, the mildest first. */
  isolations(): [Isolation, ...Isolation[]];
}

/** A failed seed of a program, to be repeated under other conditions. */
export interface Rerun extends FileUsingProgram {
  readonly seed: number;
  /** The last stage of the failed run. */
  readonly stage: Stage;
  /** The last stage of the search, whose other runs may have left the files. */
  readonly lastStage: Stage;
  readonly maxEvents: number;
  /** Whether a run violates the same property, and on the same line if it throws. */
  readonly isSame: (run: Run) => boolean;
  /** Whether a run counts as a repeat of the failure. */
  readonly recurs: (run: Run) => boolean;
}

/** Go does not replay a seed exactly, so one pass followed by a failure may be chance. */
export const ATTEMPTS = 3;

export function hasViolation({ violation }: Run): boolean {
  return violation !== undefined;
}

export function emptyFolder(isolation: Isolation): IsolationPlan {
  const names = isolation.files.map(({ name }) => name);
  const except = names.length === 0 ? "" : `, except for ${names.join(", ")}`;
  const moved = isolation.movesProgram ? ", and __file__ pointed there" : "";
  const subfolders = isolation.subfolders?.join(", ") ?? "";
  const copies =
    subfolders === "" ? "" : ` That folder had empty copies of these subfolders: ${subfolders}.`;
  return {
    isolation,
    note: `The program finds the files of its earlier runs, so each run had an empty working folder${except}${moved}.${copies} Other settings were not read, and log files were not kept. To avoid that, keep the program's state in the temporary folder.`,
  };
}

/** Lists the folders, below the working folder or beside the program, whose paths consist of words in its source. */
export function namedSubfolders(path: string): Pick<FileUsingProgram, "subfolders" | "contents"> {
  const wordsOf = (text: string): string[] => text.match(/[\p{L}\w.-]+/gu) ?? [text];
  const words = new Set(wordsOf(readText(path)));
  // A last digit may be a node's id.
  const isNamed = (word: string) => words.has(word) || words.has(word.replace(/\d$/, ""));
  const subfolders = new Set<string>();
  const contents: Isolation["files"][number][] = [];
  const visit = (root: string, folder: string, isLink: boolean): void => {
    try {
      for (const entry of readdirSync(join(root, folder), { withFileTypes: true })) {
        const name = join(folder, entry.name);
        const child = join(root, name);
        // Links may form a cycle.
        if (!isLink && wordsOf(entry.name).every(isNamed) && statsOf(child)?.isDirectory()) {
          subfolders.add(name);
          visit(root, name, entry.isSymbolicLink());
        } else if (folder !== ".") contents.push({ path: child, name });
      }
    } catch {
      // An unreadable folder must not stop the check.
    }
  };
  for (const root of [".", dirname(path)]) visit(root, ".", false);
  return { subfolders: [...subfolders], contents };
}

/**
 * Finds the program's settings files, which an empty working folder needs copies of. They are the files that its source
 * names but that it does not change, so this must be called before the program runs.
 */
export function watchSettings(
  path: string,
  { canMoveProgram }: Launch,
): FileUsingProgram["isolations"] {
  const source = readText(path);
  const literals = source.match(/(?<=["'`])[\w.-]+(?:\/[\w.-]*)*(?=["'`])/g) ?? [];
  const names = [...new Set(literals)].filter((name) => !name.includes(".."));
  const findSettings = watchFiles(".", names);
  const findNeighbours = watchFiles(dirname(path), names);
  return () => {
    const mild = { files: findSettings(), movesProgram: false };
    if (!canMoveProgram || !source.includes("__file__")) return [mild];
    const byName = new Map([...mild.files, ...findNeighbours()].map((file) => [file.name, file]));
    return [mild, { files: [...byName.values()], movesProgram: true }];
  };
}

/** Returns a function that lists the named files, in `folder` or a named subfolder, that have not changed since. */
function watchFiles(folder: string, names: readonly string[]): () => Isolation["files"] {
  const statsIn = (name: string) => statsOf(join(folder, name));
  const subfolders = names.filter((name) => statsIn(name)?.isDirectory());
  const files = [".", ...subfolders]
    .flatMap((subfolder) => names.map((name) => join(subfolder, name)))
    .filter((name) => statsIn(name)?.isFile());
  const changedAt = new Map(files.map((name) => [name, statsIn(name)?.ctimeMs]));
  return () =>
    [...changedAt.keys()]
      .filter((name) => statsIn(name)?.ctimeMs === changedAt.get(name))
      .map((name) => ({ path: join(folder, name), name }));
}

function statsOf(path: string): Stats | undefined {
  return existsSync(path) ? statSync(path) : undefined;
}
