/**
 * Parses sources with tree-sitter into the plain tree of `syntax.ts`. No other module depends on tree-sitter.
 *
 * The engine and the grammars are loaded when a parser is opened, not when this module is imported, since they are
 * optional.
 */

import { readFile } from "node:fs/promises";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import type { Language as Grammar, Node, TreeCursor } from "web-tree-sitter";
import { MetricsError, SourceSyntaxError } from "./errors.ts";
import type { Language } from "./language.ts";
import { LANGUAGES } from "./languages.ts";
import type { RowRange, SyntaxNode, SyntaxTree } from "./syntax.ts";

/**
 * Parses a source in any supported language.
 *
 * @param path appears in errors; the file is not read.
 * @throws {SourceSyntaxError} if the grammar does not accept the source.
 */
type Parse = (path: string, source: string, language: Language) => SyntaxTree;

/**
 * Loads the engine and all grammars.
 *
 * @throws {MetricsError} if their packages are not installed.
 */
export async function openParser(): Promise<Parse> {
  const { engine, grammars } = await load();
  const parser = new engine.Parser();
  return (path, source, language) => {
    parser.setLanguage(grammars.get(language) ?? null);
    const unread = unreadIn(source, language);
    const tree = parser.parse(without(source, unread));
    if (tree === null) throw new Error(`tree-sitter gave no tree for ${path}`);
    try {
      if (tree.rootNode.hasError) throw syntaxError(path, language, tree.rootNode);
      return convert(tree.walk(), source, language, unread);
    } finally {
      tree.delete();
    }
  };
}

function without(source: string, words: readonly UnreadWord[]): string {
  return words.reduce(
    (text, { word, index }) =>
      text.slice(0, index) + " ".repeat(word.length) + text.slice(index + word.length),
    source,
  );
}

/** The words hidden from the parser, in source order, with their enclosing kinds. */
function unreadIn(source: string, language: Language): UnreadWord[] {
  return language.unread
    .flatMap(({ words, within }) =>
      Array.from(source.matchAll(words), ({ 0: word, index }) => ({ word, index, within })),
    )
    .sort((one, other) => one.index - other.index);
}

interface UnreadWord {
  readonly word: string;
  readonly index: number;
  readonly within: string;
}

async function load() {
  try {
    const engine = await import("web-tree-sitter");
    const require = createRequire(import.meta.url);
    const folder = dirname(require.resolve("@vscode/tree-sitter-wasm/package.json"));
    await engine.Parser.init();
    const grammars = new Map<Language, Grammar>();
    for (const language of LANGUAGES) {
      const bytes = await readFile(join(folder, "wasm", language.grammar));
      grammars.set(language, await engine.Language.load(bytes));
    }
    return { engine, grammars };
  } catch (cause) {
    const { code = "" } = Object(cause) as NodeJS.ErrnoException;
    if (!["ERR_MODULE_NOT_FOUND", "MODULE_NOT_FOUND", "ENOENT"].includes(code)) throw cause;
    throw new MetricsError(
      "the code metrics need tree-sitter, which is not installed; run npm install --save-dev web-tree-sitter @vscode/tree-sitter-wasm",
      { cause },
    );
  }
}

function syntaxError(path: string, language: Language, root: Node): SourceSyntaxError {
  const fault = firstFault(root);
  const { row, column } = fault.startPosition;
  const line = fault.text.split("\n", 1)[0] ?? "";
  const found = fault.isMissing
    ? `a place where ${JSON.stringify(fault.type)} is missing`
    : JSON.stringify(line.length > 40 ? `${line.slice(0, 40)}...` : line);
  const place = `${path}:${row + 1}:${column + 1}`;
  return new SourceSyntaxError(`${place}: invalid ${language.name} at ${found}`);
}

/**
 * The first place that the grammar could not parse or had to complete. An error often spans
 * everything that was open, so an error inside it is more precise. Without one, an error that runs
 * on to the end of the file is blamed on its last part.
 */
function firstFault(node: Node): Node {
  const inside = node.children.find((child) => child.hasError || child.isError || child.isMissing);
  if (inside !== undefined) return firstFault(inside);
  const isLast = node.endIndex >= (node.tree.rootNode.lastChild?.endIndex ?? 0);
  const isUnclosed = isLast && node.endPosition.row > node.startPosition.row;
  return (isUnclosed && node.lastChild) || node;
}

type OpenNode = SyntaxNode & { children: SyntaxNode[]; field: string | undefined };

/** Reads the whole tree, and deletes the cursor. */
function convert(
  cursor: TreeCursor,
  source: string,
  language: Language,
  unread: readonly UnreadWord[],
): SyntaxTree {
  const comments: RowRange[] = [];
  const root = open(undefined);
  addChildren(root);
  cursor.delete();
  return { root, comments, physicalLines: countLines(source) };

  function addChildren(parent: OpenNode): void {
    if (!cursor.gotoFirstChild()) return;
    let readUpTo = parent.startIndex;
    do {
      putBack(readUpTo, parent);
      addChild(parent);
      readUpTo = cursor.endIndex;
    } while (cursor.gotoNextSibling());
    cursor.gotoParent();
  }

  function addChild(parent: OpenNode): void {
    if (language.trivia.has(cursor.nodeType)) return;
    const node = open(parent);
    if (cursor.nodeIsNamed && language.comments.has(node.kind)) {
      comments.push(node);
      return;
    }
    const isLeaf = cursor.currentNode.childCount === 0;
    addChildren(node);
    nameByPlace(node);
    const saysNothing = isLeaf ? node.text.trim() === "" : node.children.length === 0;
    if (saysNothing) return;
    if (language.isDocumentation(node)) comments.push(node);
    else parent.children.push(node);
  }

  /** Adds the words hidden from the parser between `readUpTo` and the cursor. */
  function putBack(readUpTo: number, parent: OpenNode): void {
    for (const { word, index, within } of unread) {
      if (within !== parent.kind || index < readUpTo || index >= cursor.startIndex) continue;
      const row = source.slice(parent.startIndex, index).split("\n").length - 1;
      parent.children.push({
        kind: word,
        named: false,
        field: undefined,
        parent,
        children: [],
        text: word,
        startIndex: index,
        endIndex: index + word.length,
        startRow: parent.startRow + row,
        endRow: parent.startRow + row,
      });
    }
  }

  function open(parent: SyntaxNode | undefined): OpenNode {
    return {
      kind: cursor.nodeType,
      named: cursor.nodeIsNamed,
      field: cursor.currentFieldName ?? undefined,
      parent,
      children: [],
      text: source.slice(cursor.startIndex, cursor.endIndex),
      startIndex: cursor.startIndex,
      endIndex: cursor.endIndex,
      startRow: cursor.startPosition.row,
      endRow: cursor.endPosition.row,
    };
  }

  function nameByPlace(parent: OpenNode): void {
    const fields = language.fields[parent.kind];
    if (fields === undefined) return;
    const named = (parent.children as OpenNode[]).filter((child) => child.named);
    for (const [place, child] of named.entries()) child.field = fields[place];
  }
}

function countLines(source: string): number {
  const newlines = source.split("\n").length - 1;
  return source === "" || source.endsWith("\n") ? newlines : newlines + 1;
}
