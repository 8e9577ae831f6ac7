/** Whole source files side by side. A narrow screen shows one at a time, with a tab for each. */

import type { Language } from "../../bench/report/document/document.ts";
import { highlighted } from "../../bench/report/document/highlight.ts";
import { escapeHtml } from "./layout.ts";

export interface Column {
  /** The CSS class that gives the column its colour. Of a pair, the first is "go" and the second "threads". */
  readonly kind: "go" | "threads" | "shared";
  readonly title: string;
  /** The path of the file in the repository. */
  readonly path: string;
  readonly source: string;
  readonly language: Language;
}

export function sourceColumns(columns: readonly Column[]): string {
  const tabs = columns.map(
    ({ title }, i) =>
      `<input type="radio" name="side" id="side-${i}"${i === 0 ? " checked" : ""}><label for="side-${i}">${title}</label>`,
  );
  const sections = columns.map(
    ({ kind, title, path, source, language }) =>
      `<section class="${kind}"><h2>${title} <small>${escapeHtml(path)}</small></h2><pre><code>${highlighted(source.trimEnd(), language)}</code></pre></section>`,
  );
  return `${columns.length > 1 ? `<div class="choice">${tabs.join("")}</div>` : ""}
<div class="columns">${sections.join("")}</div>`;
}
