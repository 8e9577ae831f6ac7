/** The list of all examples, as a page of the site and as examples/README.md. */

import { chaptersOf, type Example } from "../../src/tools/cli/examples/catalogue.ts";
import { escapeHtml, inline, type Page } from "../layout/layout.ts";

export const PAPER_URL = "https://github.com/LukasKiederle/seminar-compare-go";
const PAPER_TITLE = "“Compare Go Parallel Programming with Python”";

const LEAD =
  "Each example solves one problem four times: with goroutines in TypeScript and Go, and with threads in TypeScript and Python.";

/** The texts before and after the first chapter, in Markdown. */
const PATH_INTRODUCTION = `These examples mirror [${PAPER_TITLE}](${PAPER_URL}), a seminar paper by Lukas Kiederle. The first three port its short listings, and the others follow its topics.`;

function pathConclusion(ourPaper: string): string {
  return `His conclusion asks about code length and complexity, which [our own paper measures](${ourPaper}#the-amount-of-code-stays-about-the-same).`;
}

/** The terminal and the paper refer to an example by its number. */
export function numberedTitle({ number, title }: Example): string {
  return `${number}. ${title}`;
}

export function contentsPage(examples: readonly Example[]): Page {
  const itemOf = (example: Example): string => {
    const section = sectionOf(example);
    return `<li><a href="${example.folder}.html"><b>${inline(numberedTitle(example))}</b><span>${inline(example.shows)}${section ? ` <small>${escapeHtml(section)}</small>` : ""}</span></a></li>`;
  };
  const chapters = chaptersOf(examples).map(({ title, examples: own }, i) => {
    const list = `<ol>${own.map(itemOf).join("\n")}</ol>`;
    const path = `<p>${inline(PATH_INTRODUCTION)}</p>${list}<p>${inline(pathConclusion("../paper.html"))}</p>`;
    return `<section>\n<h2>${escapeHtml(title)}</h2>\n${i === 0 ? path : list}\n</section>`;
  });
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
  const linkTo = (example: Example): string => `[${numberedTitle(example)}](${example.folder})`;
  const pathOf = (own: readonly Example[]): string => `${PATH_INTRODUCTION}

| Example | What it shows | Kiederle's section |
|---|---|---|
${own.map((each) => `| ${linkTo(each)} | ${each.shows} | ${sectionOf(each)} |`).join("\n")}

${pathConclusion("../docs/paper.md")}`;
  const listOf = (own: readonly Example[]): string =>
    own.map((each) => `- ${linkTo(each)}: ${each.shows}`).join("\n");
  const chapters = chaptersOf(examples).map(
    ({ title, examples: own }, i) => `## ${title}\n\n${i === 0 ? pathOf(own) : listOf(own)}`,
  );
  return `# Examples

${LEAD}
To see the two styles side by side, type \`npm run examples -- operation-done\`. There are [more commands](#running-an-example) below.

The examples of the first chapter, the classic problems and example 14 end with an exercise: make a small edit, predict the result, and check it with \`--explore\`.

${chapters.join("\n\n")}

## Running an example

| To | Run |
|---|---|
| run an example, and print both styles side by side | \`npm run examples -- election\` |
| choose the columns, from \`ts\`, \`threads\`, \`go\` and \`py\` | \`npm run examples -- election --lang ts,go\` |
| list the ways in which it can end, under many schedules | \`npm run examples -- lock --explore\` |
| compare the length and complexity of its programs | \`npm run metrics -- examples/10-raft\` |
| search by keyword | \`npm run examples -- philosophers\` |

The *full Rafts*, which [the benchmark](../docs/benchmarks.md) measures, are different and much larger programs than the small Raft here.

In a project that has installed the package, \`npx goroutine-kit\` has the same commands. There is also
[a work queue on NATS](nats), in TypeScript and Go, which needs a server.
`;
}

/** Returns the section that an example mirrors without its author, for lists that have already named him. */
function sectionOf({ paper }: Example): string | undefined {
  return paper?.replace(/^Kiederle, /, "");
}
