/** Highlights code when the site is built. It adds CSS classes; the style sheet defines their colours. */

import hljs from "highlight.js/lib/core";
import go from "highlight.js/lib/languages/go";
import plaintext from "highlight.js/lib/languages/plaintext";
import python from "highlight.js/lib/languages/python";
import typescript from "highlight.js/lib/languages/typescript";
import type { Language } from "./document.ts";

hljs.registerLanguage("typescript", typescript);
hljs.registerLanguage("go", go);
hljs.registerLanguage("python", python);
hljs.registerLanguage("plaintext", plaintext);

/**
 * The source as escaped HTML. Each line of code is an element with its indentation as a CSS variable, so that wrapped
 * lines continue at the same indentation. Plain text does not wrap.
 *
 * @param differing the numbers, from 0, of the lines that get the class `differs`
 */
export function highlighted(
  source: string,
  language: Language,
  differing?: ReadonlySet<number>,
): string {
  if (language === "text") return hljs.highlight(source, { language: "plaintext" }).value;
  const open: string[] = [];
  const lines = hljs.highlight(source, { language }).value.split("\n");
  return lines
    .map((line, i) => {
      // The element of a multi-line comment or string is closed at the end of each line and reopened.
      const reopened = open.join("");
      for (const [tag] of line.matchAll(/<\/?span[^>]*>/g))
        if (tag === "</span>") open.pop();
        else open.push(tag);
      const columns = /^\s*/.exec(line)?.[0].replaceAll("\t", "    ").length ?? 0;
      const end = "</span>".repeat(open.length) + (i < lines.length - 1 ? "\n" : "");
      return `<span class="line${differing?.has(i) ? " differs" : ""}" style="--indent:${columns}">${reopened}${line}${end}</span>`;
    })
    .join("");
}
