/**
 * Extracts listings from the source files, so that the paper always shows the current code.
 *
 * Invariant: a listing is contiguous, complete source text.
 */

import type { Listing } from "../../bench/report/document/document.ts";
import { languageOf } from "../layout/languages.ts";
import type { PageData } from "../page-data.ts";

/**
 * The lines from the one that contains `from` up to, but not including, the one that contains `until`, or else to the
 * end. If an edit has removed either text and `pageData.warn` is set, the listing is the whole file.
 */
export function linesListing(
  pageData: PageData,
  path: string,
  title: string,
  from: string,
  until?: string,
): Listing {
  const language = languageOf(path);
  const text = sourceOrEmpty(pageData, path);
  const start = text.indexOf(from);
  const end = until === undefined ? text.length : text.indexOf(until, start + from.length);
  if (start === -1 || end === -1) {
    const missing = start === -1 ? from : (until as string);
    if (pageData.warn === undefined)
      throw new Error(`${path} has no ${missing}: the paper's listing of it has to name another`);
    pageData.warn(
      `${path} no longer contains ${JSON.stringify(missing)}; the paper shows the whole file`,
    );
    return { title, language, source: text };
  }
  const lines = text.slice(lineStart(text, start), lineStart(text, end)).trimEnd().split("\n");
  const indents = lines.filter((line) => line.trim() !== "").map((line) => /^\s*/.exec(line)?.[0]);
  const least = Math.min(...indents.map((indent) => indent?.length ?? 0));
  const source = lines.map((line) => line.slice(least)).join("\n");
  return { title, language, source };
}

function sourceOrEmpty({ source }: PageData, path: string): string {
  try {
    return source(path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return "";
    throw error;
  }
}

function lineStart(text: string, at: number): number {
  return text.lastIndexOf("\n", at) + 1;
}
