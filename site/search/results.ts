/** Loads the search index and renders results. `root` is the relative address of the site's root, such as "../". */

import { html } from "../browser/dom.ts";
import { ENTRIES, type Entry, INDEX_FILES } from "./entry.ts";
import { Finder, type Found, passageOf, splitAtTerms } from "./finder.ts";

/** Resolves even if the script is missing, since the other part of the index is still useful. */
function load(src: string): Promise<unknown> {
  return new Promise((resolve) => {
    const script = html("script", { src });
    script.addEventListener("load", resolve);
    script.addEventListener("error", resolve);
    document.head.append(script);
  });
}

let opening: Promise<Finder> | undefined;

/** Loads the index on the first call. */
export function openIndex(root: string): Promise<Finder> {
  opening ??= Promise.all(Object.values(INDEX_FILES).map((file) => load(root + file))).then(
    () => new Finder((Reflect.get(globalThis, ENTRIES) as Entry[] | undefined) ?? []),
  );
  return opening;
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

export function summaryOf(count: number, limit: number, query: string): string {
  if (count === 0) return `Nothing matches “${query}”. Try fewer words, or the name of a function.`;
  if (count > limit) return `The first ${limit} of ${count} results`;
  return count === 1 ? "1 result" : `${count} results`;
}
