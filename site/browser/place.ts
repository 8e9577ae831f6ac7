/** The reader's place on a page, which Back and Forward must return to. */

import { startTabFrom } from "./dom.ts";
import { recall, remember } from "./storage.ts";

export function keepPlaceInHistory(): void {
  addEntryForCurrentAddress();
  restorePlace();
  tabOnFromPlace();
}

/** A link to the current address replaces its entry in the history, so a reader who has read on needs another. */
function addEntryForCurrentAddress(): void {
  addEventListener("click", (event) => {
    const { target, defaultPrevented, ctrlKey, metaKey, shiftKey, altKey } = event;
    if (defaultPrevented || ctrlKey || metaKey || shiftKey || altKey) return;
    if ((target as Element).closest("a")?.href === location.href && hasReadOn())
      history.pushState(null, "", location.href);
  });
}

/** True if the reader has scrolled away from the place that the address names. */
function hasReadOn(): boolean {
  if (location.hash === "") return scrollY > 0;
  const section = document.getElementById(decodeURIComponent(location.hash.slice(1)));
  if (section === null) return false;
  const { top, bottom } = section.getBoundingClientRect();
  return bottom < 0 || top > innerHeight;
}

/** If the address names a section, Chromium may return to that section's heading, however far the reader had read on. */
function restorePlace(): void {
  if (!("navigation" in globalThis)) return;
  const key = () => `place-${navigation.currentEntry?.key}`;
  const save = () => remember(key(), `${scrollY}`);
  /** The browser's own result stands within `tolerance`, since it allows for a change of font. */
  const restore = (tolerance: number): void => {
    const top = Number(recall(key()) ?? scrollY);
    if (Math.abs(top - scrollY) > tolerance) scrollTo({ top, behavior: "instant" });
  };
  addEventListener("pagehide", save);
  navigation.addEventListener("navigate", save);
  // Within a page, Chromium scrolls after this event.
  navigation.addEventListener("currententrychange", ({ navigationType }) => {
    if (navigationType === "traverse") requestAnimationFrame(() => restore(0));
  });
  addEventListener("load", () => {
    if (isRevisit() && location.hash !== "") requestAnimationFrame(() => restore(innerHeight / 2));
  });
}

/** True if the page was loaded by Back, Forward or a reload, after which the browser restores the place. */
export function isRevisit(): boolean {
  const [load] = performance.getEntriesByType("navigation") as PerformanceNavigationTiming[];
  return load?.type === "back_forward" || load?.type === "reload";
}

/** After Back, the browser would start Tab at the top of the page or at the hash, and scroll there. */
function tabOnFromPlace(): void {
  let hasReturned = isRevisit();
  if ("navigation" in globalThis)
    navigation.addEventListener("navigate", ({ navigationType }) => {
      hasReturned = navigationType === "traverse";
    });
  // A click gives Tab a starting point of its own.
  addEventListener("pointerdown", () => {
    hasReturned = false;
  });
  addEventListener("keydown", ({ key }) => {
    if (key !== "Tab" || !hasReturned) return;
    hasReturned = false;
    if (document.activeElement !== document.body || scrollY === 0) return;
    const first = [
      ...document.querySelectorAll<HTMLElement>("main :is(p, li, tr, h3, .line)"),
    ].find((each) => each.checkVisibility() && each.getBoundingClientRect().top >= 0);
    if (first !== undefined) startTabFrom(first);
  });
}
