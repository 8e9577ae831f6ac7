/** The list of all examples, as a page of the site and as examples/README.md. */

import type { Example } from "../../src/cli/examples/catalogue.ts";
import { escapeHtml, inline, type Page } from "../layout/layout.ts";

const LEAD =
  "Each example is written four times: in TypeScript with goroutines, in Go, in TypeScript with threads, and in Python. The four programs solve the same problem, each in its own idiom.";

interface Chapter {
  readonly title: string;
  readonly examples: readonly Example[];
}

function chaptersOf(examples: readonly Example[]): Chapter[] {
  return [...new Set(examples.map(({ chapter }) => chapter))].map((title) => ({
    title,
    examples: examples.filter(({ chapter }) => chapter === title),
  }));
}

export function contentsPage(examples: readonly Example[]): Page {
  const chapters = chaptersOf(examples).map(
    ({ title, examples: own }) => `<section>
<h2>${escapeHtml(title)}</h2>
<ol>${own.map((each) => `<li><a href="${each.folder}.html"><b>${inline(each.title)}</b><span>${inline(each.shows)}</span></a></li>`).join("\n")}</ol>
</section>`,
  );
  return {
    file: "examples/index.html",
    title: "Learn by example",
    description: LEAD,
    kind: "contents",
    body: `<div class="intro"><h1>Learn by example</h1><p class="lead">${LEAD}</p></div>
${chapters.join("\n")}`,
  };
}

export function contentsReadme(examples: readonly Example[]): string {
  const chapters = chaptersOf(examples).map(
    ({ title, examples: own }) =>
      `## ${title}\n\n${own.map((each) => `- [${each.title}](${each.folder}): ${each.shows}`).join("\n")}`,
  );
  return `# Examples

${LEAD}

\`npm run examples -- operation-done\` runs an example and prints its four programs side by side, and
\`npm run examples -- philosophers\` searches by keyword. In a project that has installed the package, use
\`npx goroutine-kit examples\` instead.

Read them in this order, not by number. There is also [a work queue on NATS](nats), in TypeScript and Go, which needs a server.

${chapters.join("\n\n")}
`;
}
