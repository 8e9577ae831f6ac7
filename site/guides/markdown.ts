/** Renders a Markdown document of the repository as the HTML of a page. */

import { Marked } from "marked";
import { anchorOf, type Language } from "../document/document.ts";
import { highlighted } from "../document/highlight.ts";
import { isWordy, labelOf } from "../document/tables.ts";
import { escapeHtml, inline } from "../layout/layout.ts";
import type { ReadyProgram } from "../playground/programs.ts";

/** Languages by the info string of a code fence; any other is text. */
const LANGUAGES: Readonly<Record<string, Language>> = {
  ts: "typescript",
  js: "typescript",
  go: "go",
  py: "python",
  python: "python",
};

/**
 * `resolve` returns the address on the site for a relative link. A link without one becomes plain text. A code block
 * that is one of `programs` gets a link to the playground.
 */
export function renderMarkdown(
  markdown: string,
  resolve: (href: string) => string | undefined,
  programs: readonly ReadyProgram[] = [],
): string {
  const marked = new Marked({
    gfm: true,
    renderer: {
      heading({ depth, text }) {
        return `<h${depth} id="${anchorOf(text)}">${inline(text)}</h${depth}>\n`;
      },
      code({ text, lang = "" }) {
        const id = programs.find(({ source }) => source.trimEnd() === text)?.id;
        const link =
          id === undefined
            ? ""
            : `<p class="open"><a href="../playground.html#example=${id}">Open in the playground</a></p>\n`;
        return `<pre tabindex="0"><code>${highlighted(text, LANGUAGES[lang.replace(/ .*/, "")] ?? "text")}</code></pre>\n${link}`;
      },
      link({ href, tokens }) {
        const text = this.parser.parseInline(tokens);
        const target = /^(https?:|#)/.test(href) ? href : resolve(href);
        return target === undefined ? text : `<a href="${escapeHtml(target)}">${text}</a>`;
      },
      // An empty corner is no heading. A wide table must be scrollable by keyboard.
      table({ header, rows }) {
        const heads = header.map(({ text, tokens }) =>
          text === "" ? "<td></td>" : `<th>${this.parser.parseInline(tokens)}</th>`,
        );
        const cells = rows.map((row) => row.map(({ tokens }) => this.parser.parseInline(tokens)));
        const body = cells.map(
          (row) =>
            `<tr>${row.map((cell, i) => `<td${labelOf(heads[i] ?? "")}>${cell}</td>`).join("")}</tr>`,
        );
        return `<table tabindex="0"${isWordy(cells) ? ' class="stacks"' : ""}><thead><tr>${heads.join("")}</tr></thead><tbody>${body.join("\n")}</tbody></table>\n`;
      },
      html: ({ text }) => (text.startsWith("<!--") ? "" : escapeHtml(text)),
    },
  });
  return marked.parse(markdown, { async: false });
}
