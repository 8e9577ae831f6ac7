// Documents as HTML and as Markdown, with data escaped in both.
// @module-tag slow

import { describe, expect, it } from "vitest";
import {
  type Block,
  escaped,
  heading,
  list,
  listing,
  notice,
  pair,
  paragraph,
  table,
} from "../../bench/report/document/document.ts";
import { toHtml } from "../../bench/report/document/html.ts";
import { toMarkdown } from "../../bench/report/document/markdown.ts";
import { standalonePaper } from "../../site/paper/page.ts";

const documentOf = (...blocks: readonly Block[]) => ({ title: "A title", byline: "by", blocks });
const html = (...blocks: readonly Block[]) => toHtml(documentOf(...blocks));
const markdown = (...blocks: readonly Block[]) =>
  toMarkdown(documentOf(...blocks), (name) => `charts/${name}.svg`);

const evil = `<img src=x onerror="alert(1)"> & [a](b) *c* \`d\` |`;
const source = { title: "`a.ts`", language: "typescript", source: "const a = 1 < 2;" } as const;

describe("a document", () => {
  it("has a table of contents that links to its headings", () => {
    const page = html(heading(2, "The raft cluster"), paragraph("x"));
    expect(page).toContain('<a href="#the-raft-cluster">The raft cluster</a>');
    expect(page).toContain('<h2 id="the-raft-cluster">');
    expect(markdown(heading(2, "The raft cluster"))).toContain(
      "- [The raft cluster](#the-raft-cluster)",
    );
  });

  it("renders inline code and emphasis", () => {
    expect(html(paragraph("a `b` *c*"))).toContain("<p>a <code>b</code> <em>c</em></p>");
    expect(markdown(paragraph("a `b` *c*"))).toContain("a `b` *c*");
  });

  it.each<readonly [string, Block]>([
    ["a paragraph", paragraph(escaped(evil))],
    ["a list", list(escaped(evil))],
    ["a notice", notice(escaped(evil))],
    ["a table", table("c", "words", ["h"], [[escaped(evil)]])],
  ])("shows escaped data in %s literally", (_, block) => {
    const page = html(block);
    expect(page).not.toContain("<img");
    expect(page).not.toContain('href="b"');
    expect(page).toContain("&lt;img src=x onerror=");
    expect(page).toContain("*c* `d` |");
  });

  it("never passes on HTML tags, even from text that was not escaped", () => {
    expect(html(paragraph("a <script>b</script>"))).not.toContain("<script>");
    expect(html(listing({ ...source, source: "</code><script>" }))).not.toContain("<script>");
  });

  it("highlights the listings of a pair, and lets the keyboard scroll them", () => {
    const page = html(pair(source, { ...source, language: "go" }));
    expect(page).toContain('<div class="listings">');
    expect(page).toContain('<span class="hljs-keyword">const</span>');
    expect(page).toContain('<pre tabindex="0">');
    expect(markdown(pair(source, source))).toContain("```typescript\nconst a = 1 < 2;\n```");
  });

  it("aligns figures right and words left", () => {
    const rows = [["a", "b"]];
    expect(markdown(table("c", "figures", ["x", "y"], rows))).toContain("| :--- | ---: |");
    expect(markdown(table("c", "words", ["x", "y"], rows))).toContain("| :--- | :--- |");
  });

  it("loads no other files", () => {
    const page = html(heading(2, "One"), paragraph("x"), listing(source));
    const whole = standalonePaper(documentOf(heading(2, "One")), "p{}", "1;'</script>'");
    expect(page).not.toMatch(/<script|<link|@import|url\(|src=/);
    expect(whole).not.toMatch(/<link [^>]*href="(?!data:)|@import|url\(|src=/);
    expect(whole.match(/<\/script>/g)).toHaveLength(1);
  });
});
