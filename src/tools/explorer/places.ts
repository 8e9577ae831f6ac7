/** The places of the program in stacks and reports, as a reader needs them: short, and with their lines of source. */

import { dirname, relative } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { withLongStacks } from "../../runtime/diagnostics/wait-stacks.ts";
import { attempt } from "../../runtime/platform/host.ts";
import { readUserText } from "../root.ts";
import { withoutInserted } from "./switcher.ts";

/** A line of a stack, without the bracket that `inspect` may add. */
const FRAME = /\n[ \t]+at .*?(?=(?: \{|,)?$)/gm;
const FRAME_OF_NODE = /[ (]node:|\(<anonymous>\)|\(index \d+\)/;
/** Enough to get past the frames of the library. */
const FRAMES = 30;

/** A stack names a file of CommonJS by its path, and an ES module by its URL. */
const spellingsOf = (path: string): string[] => [pathToFileURL(path).href, path];

/** The folder `src` or `dist`. */
const LIBRARY = spellingsOf(fileURLToPath(new URL("../..", import.meta.url)));

/** Reports whether a path, a URL or a frame is of this copy of the library. */
export function isInLibrary(text: string): boolean {
  return LIBRARY.some((folder) => text.includes(folder) && !text.includes(`${folder}examples`));
}

/** The program's own files, by each spelling. */
const files = new Map<string, { readonly name: string; readonly lines: readonly string[] }>();
/** The folder of the first file, to which the names are relative. */
let home: string | undefined;
/** Its groups are the spelling, the line and the column. */
let place = /(?!)/g;

export function addOwnFile(path: string): void {
  home ??= dirname(path);
  const file = { name: relative(home, path), lines: readUserText(path).split("\n") };
  for (const each of spellingsOf(path)) files.set(each, file);
  const spellings = [...files.keys()].map((each) => RegExp.escape(each)).join("|");
  place = new RegExp(`(${spellings})(?:[?&]\\w+=\\w+)*:(\\d+)(:\\d+)?`, "g");
}

export function shortened(text: string): string {
  return text.replace(
    place,
    (_, file, line, column = "") => `${files.get(file)?.name}:${line}${column}`,
  );
}

/** Returns the distinct lines of the program that `text` names, such as "shop.ts:7". */
export function placesIn(text: string): string[] {
  const all = text.matchAll(place).map(([, file = "", line]) => `${files.get(file)?.name}:${line}`);
  return [...new Set(all)];
}

/** Leaves out the frames of Node and of the library, which vary with the schedule, and the code of switch points. */
export function withOwnFrames(text: string, format: (frame: string) => string = shortened): string {
  return withoutInserted(text).replace(FRAME, (frame) =>
    isInLibrary(frame) || FRAME_OF_NODE.test(frame) ? "" : format(frame),
  );
}

/** Like `withOwnFrames`, but follows each place in the program with its line of source. */
export function quoted(text: string): string {
  const lines = withOwnFrames(text, String)
    .split("\n")
    .map((line) => {
      const [found] = line.matchAll(place);
      if (found?.[3] === undefined) return shortened(line);
      const { name, lines } = files.get(found[1] ?? "") ?? {};
      const before = /^\s+at /.exec(line)?.[0] ?? line.slice(0, found.index);
      return `${before}${name}:${found[2]}  ${lines?.[Number(found[2]) - 1]?.trim() ?? ""}`;
    });
  // A recursion repeats its frame, and so does a function that is called on its own line.
  return lines.filter((line, at) => line !== lines[at - 1] || !/^\s+at /.test(line)).join("\n");
}

/** Returns the quoted line of the program that is running; empty if none is. */
export function caller(): string {
  const [found] = stackOf(here()).matchAll(place);
  return quoted(found?.[0] ?? "");
}

/** An error formats its stack only when that is read, so it is the cheap way to keep one. */
export function here(): Error | undefined {
  return withLongStacks(() => new Error(), FRAMES);
}

/** Returns the frames of `error`. A custom `Error.prepareStackTrace` may throw, or return anything. */
export function stackOf(error: unknown): string {
  return attempt(() => (error as Error).stack?.match(FRAME)?.join("")) ?? "";
}
