/** The colour of a subject, the same in all charts. */

import type { SubjectPlan as Subject } from "../../../src/tools/benchmark/row.ts";
import { type ColourName, colour } from "./palette.ts";

/**
 * The colour of its style (channels or a lock) if the program is ours, or else of its side (a library or a language).
 */
export function colourOf(subject: Subject): string {
  return colour(colourNameOf(subject));
}

/** The colour of its style, in any language. */
export function styleColourOf({ idiom: style }: Subject): string {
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
 * Gives each program a colour of its own, which is its usual one unless an earlier program has that. Subjects with the
 * same name are one program. If there are more programs than colours, all keep their usual ones.
 */
export function distinctColours(
  subjects: readonly Subject[],
  nameOf: (subject: Subject) => string,
): (subject: Subject) => ColourName {
  const usual = new Map(subjects.map((subject) => [nameOf(subject), colourNameOf(subject)]));
  if (usual.size > DISTINCT.length) return colourNameOf;
  const wanted = [...usual.values()];
  const free = DISTINCT.filter((each) => !wanted.includes(each));
  const given = new Map(
    [...usual].map(([name, own], i) => [name, wanted.indexOf(own) === i ? own : free.shift()]),
  );
  return (subject) => given.get(nameOf(subject)) ?? colourNameOf(subject);
}

function colourNameOf({ name, side, idiom: style, title }: Subject): ColourName {
  if (name.startsWith("yours")) return "leader";
  if (side === "language" && title.startsWith("Python")) return "python";
  if (side !== "ours") return side;
  return style ?? "go";
}
