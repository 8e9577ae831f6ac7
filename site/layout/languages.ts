/** The languages that the site highlights. */

import type { Language } from "../../bench/report/document/document.ts";

const LANGUAGES: Readonly<Record<string, Language>> = {
  ts: "typescript",
  js: "typescript",
  go: "go",
  py: "python",
  python: "python",
};

/** `name` is the path of a file, or the info string of a code fence. */
export function languageOf(name: string): Language {
  return LANGUAGES[name.replace(/^.*\./, "")] ?? "text";
}
