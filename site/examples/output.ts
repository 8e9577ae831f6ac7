/** The recorded output of an example, as its README and its page show it. */

const MAX_LINES = 20;
const KEPT_LINES = 6;

/** Abridges a long output to its beginning. */
export function shownOutput(recorded: string): string {
  const lines = recorded.trimEnd().split("\n");
  if (lines.length <= MAX_LINES) return lines.join("\n");
  return [...lines.slice(0, KEPT_LINES), `(and ${lines.length - KEPT_LINES} more lines)`].join(
    "\n",
  );
}
