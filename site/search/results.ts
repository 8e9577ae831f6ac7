/** Loads the search index and renders results. `root` is the relative address of the site's root, such as "../". */

import { html } from "../browser/dom.ts";
import { ENTRIES, type Entry, INDEX_FILES } from "./entry.ts";
import { Finder, type Found, passageOf, splitAtTerms } from "./finder.ts";

/** The scripts that have loaded or are loading. One that fails is forgotten, so that the next search asks for it again. */
const loads: Map<string, Promise<boolean>> = new Map();

function load(src: string): Promise<boolean> {
  const loading =
    loads.get(src) ??
    new Promise((resolve) => {
      const script = html("script", { src });
      script.addEventListener("load", () => resolve(true));
      script.addEventListener("error", () => {
        loads.delete(src);
        script.remove();
        resolve(false);
      });
      document.head.append(script);
    });
  loads.set(src, loading);
  return loading;
}

export interface Index {
  readonly finder: Finder;
  /** Says which part did not load; empty if both did. */
  readonly notice: string;
}

let [finder, indexed] = [new Finder([]), 0];

/** Loads the parts of the index that are still missing. Either is useful without the other. */
export async function openIndex(root: string): Promise<Index> {
  const [hasPages, hasApi] = await Promise.all([
    load(root + INDEX_FILES.pages),
    load(root + INDEX_FILES.api),
  ]);
  const entries = (Reflect.get(globalThis, ENTRIES) as Entry[] | undefined) ?? [];
  if (entries.length > indexed) [finder, indexed] = [new Finder(entries), entries.length];
  if (!hasPages)
    return {
      finder,
      notice: "The search index did not load. Check the connection, and type again.",
    };
  return { finder, notice: hasApi ? "" : "The index of the API reference did not load." };
}

function marked(text: string, terms: readonly string[]): (Node | string)[] {
  return splitAtTerms(text, terms).map((part, i) => (i % 2 === 1 ? html("mark", {}, part) : part));
}

export function itemOf(found: Found, root: string): HTMLElement {
  const { entry, terms } = found;
  return html(
    "li",
    {},
    html("a", { href: root + entry.href }, ...marked(entry.title, terms)),
    html("small", {}, [entry.area, entry.parent].filter(Boolean).join(" · ")),
    html("p", {}, ...marked(passageOf(found), terms)),
  );
}

export function resultsIn(count: number): string {
  return count === 1 ? "1 result" : `${count} results`;
}

export function summaryOf(count: number, limit: number, query: string, notice: string): string {
  if (count === 0)
    return notice || `Nothing matches “${query}”. Try fewer words, or the name of a function.`;
  return `${notice} ${count > limit ? `The first ${limit} of ` : ""}${resultsIn(count)}`.trim();
}
