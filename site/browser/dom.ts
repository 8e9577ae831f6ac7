/** Building and updating HTML and SVG elements, and copying text. */

type Attributes = Readonly<Record<string, string | number>>;
type Children = readonly (Node | string)[];

export function html<K extends keyof HTMLElementTagNameMap>(
  tag: K,
  attributes: Attributes = {},
  ...children: Children
): HTMLElementTagNameMap[K] {
  return filled(document.createElement(tag), attributes, children);
}

export function svg<K extends keyof SVGElementTagNameMap>(
  tag: K,
  attributes: Attributes = {},
  ...children: Children
): SVGElementTagNameMap[K] {
  const element = document.createElementNS("http://www.w3.org/2000/svg", tag);
  return filled(element, attributes, children);
}

function filled<E extends Element>(element: E, attributes: Attributes, children: Children): E {
  for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, String(value));
  element.append(...children);
  return element;
}

/** The element with this id. Throws if the page has none. */
export function byId<E extends Element = HTMLElement>(id: string): E {
  const element = document.getElementById(id);
  if (element === null) throw new Error(`the page has no element #${id}`);
  return element as unknown as E;
}

/** The last values written to each element, so that a frame touches only what has changed. */
const written: WeakMap<Element, Map<string, string>> = new WeakMap();

/** Sets an attribute, or the text if the name is "text", unless it already has this value. */
export function set(element: Element, name: string, value: string): void {
  let known = written.get(element);
  if (known === undefined) {
    known = new Map();
    written.set(element, known);
  }
  if (known.get(name) === value) return;
  known.set(name, value);
  if (name === "text") element.textContent = value;
  else element.setAttribute(name, value);
}

/** For a page whose hash holds its state: lets the skip link move the focus without replacing that hash. */
export function keepHashOnSkip(): void {
  document.querySelector(".skip")?.addEventListener("click", (event) => {
    event.preventDefault();
    startTabFrom(byId("main-content"));
  });
}

/** Focuses an element that normally takes no focus, without scrolling. */
export function startTabFrom(element: HTMLElement): void {
  element.tabIndex = -1;
  element.focus({ preventScroll: true });
  element.addEventListener("blur", () => element.removeAttribute("tabindex"), { once: true });
}

/** Copies `text`, and tells on the button whether it worked. */
export async function copy(text: string, button: HTMLElement, refusal: string): Promise<void> {
  // Browsers offer the clipboard only to secure pages.
  const copying = "clipboard" in navigator ? navigator.clipboard.writeText(text) : Promise.reject();
  tell(button, await copying.then(() => "Copied").catch(() => refusal));
}

/** Shows a message on a button for a moment. */
export function tell(button: HTMLElement, message: string): void {
  button.dataset["usual"] ??= button.textContent ?? "";
  button.textContent = message;
  setTimeout(() => {
    button.textContent = button.dataset["usual"] ?? "";
  }, 2_000);
}
