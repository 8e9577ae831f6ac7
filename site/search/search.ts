/** The script of the search page. It shows results while the reader types, and keeps the query in the URL. */

import { byId } from "../browser/dom.ts";
import { itemOf, openIndex, summaryOf } from "./results.ts";

const MAX_RESULTS = 40;

const form = byId<HTMLFormElement>("search");
const input = byId<HTMLInputElement>("query");
const area = form.elements.namedItem("in") as RadioNodeList;

async function show(): Promise<void> {
  const { finder, notice } = await openIndex("");
  // Read only now, since the reader may have typed on while the index was loading.
  const query = input.value.trim();
  const found = finder.find(query).filter(({ entry }) => [entry.area, ""].includes(area.value));
  byId("summary").textContent =
    query === "" ? "" : summaryOf(found.length, MAX_RESULTS, query, notice);
  byId("found").replaceChildren(...found.slice(0, MAX_RESULTS).map((each) => itemOf(each, "")));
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
// On Back, the results arrive too late for the browser to restore the place among them.
byId("found").addEventListener("click", () => history.replaceState({ top: scrollY }, ""));

function restorePlace(): void {
  const place = history.state as { readonly top: number } | null;
  if (place !== null) scrollTo({ ...place, behavior: "instant" });
}

const given = new URLSearchParams(location.search);
input.value = given.get("q") ?? "";
area.value = given.get("in") ?? "";
input.focus();
if (input.value !== "") show().then(restorePlace).catch(reportError);
