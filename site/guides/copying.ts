/** Adds a copy button to each program of a guide. */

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
