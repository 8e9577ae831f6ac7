/** The colour of a subject, the same in all charts. */

import type { SubjectPlan as Subject } from "../../src/measure/row.ts";
import { type ColourName, colour } from "./palette.ts";

/** The colour of its idiom, or else of its side. */
export function colourOf(subject: Subject): string {
  return colour(colourNameOf(subject));
}

/** The colour of its idiom, in any language. */
export function idiomColourOf({ idiom }: Subject): string {
  return colour(idiom ?? "go");
}

export function colourNameOf({ name, side, idiom, title }: Subject): ColourName {
  if (name.startsWith("yours")) return "leader";
  if (side === "language" && title.startsWith("Python")) return "python";
  if (side !== "ours") return side;
  return idiom ?? "go";
}
