/**
 * Ways to keep a program from the files of its earlier runs. Virtual time repeats the clock, the random numbers and
 * Python's process id, so a file name that is unique in real time may not be.
 */

import { existsSync, statSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { readText } from "../../tools/root.ts";
import type { Isolation, Launch } from "./driver.ts";

export interface Remedy extends Pick<Launch, "isolation"> {
  /** A clause. */
  readonly reasonForRealTime?: string;
  readonly note?: string;
}

/** A program that may leave files behind. */
export interface Suspect {
  readonly launch: Launch;
  readonly signal: AbortSignal;
  inRealTime(): Promise<Launch>;
  /** Returns the isolations to try, the mildest first. */
  isolations(): [Isolation, ...Isolation[]];
}

export function emptyFolder(isolation: Isolation): Remedy {
  const names = new Set(isolation.files.map((file) => basename(file)));
  const except = names.size === 0 ? "" : `, except for ${[...names].join(", ")}`;
  const moved = isolation.movesProgram ? ", and __file__ pointed there" : "";
  return {
    isolation,
    note: `The program finds the files of its earlier runs, so each run had an empty working folder${except}${moved}. Other settings were not read, and log files were not kept. To avoid that, keep its state in the temporary folder.`,
  };
}

/** Must be called before the program runs, since its settings are the files that it names but does not change. */
export function watchSettings(path: string, { canMoveProgram }: Launch): Suspect["isolations"] {
  const source = readText(path);
  const names = source.match(/(?<=["'`](?:\.\/)?)[\w.-]+(?=["'`])/g) ?? [];
  const findSettings = watchFiles(names);
  const findNeighbours = watchFiles(names.map((name) => join(dirname(path), name)));
  return () => {
    const mild = { files: findSettings(), movesProgram: false };
    if (!canMoveProgram || !source.includes("__file__")) return [mild];
    return [mild, { files: [...mild.files, ...findNeighbours()], movesProgram: true }];
  };
}

/** Returns a function that lists those of the files that exist and have not changed since. */
function watchFiles(files: readonly string[]): () => string[] {
  const changedAt = (file: string) => {
    const stats = existsSync(file) ? statSync(file) : undefined;
    return stats?.isFile() ? stats.ctimeMs : Number.NaN;
  };
  const before = new Map(files.map((file) => [file, changedAt(file)]));
  return () => [...before.keys()].filter((file) => changedAt(file) === before.get(file));
}
