/** The list of all examples, as a page of the site and as examples/README.md. */

import type { Example } from "../../src/tools/cli/examples/catalogue.ts";
import { renderMarkdown } from "../guides/markdown.ts";
import { escapeHtml, inline, type Page } from "../layout/layout.ts";

const LEAD =
  "Each example is written four times: in TypeScript with goroutines, in Go, in TypeScript with threads, and in Python. The four programs solve the same problem, each in its own idiom.";

/** The sections of the paper that have examples, in its order. An example's README names one of their topics. */
const PAPER_SECTIONS = [
  {
    title: "A Raft node waits for many things at once",
    anchor: "the-raft-cluster",
    topics: ["Motivation", "The Raft cluster"],
  },
  {
    title: "Both styles carry over to TypeScript",
    anchor: "parallel-processing",
    topics: ["Parallel processing, Goroutines", "Parallel processing, Threads"],
  },
  {
    title: "The runtime decides what runs in parallel",
    anchor: "several-cores",
    topics: ["Parallel processing, Several cores"],
  },
  {
    title: "Channels gather the waiting in one place",
    anchor: "the-raft-cluster-implemented",
    topics: ["The Raft cluster implemented"],
  },
  {
    title: "Timers and votes in both styles",
    anchor: "differences",
    topics: ["The Raft cluster implemented, Differences"],
  },
];

/** The way from the paper to its examples, in Markdown. A link to an example is its folder followed by `ending`. */
function paperTable(examples: readonly Example[], paper: string, ending: string): string {
  const rows = PAPER_SECTIONS.map(({ title, anchor, topics }) => {
    const links = examples
      .filter((each) => topics.includes(each.paper ?? ""))
      .map((each) => `[${each.title}](${each.folder}${ending})`);
    return `| [${title}](${paper}#${anchor}) | ${links.join(" · ")} |`;
  });
  return `[The paper](${paper}) compares goroutines with threads, from a first goroutine to a Raft cluster. These examples go with it:

| In the paper | Examples |
|---|---|
${rows.join("\n")}`;
}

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
${renderMarkdown(paperTable(examples, "../paper.html", ".html"), (href) => href)}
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

${paperTable(examples, "../docs/paper.md", "")}

\`npm run examples -- operation-done\` runs an example and prints its four programs side by side, and
\`npm run examples -- philosophers\` searches by keyword. In a project that has installed the package, use
\`npx goroutine-kit examples\` instead.

The chapters below list all examples in reading order, which is not that of their numbers.
There is also [a work queue on NATS](nats), in TypeScript and Go, which needs a server.

${chapters.join("\n\n")}
`;
}
