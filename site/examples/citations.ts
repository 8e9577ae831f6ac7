/**
 * Finds the section of the paper that each example belongs to: the first one that links to it.
 *
 * The READMEs take their section titles from here, so a title follows when the paper changes.
 */

import { anchorOf } from "../../bench/report/document/document.ts";

export interface Citation {
  readonly title: string;
  readonly anchor: string;
}

/** Returns the sections by the folder of the example, in the order of the paper. `paper` is its Markdown. */
export function citationsIn(paper: string): ReadonlyMap<string, Citation> {
  const citations = new Map<string, Citation>();
  for (const section of paper.split(/^#{2,} /m).slice(1)) {
    const title = section.slice(0, section.indexOf("\n"));
    for (const [, folder = ""] of section.matchAll(/\]\([./]*examples\/(\d\d-[\w-]+)/g)) {
      if (!citations.has(folder)) citations.set(folder, { title, anchor: anchorOf(title) });
    }
  }
  return citations;
}
