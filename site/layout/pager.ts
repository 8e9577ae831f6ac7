/** The links to the previous and the next page, below an example or a guide. */

import { inline } from "./layout.ts";

export interface Neighbour {
  readonly href: string;
  /** Inline Markdown. */
  readonly title: string;
}

/** `label` names the sequence of pages for screen readers. */
export function pager(
  label: string,
  previous: Neighbour | undefined,
  next: Neighbour | undefined,
): string {
  const link = (page: Neighbour | undefined, rel: string, word: string): string =>
    page === undefined
      ? "<span></span>"
      : `<a rel="${rel}" href="${page.href}"><small>${word}</small>${inline(page.title)}</a>`;
  return `<nav class="pager" aria-label="${label}">${link(previous, "prev", "Previous")}${link(next, "next", "Next")}</nav>`;
}
