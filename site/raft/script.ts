/** The script of a source page. A narrow screen shows one file of a pair, so it selects the one that a link leads to. */

import { isRevisit } from "../browser/place.ts";

function showTarget(scrolls: boolean): void {
  const target = document.getElementById(location.hash.slice(1));
  const column = target?.closest(".columns > section");
  const side = column?.matches(".threads") ? "side-1" : "side-0";
  const tab = column ? document.getElementById(side) : target;
  if (!(tab instanceof HTMLInputElement) || tab.checked) return;
  tab.checked = true;
  if (column && scrolls) target?.scrollIntoView();
}

showTarget(!isRevisit());
addEventListener("hashchange", () => showTarget(true));
