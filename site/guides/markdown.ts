/** Renders a Markdown document of the repository as the HTML of a page. */

import { Marked } from "marked";
import { anchorOf, type Language } from "../../bench/report/document/document.ts";
import { highlighted } from "../../bench/report/document/highlight.ts";
import { isWordy, labelOf } from "../../bench/report/document/tables.ts";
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

/** The only HTML that is not escaped: a line of link targets, and the start or end of a collapsed section. */
const ANCHORS = /^(?:<a id="[\w-]+"><\/a>)+$/;
const COLLAPSIBLE = /^(?:<details>\s*<summary>[^<]*<\/summary>|<\/details>)\s*$/;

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
        return codeBlock(text, lang.replace(/ .*/, ""), id);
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
      paragraph: ({ text }) => ANCHORS.test(text) && `${text}\n`,
      html({ text }) {
        if (text.startsWith("<!--")) return "";
        return COLLAPSIBLE.test(text) ? text : escapeHtml(text);
      },
    },
  });
  return marked.parse(markdown, { async: false });
}

/** Output is styled apart from code. Programs get a row of actions, to which copying.ts adds its button. */
function codeBlock(text: string, fence: string, playgroundId: string | undefined): string {
  const language = LANGUAGES[fence];
  const code = `<pre tabindex="0"${fence === "text" ? ' class="output"' : ""}><code>${highlighted(text, language ?? "text")}</code></pre>\n`;
  if (language === undefined || !text.startsWith("import ")) return code;
  const link =
    playgroundId === undefined
      ? ""
      : `<a href="../playground.html#example=${playgroundId}">Open in the playground</a>`;
  return `${code}<p class="actions">${link}</p>\n`;
}
