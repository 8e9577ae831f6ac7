/**
 * The syntax tree used by the metrics, independent of the parser and of optional syntax.
 *
 * Invariants:
 * - The tree has no comments, documentation strings, line continuations or statement separators; the lines of the
 *   first two are stored separately.
 * - A leaf is one token of the grammar, never empty and never only white space.
 * - `children` are in source order, and the `parent` of each child is its node.
 */

/** A node. Rows count from 0; indices are UTF-16 code units from the start of the file. */
export interface SyntaxNode {
  /** The grammar's name for it; for a keyword or operator, its text. */
  readonly kind: string;
  /** False for keywords and operators, whose kind may be the same as a node's (`lambda`, `class`). */
  readonly named: boolean;
  /** Its field in the parent, if the grammar or the language table names one. */
  readonly field: string | undefined;
  readonly parent: SyntaxNode | undefined;
  readonly children: readonly SyntaxNode[];
  readonly text: string;
  readonly startIndex: number;
  readonly endIndex: number;
  readonly startRow: number;
  readonly endRow: number;
}

/** A range of whole rows, both ends included. */
export interface RowRange {
  readonly startRow: number;
  readonly endRow: number;
}

export interface SyntaxTree {
  readonly root: SyntaxNode;
  /** The rows of comments and documentation strings. */
  readonly comments: readonly RowRange[];
  /** The number of lines as in an editor: a final newline adds none. */
  readonly physicalLines: number;
}

/** The first child in `field`. */
export function childOf(node: SyntaxNode, field: string): SyntaxNode | undefined {
  return node.children.find((child) => child.field === field);
}

/** The nearest ancestor of one of these kinds. */
export function ancestorOf(node: SyntaxNode, kinds: ReadonlySet<string>): SyntaxNode | undefined {
  let above = node.parent;
  while (above !== undefined && !kinds.has(above.kind)) above = above.parent;
  return above;
}
