/** The script of a guide: adds a copy button to each program and command, and scrolls the sidebar to this guide. */

import { copy, html } from "../browser/dom.ts";

for (const actions of document.querySelectorAll(".actions")) {
  const button = html("button", { type: "button", class: "quiet" }, "Copy");
  button.addEventListener("click", () => {
    copy(`${actions.previousElementSibling?.textContent}\n`, button, "Not allowed").catch(
      reportError,
    );
  });
  actions.prepend(button);
}

const sidebar = document.querySelector<HTMLElement>("nav.guides");
const current = sidebar?.querySelector<HTMLElement>("[aria-current]");
if (sidebar && current) sidebar.scrollTop = current.offsetTop - sidebar.clientHeight * 0.7;
