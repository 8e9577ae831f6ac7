// The details of a guide's HTML, and the text that the search takes from a page.

import { expect, it } from "vitest";
import { renderMarkdown } from "../../site/guides/markdown.ts";
import { clustersPage } from "../../site/live/page.ts";
import { entriesOf } from "../../site/search/sections.ts";

const render = (markdown: string): string => renderMarkdown(markdown, (href) => href);

it("keeps an option together with its dashes", () => {
  expect(render("`bench -- --out <folder>`")).toContain(
    '<code>bench -- <span class="option">--out</span> &lt;folder&gt;</code>',
  );
});

it("offers to copy a whole patch, but not an excerpt", () => {
  expect(render("```diff\n--- a/x\n+++ b/x\n```")).toContain('class="actions"');
  expect(render("```diff\n-x\n+y\n```")).not.toContain('class="actions"');
});

it("colours the lines that a patch adds and removes, but not its header", () => {
  expect(render("```diff\n--- a/x\n a - b\n-x < 1\n+y\n```")).toContain(
    '<span class="hljs-comment">--- a/x</span>\n a - b\n<del>-x &lt; 1</del>\n<ins>+y</ins>',
  );
});

it("leaves the controls of the live clusters out of the search", () => {
  const [entry] = entriesOf({ ...clustersPage(), file: "paper.html", kind: "paper" });
  expect(entry?.text).toContain("five servers");
  expect(entry?.text).not.toContain("Power off");
});
