/** The script of an example's page: adds a copy button to each program, and unfolds the section that a link leads to. */

import { copy, html } from "../browser/dom.ts";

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
