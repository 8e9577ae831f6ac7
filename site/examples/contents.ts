/** The list of all examples, as a page of the site and as examples/README.md. */

import type { Example } from "../../src/tools/cli/examples/catalogue.ts";
import {
  PATH,
  PATH_INTRODUCTION,
  PATH_SEQUEL,
  PATH_TITLE,
  SEQUEL,
} from "../../src/tools/cli/examples/paper-path.ts";
import { renderMarkdown } from "../guides/markdown.ts";
import { escapeHtml, inline, type Page } from "../layout/layout.ts";

const LEAD =
  "Each example solves one problem four times: with goroutines in TypeScript and Go, and with threads in TypeScript and Python.";

/** The path through the student's paper, in Markdown. A link to an example is its folder followed by `ending`. */
function pathTable(examples: readonly Example[], ending: string): string {
  const linkTo = (name: string): string => {
    const { title, folder } = examples.find((each) => each.name === name) as Example;
    return `[${title}](${folder}${ending})`;
  };
  const rows = Object.entries(PATH).flatMap(([section, stops]) =>
    stops.map(
      ({ part, example }, i) => `| ${i === 0 ? section : ""} | ${part} | ${linkTo(example)} |`,
    ),
  );
  return `## ${PATH_TITLE}

${PATH_INTRODUCTION}

| Section | Listing or topic | Our example |
|---|---|---|
${rows.join("\n")}

${PATH_SEQUEL} ${SEQUEL.map(linkTo).join(" · ")}`;
}

function chaptersOf(examples: readonly Example[]): { title: string; examples: Example[] }[] {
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
<div class="path">${renderMarkdown(pathTable(examples, ".html"), (href) => href)}</div>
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

${pathTable(examples, "")}

## Running an example

| To | Run |
|---|---|
| run an example, and print both styles side by side | \`npm run examples -- election\` |
| choose the columns, from \`ts\`, \`threads\`, \`go\` and \`py\` | \`npm run examples -- election --lang ts,go\` |
| compare the length and complexity of its programs | \`npm run metrics -- examples/27-raft\` |
| search by keyword | \`npm run examples -- philosophers\` |

In a project that has installed the package, \`npx goroutine-kit\` has the same commands. The chapters below are in reading
order; the number of a folder only identifies it. There is also [a work queue on NATS](nats), in TypeScript and Go, which
needs a server.

${chapters.join("\n\n")}
`;
}
