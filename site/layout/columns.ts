/** Whole source files side by side. A narrow screen shows one at a time, with a tab for each. */

import { diffArrays } from "diff";
import { highlighted } from "../../bench/report/document/highlight.ts";
import { choice } from "./choice.ts";
import { languageOf } from "./languages.ts";
import { escapeHtml } from "./layout.ts";

export interface Column {
  /** The CSS class that gives the column its colour. Of a pair, the first is "go" and the second "threads". */
  readonly kind: "go" | "threads" | "shared";
  readonly title: string;
  /** The path of the file in the repository. */
  readonly path: string;
  readonly source: string;
  /** Shown folded, above the source. */
  readonly imports?: string;
  /** Adds anchors and links to the highlighted form of the source, and of the imports. */
  readonly annotate?: (code: string, html: string) => string;
  /** The heading links to the first line that contains `code`. */
  readonly landmark?: { readonly code: string; readonly title: string } | undefined;
}

export function sourceColumns(columns: readonly Column[]): string {
  const tabs = Object.fromEntries(columns.map(({ title }, i) => [i, title]));
  const rows = alignedRows(columns);
  const sections = columns.map((column, side) => {
    const { kind, title, path, source, imports, landmark } = column;
    const lines = listingOf(column, source.trimEnd()).split(/(?=<span class="line")/);
    const at = source.split("\n").findIndex((line) => landmark && line.includes(landmark.code));
    if (at >= 0) lines[at] = `<span id="landmark-${side}"></span>${lines[at]}`;
    const link = at >= 0 ? ` <a href="#landmark-${side}">${landmark?.title}</a>` : "";
    const folded = imports
      ? `<details><summary>Imports</summary><pre><code>${listingOf(column, imports)}</code></pre></details>`
      : "";
    const parts = rows?.map(
      ({ differs, lengths }) =>
        `<code${differs ? ' class="differs"' : ""}>${lines.splice(0, lengths[side]).join("")}</code>`,
    );
    return `<section class="${kind}"><h2>${title} <small>${escapeHtml(path)}</small>${link}</h2>${folded}<pre>${parts?.join("") ?? `<code>${lines.join("")}</code>`}</pre></section>`;
  });
  return `${rows ? "<p>Tinted lines differ between the two files.</p>" : ""}
${columns.length > 1 ? choice("side", tabs) : ""}
<div class="columns" style="--rows:${rows?.length ?? 1}">${sections.join("")}</div>`;
}

function listingOf({ path, annotate }: Column, code: string): string {
  const html = highlighted(code, languageOf(path));
  return annotate?.(code, html) ?? html;
}

/** Lines that start level in both columns. `lengths` counts them on each side. */
interface Row {
  readonly differs: boolean;
  readonly lengths: [number, number];
}

/** Splits a pair into equal and differing rows. Returns undefined unless most of each file is also in the other. */
function alignedRows(columns: readonly Column[]): Row[] | undefined {
  const [left = [], right = []] = columns.map(({ source }) => source.trimEnd().split("\n"));
  const rows: Row[] = [];
  let equal = 0;
  for (const { added, removed, count } of diffArrays(left, right)) {
    const previous = rows.at(-1);
    const differs = added || removed;
    if (!differs) equal += count;
    if (added && previous?.differs) previous.lengths[1] = count;
    else rows.push({ differs, lengths: [added ? 0 : count, removed ? 0 : count] });
  }
  return equal > Math.max(left.length, right.length) / 2 ? rows : undefined;
}
