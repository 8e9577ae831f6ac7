/** The search page as HTML; search.ts fills in the results. */

import { type Page, SEARCH_PAGE } from "../layout/layout.ts";
import { AREAS } from "./entry.ts";

export function searchPage(): Page {
  const choices = ["", ...AREAS].map(
    (area, i) =>
      `<input type="radio" name="in" id="in-${i}" value="${area}"${i === 0 ? " checked" : ""}><label for="in-${i}">${area || "All"}</label>`,
  );
  return {
    file: SEARCH_PAGE,
    title: "Search",
    description: "Search the guides, the examples, the paper, the API and the Rafts' source.",
    kind: "search",
    scripts: ["search.js"],
    body: `<h1>Search</h1>
<form id="search" role="search">
<input id="query" type="search" name="q" aria-label="Search" placeholder="A topic, a function or an error message" autocomplete="off" autocapitalize="off" spellcheck="false">
<div class="choice" role="radiogroup" aria-label="Where to search">${choices.join("")}</div>
</form>
<noscript><p class="notice">The search runs in your browser and needs JavaScript.</p></noscript>
<p id="summary" role="status"></p>
<ol id="found" class="found"></ol>`,
  };
}
