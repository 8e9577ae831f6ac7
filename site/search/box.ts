/**
 * The script of the search box. In the header, it lists the best results while the reader types; Enter opens the search page.
 *
 * Invariant: a shortcut never scrolls the page. The style sheet brings the box into view while it has the focus.
 */

import { html } from "../browser/dom.ts";
import { keepPlaceInHistory } from "../browser/place.ts";
import { itemOf, openIndex, summaryOf } from "./results.ts";

const MAX_SUGGESTIONS = 5;

function suggestIn(form: HTMLFormElement, input: HTMLInputElement): void {
  const root = form.getAttribute("action")?.replace(/[^/]*$/, "") ?? "";
  const summary = html("p", { role: "status" }, "Searching…");
  const list = html("ol", { class: "found" });
  // Safari does not focus a clicked link. Without a tabindex, the popup would close before the click.
  const popup = html("div", { id: "suggestions", hidden: "", tabindex: -1 }, summary, list);
  form.append(popup);

  async function show(): Promise<void> {
    popup.hidden = input.value.trim() === "";
    const { finder, notice } = await openIndex(root);
    // Read again, since the reader may have typed on while the index was loading.
    const query = input.value.trim();
    const found = finder.find(query);
    const more = found.length > MAX_SUGGESTIONS ? ". Press Enter for more." : "";
    summary.textContent = summaryOf(found.length, MAX_SUGGESTIONS, query, notice) + more;
    list.replaceChildren(...found.slice(0, MAX_SUGGESTIONS).map((each) => itemOf(each, root)));
  }

  for (const type of ["input", "focus"])
    input.addEventListener(type, () => {
      show().catch(reportError);
    });
  form.addEventListener("focusout", ({ relatedTarget }) => {
    if (!form.contains(relatedTarget as Node | null)) popup.hidden = true;
  });
  // A result may be a section of this page, and Back may show this page as it was left.
  const close = () => form.querySelector<HTMLElement>(":focus")?.blur();
  list.addEventListener("click", close);
  form.addEventListener("submit", close);
  form.addEventListener("keydown", (event) => {
    if (event.isComposing) return;
    const isTyping = /^(.|Backspace)$/u.test(event.key) && !event.ctrlKey && !event.metaKey;
    if (isTyping) input.focus({ preventScroll: true });
    if (event.key !== "ArrowDown" && event.key !== "ArrowUp") return;
    event.preventDefault();
    const stops: HTMLElement[] = [input, ...list.querySelectorAll("a")];
    const next = stops.indexOf(event.target as HTMLElement) + (event.key === "ArrowDown" ? 1 : -1);
    stops.at(next % stops.length)?.focus();
  });
}

/**
 * "/" and Ctrl+K focus the box, and Escape returns the focus. The first two are captured, since typedoc would open its own
 * search, which the site hides.
 */
function addShortcuts(form: HTMLFormElement, input: HTMLInputElement): void {
  let origin: HTMLElement | null = null;
  form.addEventListener("focusin", ({ relatedTarget }) => {
    if (!form.contains(relatedTarget as Node | null)) origin = relatedTarget as HTMLElement | null;
  });
  form.addEventListener("keydown", (event) => {
    if (event.key !== "Escape" || event.isComposing) return;
    // The browser would also clear the query.
    event.preventDefault();
    (event.target as HTMLElement).blur();
    origin?.focus({ preventScroll: true });
  });
  const onKey = (event: KeyboardEvent): void => {
    const { key, ctrlKey, metaKey, altKey } = event;
    const target = event.target as HTMLElement;
    const isSlash = key === "/" && !ctrlKey && !metaKey && target !== input;
    const isShortcut = isSlash || (key === "k" && (ctrlKey || metaKey));
    if (!isShortcut || altKey || target.isContentEditable) return;
    event.preventDefault();
    event.stopPropagation();
    input.focus({ preventScroll: true });
    input.select();
  };
  addEventListener("keydown", onKey, { capture: true });
}

// Every page has this script, and a result may be a section of the same page.
keepPlaceInHistory();

const box = document.querySelector<HTMLInputElement>('form[role="search"] input');
if (box?.form) {
  // The search page has its box above the results instead.
  if (box.closest("header") !== null) suggestIn(box.form, box);
  addShortcuts(box.form, box);
}
