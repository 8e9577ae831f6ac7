/** The colour of a program, the same in all charts. */

import type { ProgramPlan as MeasuredProgram } from "../../../src/tools/benchmark/row.ts";
import { type ColourName, colour } from "./palette.ts";

/**
 * The colour of its style (channels or a lock) if the program is ours, or else of its side (a library or a language).
 */
export function colourOf(program: MeasuredProgram): string {
  return colour(colourNameOf(program));
}

/** The colour of its style, in any language. */
export function styleColourOf({ style }: MeasuredProgram): string {
  return colour(style ?? "go");
}

/** The colours that tell programs apart, in the order in which they are handed out. */
const DISTINCT: readonly ColourName[] = [
  "go",
  "threads",
  "keyword",
  "leader",
  "teal",
  "python",
  "language",
  "rose",
  "library",
  "ink",
];

/**
 * Gives each program a colour of its own, which is its usual one unless an earlier program has that. Programs with the
 * same name are one program. If there are more programs than colours, all keep their usual ones.
 */
export function distinctColours(
  programs: readonly MeasuredProgram[],
  nameOf: (program: MeasuredProgram) => string,
): (program: MeasuredProgram) => ColourName {
  const usual = new Map(programs.map((program) => [nameOf(program), colourNameOf(program)]));
  if (usual.size > DISTINCT.length) return colourNameOf;
  const wanted = [...usual.values()];
  const free = DISTINCT.filter((each) => !wanted.includes(each));
  const given = new Map(
    [...usual].map(([name, own], i) => [name, wanted.indexOf(own) === i ? own : free.shift()]),
  );
  return (program) => given.get(nameOf(program)) ?? colourNameOf(program);
}

function colourNameOf({ name, side, style, title }: MeasuredProgram): ColourName {
  if (name.startsWith("yours")) return "leader";
  if (side === "language" && title.startsWith("Python")) return "python";
  if (side !== "ours") return side;
  return style ?? "go";
}
