/** The script of the search page. It shows results while the reader types, and keeps the query in the URL. */

import { byId } from "../browser/dom.ts";
import { itemOf, openIndex, resultsIn, summaryOf } from "./results.ts";

const MAX_RESULTS = 40;

const form = byId<HTMLFormElement>("search");
const input = byId<HTMLInputElement>("query");
const area = form.elements.namedItem("in") as RadioNodeList;

async function show(): Promise<void> {
  const { finder, notice } = await openIndex("");
  // Read only now, since the reader may have typed on while the index was loading.
  const query = input.value.trim();
  const all = finder.find(query);
  const found = all.filter(({ entry }) => [entry.area, ""].includes(area.value));
  const summary =
    found.length === 0 && all.length > 0
      ? `${notice} No results in ${area.value}, but other areas have ${resultsIn(all.length)}.`
      : summaryOf(found.length, MAX_RESULTS, query, notice);
  byId("summary").textContent = query === "" ? "" : summary.trim();
  byId("found").replaceChildren(...found.slice(0, MAX_RESULTS).map((each) => itemOf(each, "")));
}

form.addEventListener("input", () => {
  const parameters = new URLSearchParams({ q: input.value, ...(area.value && { in: area.value }) });
  history.replaceState(null, "", `?${parameters}`);
  scrollTo({ top: 0, behavior: "instant" });
  show().catch(reportError);
});
form.addEventListener("submit", (event) => {
  event.preventDefault();
  byId("found").querySelector("a")?.focus();
});

/** The place at which the reader left the page: how far down, and by which result, or -1. */
interface Place {
  readonly top: number;
  readonly result: number;
}

const links = () => [...byId("found").querySelectorAll("a")];

// On Back, the results arrive too late for the browser to restore the place among them.
addEventListener("click", ({ target }) => {
  const link = (target as Element).closest("a");
  if (link === null) return;
  history.replaceState({ top: scrollY, result: links().indexOf(link) } satisfies Place, "");
});

function restore({ top, result }: Place): void {
  scrollTo({ top, behavior: "instant" });
  links()[result]?.focus({ preventScroll: true });
}

const given = new URLSearchParams(location.search);
input.value = given.get("q") ?? "";
area.value = given.get("in") ?? "";
const place = history.state as Place | null;
if (place === null) input.focus();
if (input.value !== "")
  show()
    .then(() => place && restore(place))
    .catch(reportError);
