/**
 * Code length: lines and tokens.
 *
 * Invariants, which hold for every source:
 * - physical = source + comment + blank: each line is exactly one of the three.
 * - Comments, blank lines, indentation and the spaces within a line change neither source lines
 *   nor tokens. Breaking a line in two changes source lines only.
 */

import { type Language, lexicalRoleOf } from "./language.ts";
import type { RowRange, SyntaxNode, SyntaxTree } from "./syntax.ts";

/** A token, with its position and the rows it covers. */
export interface Token extends RowRange {
  readonly startIndex: number;
}

/** Every line counts as exactly one of source, comment and blank. */
export interface LineCounts {
  readonly physical: number;
  /** Lines that contain a token. */
  readonly source: number;
  /** Lines that contain a comment and no token. */
  readonly comment: number;
  readonly blank: number;
}

const CLOSING = new Set([")", "]", "}", ">"]);

/**
 * Returns the tokens in source order. A literal is one token including its quotes, and expressions
 * interpolated in it add their own. A comma before a closing bracket does not count, since formatters add it;
 * statement separators are not in the tree.
 */
export function tokensOf(root: SyntaxNode, language: Language): Token[] {
  const tokens: Token[] = [];
  collect(root);
  return tokens;

  function collect(node: SyntaxNode): void {
    if (lexicalRoleOf(language, node) === "literal") {
      tokens.push(node);
      node.children.forEach(collectInterpolated);
    } else if (node.children.length > 0) {
      collectAll(node.children);
    } else if (node !== root) {
      tokens.push(node);
    }
  }

  function collectAll(siblings: readonly SyntaxNode[]): void {
    for (const [place, node] of siblings.entries()) {
      const next = siblings[place + 1];
      const isTrailingComma = node.kind === "," && next !== undefined && CLOSING.has(next.kind);
      if (!isTrailingComma) collect(node);
    }
  }

  function collectInterpolated(part: SyntaxNode): void {
    if (lexicalRoleOf(language, part) !== "interpolation") {
      part.children.forEach(collectInterpolated);
      return;
    }
    for (const child of part.children) {
      if (lexicalRoleOf(language, child) === "format") collectInterpolated(child);
      else if (child.named) collect(child);
    }
  }
}

/** The line counts of a whole source. */
export function lineCountsOf(tree: SyntaxTree, tokens: readonly Token[]): LineCounts {
  const source = rowsOf(tokens);
  const comment = rowsOf(tree.comments).difference(source);
  return {
    physical: tree.physicalLines,
    source: source.size,
    comment: comment.size,
    blank: tree.physicalLines - source.size - comment.size,
  };
}

/** The rows covered by `ranges`. */
export function rowsOf(ranges: readonly RowRange[]): Set<number> {
  const rows = new Set<number>();
  for (const { startRow, endRow } of ranges) {
    for (let row = startRow; row <= endRow; row += 1) rows.add(row);
  }
  return rows;
}
