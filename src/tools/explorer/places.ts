/** The places of the program in stacks and reports, as a reader needs them: short, and with their lines of source. */

import { dirname, relative } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { withLongStacks } from "../../runtime/diagnostics/wait-stacks.ts";
import { attempt } from "../../runtime/platform/host.ts";
import { readUserText } from "../root.ts";
import { loopingAt, type PlainFunction } from "./notes.ts";
import { withoutInserted } from "./switcher.ts";

/** A line of a stack, without the bracket that `inspect` may add. */
const FRAME = /\n\t? {4,}at .*?(?=(?: \{|,)?$)/gm;
const FRAME_OF_NODE = /[ (]node:\S+:\d+:\d+\)?$|\((?:<anonymous>|index \d+)\)$/;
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

interface OwnFile {
  readonly name: string;
  readonly lines: readonly string[];
  /** Known only under preemption. */
  plainFunctions: readonly PlainFunction[];
}

/** The program's own files, by each spelling. */
const files = new Map<string, OwnFile>();
/** The folder of the first file, to which the names are relative. */
let home: string | undefined;
/** Its groups are the spelling, the line and the column. */
let place = /(?!)/g;

export function addOwnFile(path: string): void {
  home ??= dirname(path);
  const file = {
    name: relative(home, path),
    lines: readUserText(path).split("\n"),
    plainFunctions: [],
  };
  for (const each of spellingsOf(path)) files.set(each, file);
  const spellings = [...files.keys()].map((each) => RegExp.escape(each)).join("|");
  place = new RegExp(`(${spellings})(?:[?&]\\w+=\\w+)*:(\\d+)(:\\d+)?`, "g");
}

/** Returns the name, the number and the text of a line of the program. */
function placeAt(spelling: string, line: number): string {
  const { name, lines } = files.get(spelling) ?? {};
  return `${name}:${line}  ${lines?.[line - 1]?.trim() ?? ""}`;
}

/** Notes the plain functions of one of the program's own files, and returns their places. */
export function addPlainFunctions(path: string, functions: readonly PlainFunction[]): string[] {
  (files.get(path) as OwnFile).plainFunctions = functions;
  return functions.map(({ line }) => placeAt(path, line));
}

/** Returns the place of the plain function whose loop is at the top of a stack, if there is one. */
export function plainFunctionAt(stack: string): string | undefined {
  const [[, spelling = "", line] = []] = stack.matchAll(place);
  const found = loopingAt(files.get(spelling)?.plainFunctions ?? [], Number(line));
  return found && placeAt(spelling, found.line);
}

export function shortened(text: string): string {
  return text.replace(
    place,
    (_, file, line, column = "") => `${files.get(file)?.name}:${line}${column}`,
  );
}

/**
 * Identifies the innermost place of the program in a stack; empty if it has none. The synchronous
 * callers count too, since a program's own `check` fails all its checks at one line. Those that
 * await it come and go with the schedule.
 */
export function placeKeyOf(stack: string): string {
  const lines = stack.split("\n").flatMap((frame) => {
    const [found] = frame.matchAll(place);
    return found ? { line: `${found[1]}:${found[2]}`, awaits: /^\s+at async /.test(frame) } : [];
  });
  const direct = lines.filter(({ awaits }, at) => at === 0 || !awaits);
  return [...new Set(direct.map(({ line }) => line))].join();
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
      const before = /^\s+at /.exec(line)?.[0] ?? line.slice(0, found.index);
      return before + placeAt(found[1] ?? "", Number(found[2]));
    });
  // A recursion repeats its frame, and so does a function that is called on its own line.
  return lines.filter((line, at) => line !== lines[at - 1] || !/^\s+at /.test(line)).join("\n");
}

/** Returns the innermost place of the program in a stack, with its line of source; empty if there is none. */
export function firstPlaceIn(stack: string): string {
  const [found] = stack.matchAll(place);
  return quoted(found?.[0] ?? "");
}

/** Returns the place of the program that is running. */
export function caller(): string {
  return firstPlaceIn(stackOf(here()));
}

/** An error formats its stack only when that is read, so it is the cheap way to keep one. */
export function here(): Error | undefined {
  return withLongStacks(() => new Error(), FRAMES);
}

/** Returns the frames of `error`. A custom `Error.prepareStackTrace` may throw, or return anything. */
export function stackOf(error: unknown): string {
  return attempt(() => (error as Error).stack?.match(FRAME)?.join("")) ?? "";
}
