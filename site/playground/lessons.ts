/** The text of the tutorial's steps, which the playground shows above their programs. */

import { anchorOf } from "../../bench/report/document/document.ts";
import type { SiteLinks } from "../guides/links.ts";
import { renderMarkdown } from "../guides/markdown.ts";
import { inline, TUTORIAL_PAGE } from "../layout/layout.ts";
import { type Neighbour, pager } from "../layout/pager.ts";
import { type ReadyProgram, TUTORIAL_SOURCE } from "./programs.ts";

/** Adds its step to each program of the tutorial. `source` reads a file of the repository. */
export function withLessons(
  programs: readonly ReadyProgram[],
  source: (path: string) => string,
  links: SiteLinks,
): ReadyProgram[] {
  const steps = source(TUTORIAL_SOURCE)
    .split(/^## /m)
    .slice(1)
    .map((text) => {
      const title = text.slice(0, text.indexOf("\n"));
      const program = programs.find((each) => text.includes(each.source));
      const inTutorial = `${TUTORIAL_PAGE}#${anchorOf(title)}`;
      // A step that cannot run here opens in the tutorial.
      const link: Neighbour = { title, href: program ? `#example=${program.id}` : inTutorial };
      return { title, text: text.slice(title.length), program, inTutorial, link };
    });
  // The playground is at the root of the site, one folder above the tutorial.
  const render = (markdown: string): string =>
    renderMarkdown(markdown.replaceAll("](#", "](tutorial.md#"), (href) =>
      links(TUTORIAL_SOURCE, href).replace("../", ""),
    );

  return steps.flatMap(({ title, text, program, inTutorial }, i) => {
    if (program === undefined) return [];
    const [before = "", ...after] = text.split(/^```.*?^```$/ms);
    const html = `<div><p class="chapter"><a href="${inTutorial}">Tutorial</a></p><h1>${inline(title)}</h1>${render(before)}</div>
<div>${render(after.join(""))}</div>
${pager("Steps of the tutorial", steps[i - 1]?.link, steps[i + 1]?.link)}`;
    return { ...program, lesson: { id: program.id, html } };
  });
}
