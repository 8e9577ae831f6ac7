/**
 * Fits the code of the examples into a width. A long line breaks where a programmer would break it: after the head of a
 * `for` or an `if`, or else at the outermost list or operator.
 *
 * Invariant: a line breaks elsewhere, such as inside a string, only if no such place fits.
 */

import { cellsOf, expandTabs } from "../../cells.ts";
import { wrapLine } from "../../wrap.ts";

const TAB_STOP = 4;
const CONTINUATION = "  ";

/** A comment of several lines, or a docstring. */
const PARAGRAPH = /^( *(?:\/\/|#) ).*(?:\n\1.*)+|^ *"""[^"]*"""/gm;
/** The beginning of a line of prose. Its first group is what each further line repeats. */
const PROSE = /^( *(?:\/\/ |# |(?=""")))/;
const STRING = /(["'`])(?:\\.|(?!\1).)*\1/g;
const TRAILING_COMMENT = /(?<= (?:\/\/|#) ).*/;

/** Returns the lines of `code`, none of them wider than `cells`. */
export function fitCode(code: string, cells: number): string[] {
  return linesOf(code, cells).flatMap((line) => fitLine(line, cells));
}

/** Reports whether `code` fits without a break in anything but its comments. */
export function fitsWhole(code: string, cells: number): boolean {
  return linesOf(code, cells).every((line) => PROSE.test(line) || cellsOf(line) <= cells);
}

/**
 * Joins the lines of each comment that is too wide, since wrapping them one by one would leave
 * every other line short.
 */
function linesOf(code: string, cells: number): string[] {
  const lines = code.trimEnd().split("\n");
  return lines
    .map((line) => expandTabs(line, TAB_STOP))
    .join("\n")
    .replace(PARAGRAPH, (comment) =>
      comment.split("\n").some((line) => cellsOf(line) > cells)
        ? comment.replace(/\n *(?:\/\/ |# )?/g, " ")
        : comment,
    )
    .split("\n");
}

function fitLine(line: string, cells: number, margin = indentOf(line) + CONTINUATION): string[] {
  if (cellsOf(line) <= cells) return [line];
  const [, marker] = PROSE.exec(line) ?? [];
  if (marker !== undefined) return wrapLine(line, cells, marker);
  const restAfter = ({ at }: Break): string => margin + line.slice(at).trimStart();
  const possible = breaksOf(line).filter(
    ({ at }) => at > margin.length && cellsOf(line.slice(0, at)) <= cells,
  );
  const depth = Math.min(...possible.map((each) => each.depth));
  const within = (wanted: number): Break[] => possible.filter((each) => each.depth === wanted);
  const isEnough = (each: Break): boolean => cellsOf(restAfter(each)) <= cells;
  const best = [...within(depth), ...within(depth + 1)].find(isEnough) ?? within(depth).at(-1);
  if (best === undefined) return wrapLine(line, cells, margin);
  return [line.slice(0, best.at), ...fitLine(restAfter(best), cells, margin)];
}

const indentOf = (line: string): string => /^ */.exec(line)?.[0] ?? "";

/** A place at which a line may end, and the number of brackets that are open there. */
interface Break {
  readonly at: number;
  readonly depth: number;
}

/** The end of an item, of an operator, of the head of a statement, or of the code before a comment. */
const BOUNDARY =
  /(?:[,;]| &&| \|\|| and| or| =>)(?= [^{])|\)(?= \w)|\S(?= (?:from|for) | +(?:\/\/|#) )/y;

/** Brackets around less than this, such as an index, stay on one line. */
const SHORTEST_LIST = 16;

function breaksOf(line: string): Break[] {
  const mask = (text: string): string => "_".repeat(text.length);
  const masked = line.replace(STRING, mask).replace(TRAILING_COMMENT, mask);
  const breaks: Break[] = [];
  const open: number[] = [];
  for (let at = 0; at < masked.length; at++) {
    const character = masked.charAt(at);
    if ("([{".includes(character)) {
      open.push(at);
      // In `({`, the break comes after both.
      if (!/^([([{]|$)/.test(masked.slice(at + 1))) breaks.push({ at: at + 1, depth: open.length });
    } else if (")]}".includes(character)) {
      const start = open.pop() ?? Number.NEGATIVE_INFINITY;
      if (at - start < SHORTEST_LIST)
        breaks.length = breaks.findLastIndex((b) => b.at <= start) + 1;
    }
    BOUNDARY.lastIndex = at;
    // Outside brackets, a comma after a name separates the variables of an assignment.
    const isVariable =
      character === "," && open.length === 0 && /^ *(for )?[\w.]+$/.test(masked.slice(0, at));
    if (BOUNDARY.test(masked) && !isVariable)
      breaks.push({ at: BOUNDARY.lastIndex, depth: open.length });
  }
  return breaks;
}
