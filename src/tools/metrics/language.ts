/**
 * The interface of a language table, which maps the node kinds of a grammar to roles. The metrics only use roles, so
 * each rule is implemented once for all languages.
 *
 * Named nodes and keywords have separate tables, since a grammar may use the same kind for both (`lambda` in Python).
 */

import { childOf, type SyntaxNode } from "./syntax.ts";

/**
 * The role of a node in the control flow.
 *
 * - `function`: starts a function, including closures and methods
 * - `branch`: an `if`, with its `consequence` and `alternative` fields
 * - `elseIf`: a further condition that the grammar does not represent as a branch (`elif`)
 * - `else`: runs if no condition held, a loop was not left early, or nothing was thrown
 * - `loop`: repeats its `body` field
 * - `switch`: selects one of its cases; includes Go's `select`
 * - `case`, `defaultCase`: a case of a switch; the latter applies if no other does
 * - `catch`: handles an exception
 * - `conditional`: an expression that evaluates to its `consequence` or `alternative`
 * - `logical`: `and` and `or`, with an `operator` field
 * - `fork`: may skip an evaluation, but reads as one step
 * - `jump`: jumps to a label
 * - `call`: calls its `function` field
 */
export type ControlRole =
  | "function"
  | "branch"
  | "elseIf"
  | "else"
  | "loop"
  | "switch"
  | "case"
  | "defaultCase"
  | "catch"
  | "conditional"
  | "logical"
  | "fork"
  | "jump"
  | "call";

/** A role, or a function that determines it if the node's kind is not enough. */
export type ControlRule = ControlRole | ((node: SyntaxNode) => ControlRole | undefined);

/**
 * The role of a node in counting tokens.
 *
 * - `literal`: one token, however the grammar divides it
 * - `interpolation`: contains expressions within a literal
 * - `format`: part of the literal within an interpolation (`!r`, `:>10`)
 */
export type LexicalRole = "literal" | "interpolation" | "format";

/** A construct that names a value, which may be a function: `const f = () => 1`. */
export interface Binding {
  readonly name: string;
  readonly value: string;
}

/** The class of a method, and the name by which the method refers to its own object. */
export interface Method {
  /** The class or receiver type; undefined for a method of an anonymous object. */
  readonly className: string | undefined;
  readonly self: string | undefined;
}

/** The syntax of function names and calls, for reports and for detecting recursion. */
interface Naming {
  /** Kinds that name a value, with the fields of the name and the value. */
  readonly bindings: Readonly<Record<string, Binding>>;
  /** The kind of `object.member`, with the fields of its parts. */
  readonly member: { readonly kind: string; readonly object: string; readonly property: string };
  /** The method that a function node defines; undefined for a plain function. */
  methodOf(node: SyntaxNode): Method | undefined;
}

export interface Language {
  readonly name: "TypeScript" | "Go" | "Python";
  readonly extension: string;
  /** The grammar file within the package of grammars. */
  readonly grammar: string;
  /** Kinds of comments. */
  readonly comments: ReadonlySet<string>;
  /** Kinds without any meaning, such as line continuations. */
  readonly trivia: ReadonlySet<string>;
  /**
   * Words that the grammar does not know and that do not affect the rest of the tree. The parser sees spaces in their
   * place, and each word is later added as a token under the enclosing node of kind `within`.
   */
  readonly unread: readonly { readonly words: RegExp; readonly within: string }[];
  /** True for a statement that only documents, which counts as a comment. */
  isDocumentation(node: SyntaxNode): boolean;
  /** Field names for kinds whose children the grammar leaves unnamed, by index among the named children. */
  readonly fields: Readonly<Record<string, readonly string[]>>;
  readonly lexical: Readonly<Record<string, LexicalRole>>;
  readonly control: Readonly<Record<string, ControlRule>>;
  /** Roles of keywords and operators. */
  readonly signs: Readonly<Record<string, ControlRole>>;
  readonly naming: Naming;
}

/** The control-flow role of `node`, if it has one. */
export function controlRoleOf(language: Language, node: SyntaxNode): ControlRole | undefined {
  if (!node.named) return ownEntry(language.signs, node.kind);
  const rule = ownEntry(language.control, node.kind);
  return typeof rule === "function" ? rule(node) : rule;
}

/** The lexical role of `node`, if it has one. */
export function lexicalRoleOf(language: Language, node: SyntaxNode): LexicalRole | undefined {
  return node.named ? ownEntry(language.lexical, node.kind) : undefined;
}

/** The binding that `node` creates, if any. */
export function bindingOf(language: Language, node: SyntaxNode): Binding | undefined {
  return ownEntry(language.naming.bindings, node.kind);
}

// Own properties only: TypeScript has the keyword `constructor`, which every object inherits.
function ownEntry<T>(table: Readonly<Record<string, T>>, kind: string): T | undefined {
  return Object.hasOwn(table, kind) ? table[kind] : undefined;
}

/** A rule for binary operators, with a role for each operator. */
export function byOperator(roles: Readonly<Record<string, ControlRole>>): ControlRule {
  return (node) => {
    const operator = childOf(node, "operator");
    return operator === undefined ? undefined : ownEntry(roles, operator.text);
  };
}

/** A rule for `break` and `continue`, which are jumps only if they have a label of kind `label`. */
export function jumpWithLabel(label: string): ControlRule {
  return (node) => (node.children.some((child) => child.kind === label) ? "jump" : undefined);
}
