/**
 * Extracts listings from the source files, so that the paper always shows the current code.
 *
 * Invariant: a listing is contiguous, complete source text.
 */

import type { Language, Listing } from "../document/document.ts";
import type { Material } from "../material.ts";

class ExcerptError extends Error {
  override readonly name = "ExcerptError";

  constructor(path: string, member: string) {
    super(`${path} has no ${member}: the paper's listing of it has to name another`);
  }
}

const LANGUAGES: Readonly<Record<string, Language>> = { ts: "typescript", go: "go", py: "python" };

/** The lines from the one that contains `from` up to, but not including, the one that contains `until`, or else to the end. */
export function linesListing(
  material: Material,
  path: string,
  title: string,
  from: string,
  until?: string,
): Listing {
  const text = material.source(path);
  const start = text.indexOf(from);
  if (start === -1) throw new ExcerptError(path, from);
  const end = until === undefined ? text.length : text.indexOf(until, start + from.length);
  if (end === -1) throw new ExcerptError(path, until as string);
  const lines = text.slice(lineStart(text, start), lineStart(text, end)).trimEnd().split("\n");
  const indents = lines.filter((line) => line.trim() !== "").map((line) => /^\s*/.exec(line)?.[0]);
  const least = Math.min(...indents.map((indent) => indent?.length ?? 0));
  const source = lines.map((line) => line.slice(least)).join("\n");
  return { title, language: LANGUAGES[path.replace(/^.*\./, "")] ?? "text", source };
}

function lineStart(text: string, at: number): number {
  return text.lastIndexOf("\n", at) + 1;
}
