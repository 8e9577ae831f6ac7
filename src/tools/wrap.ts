/**
 * Wraps long lines.
 *
 * Invariants:
 * - No piece is wider than allowed, unless it is a single character.
 * - Only spaces at a line break are removed.
 */

import { cellsOf, charactersOf } from "./cells.ts";

/**
 * Splits `line` into pieces of at most `cells`: at the last space that fits, or else after an
 * opening bracket, or else at the last character that fits. Pieces after the first are indented by
 * `indent`, but by no more than half of the width.
 */
export function wrapLine(line: string, cells: number, indent: string): string[] {
  const margin = cellsOf(indent) * 2 <= cells ? indent : "";
  const pieces: string[] = [];
  let rest = line;
  while (cellsOf(rest) > cells) {
    const head = headOf(rest, cells, pieces.length === 0 ? 0 : margin.length);
    pieces.push(head.trimEnd());
    rest = margin + rest.slice(head.length).trimStart();
  }
  return pieces.length > 0 && rest.trim() === "" ? pieces : [...pieces, rest];
}

/** Returns the part of `text` to put on this line: at least one character after the first `from`. */
function headOf(text: string, cells: number, from: number): string {
  let [head, taken] = [text.slice(0, from), cellsOf(text.slice(0, from))];
  for (const character of charactersOf(text.slice(from))) {
    taken += cellsOf(character);
    if (taken > cells && head.length > from) break;
    head += character;
  }
  const begun = text.length - text.trimStart().length;
  const space = head.lastIndexOf(" ");
  if (text[head.length] === " ") return head;
  if (space >= Math.max(from, begun)) return head.slice(0, space);
  return /^.*\w[([](?=\w)/.exec(head)?.[0] ?? head;
}

/** Wraps `text`, a single paragraph, to lines of at most `cells`. */
export function wrapText(text: string, cells: number): string {
  return wrapLine(text, cells, "").join("\n");
}
