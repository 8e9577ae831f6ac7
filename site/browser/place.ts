/**
 * Restores the reader's place when Back or Forward stays on the page. If the page was opened at a section, Chromium itself
 * returns to that section's heading, however far the reader had read on.
 */
export function keepPlaceInHistory(): void {
  if (!("navigation" in globalThis)) return;
  const tops = new Map<string | undefined, number>();
  let top: number | undefined;
  navigation.addEventListener("navigate", ({ navigationType, destination }) => {
    tops.set(navigation.currentEntry?.key, scrollY);
    top = navigationType === "traverse" ? tops.get(destination.key) : undefined;
  });
  addEventListener("hashchange", () => {
    if (top !== undefined) scrollTo({ top, behavior: "instant" });
  });
}
