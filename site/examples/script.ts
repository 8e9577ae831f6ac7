/**
 * The script of an example's page: keeps the reader's choice of programs, adds a copy button to each program, and unfolds
 * the section that a link leads to.
 */

import { copy, html } from "../browser/dom.ts";
import { recall, remember } from "../browser/storage.ts";

for (const tab of document.querySelectorAll<HTMLInputElement>(".choice input")) {
  const key = `examples-${tab.name}`;
  if (recall(key) === tab.id) tab.checked = true;
  tab.addEventListener("click", () => remember(key, tab.id));
}

for (const head of document.querySelectorAll<HTMLElement>(".heads > [class]")) {
  const language = head.className;
  const button = html("button", { type: "button", class: "quiet copy" }, "Copy");
  button.addEventListener("click", () => {
    const parts = [...document.querySelectorAll(`.row:not(.prints) > pre.${language}`)];
    const program = parts.map(({ textContent }) => textContent).filter((text) => text !== "");
    copy(`${program.join("\n\n")}\n`, button, "Not allowed").catch(reportError);
  });
  head.querySelector("h2")?.after(button);
}

function unfoldTarget(): void {
  document.getElementById(location.hash.slice(1))?.closest("details")?.setAttribute("open", "");
}

unfoldTarget();
addEventListener("hashchange", unfoldTarget);
