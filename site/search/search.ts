/** The script of the search page. It shows results while the reader types, and keeps the query in the URL. */

import { byId, html } from "../browser/dom.ts";
import { ENTRIES, type Entry, INDEX_FILES } from "./entry.ts";
import { Finder, type Found, passageOf, splitAtTerms } from "./finder.ts";

const MAX_RESULTS = 40;

const form = byId<HTMLFormElement>("search");
const input = byId<HTMLInputElement>("query");
const area = form.elements.namedItem("in") as RadioNodeList;

/** Resolves even if the script is missing, since the other part of the index is still useful. */
function load(src: string): Promise<unknown> {
  return new Promise((resolve) => {
    const script = html("script", { src });
    script.addEventListener("load", resolve);
    script.addEventListener("error", resolve);
    document.head.append(script);
  });
}

async function openIndex(): Promise<Finder> {
  await Promise.all(Object.values(INDEX_FILES).map(load));
  return new Finder((Reflect.get(globalThis, ENTRIES) as Entry[] | undefined) ?? []);
}

let opening: Promise<Finder> | undefined;

function marked(text: string, terms: readonly string[]): (Node | string)[] {
  return splitAtTerms(text, terms).map((part, i) => (i % 2 === 1 ? html("mark", {}, part) : part));
}

function itemOf(found: Found): HTMLElement {
  const { entry, terms } = found;
  return html(
    "li",
    {},
    html("a", { href: entry.href }, ...marked(entry.title, terms)),
    html("small", {}, [entry.area, entry.parent].filter(Boolean).join(" · ")),
    html("p", {}, ...marked(passageOf(found), terms)),
  );
}

function summaryOf(count: number, query: string): string {
  if (count === 0) return `Nothing matches “${query}”. Try fewer words, or the name of a function.`;
  if (count > MAX_RESULTS) return `The first ${MAX_RESULTS} of ${count} results`;
  return count === 1 ? "1 result" : `${count} results`;
}

async function show(): Promise<void> {
  opening ??= openIndex();
  const finder = await opening;
  // Read only now, since the reader may have typed on while the index was loading.
  const query = input.value.trim();
  const found = finder.find(query).filter(({ entry }) => [entry.area, ""].includes(area.value));
  byId("summary").textContent = query === "" ? "" : summaryOf(found.length, query);
  byId("found").replaceChildren(...found.slice(0, MAX_RESULTS).map(itemOf));
}

form.addEventListener("input", () => {
  const parameters = new URLSearchParams({ q: input.value, ...(area.value && { in: area.value }) });
  history.replaceState(null, "", `?${parameters}`);
  show().catch(reportError);
});
form.addEventListener("submit", (event) => {
  event.preventDefault();
  byId("found").querySelector("a")?.focus();
});

const given = new URLSearchParams(location.search);
input.value = given.get("q") ?? "";
area.value = given.get("in") ?? "";
input.focus();
if (input.value !== "") show().catch(reportError);
