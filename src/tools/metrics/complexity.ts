/**
 * Complexity: cyclomatic (McCabe), cognitive (SonarSource) and nesting, computed in one walk that uses only
 * the roles of `language.ts`.
 *
 * Invariants:
 * - Everything counts once, for the innermost enclosing function or for the file's top level. Sums over a
 *   file are sums over its functions.
 * - The nesting level counts from the outermost enclosing function, or from the file's top level. An
 *   outermost function starts at 0 wherever it is.
 * - The condition of a branch and the iterable of a loop are at the level of the structure; its body is one
 *   level deeper.
 */

import { controlRoleOf, type Language, type Method } from "./language.ts";
import { calleeOf, nameOf } from "./naming.ts";
import { type Call, recursiveAmong } from "./recursion.ts";
import type { SyntaxNode } from "./syntax.ts";

/** The counts of one function, or of the top level of a file. */
interface Tally {
  /** The number of branches in the control flow. */
  decisions: number;
  /** Cognitive increments, without those of nested functions. */
  cognitive: number;
  /** The deepest nesting level, including nested functions. */
  deepest: number;
}

export interface FunctionTally extends Tally {
  readonly node: SyntaxNode;
  readonly name: string | undefined;
  readonly method: Method | undefined;
  readonly enclosing: FunctionTally | undefined;
  /** The nesting level of its body. */
  readonly level: number;
  readonly calls: Call[];
}

export interface ComplexityTallies {
  readonly topLevel: Tally;
  /** In source order. */
  readonly functions: readonly FunctionTally[];
}

export function complexityOf(root: SyntaxNode, language: Language): ComplexityTallies {
  const walk = new Walk(language);
  const topLevel: Tally = { decisions: 0, cognitive: 0, deepest: 0 };
  walk.children(root, { tally: topLevel, within: undefined, level: 0 });
  for (const recursive of recursiveAmong(walk.functions)) recursive.cognitive += 1;
  return { topLevel, functions: walk.functions };
}

/** The current position of the walk: the enclosing function and the nesting level. */
interface Place {
  readonly tally: Tally;
  readonly within: FunctionTally | undefined;
  readonly level: number;
}

/** The fields of each structure that are one level deeper than it. */
const NESTED_FIELDS = {
  branch: ["consequence"],
  loop: ["body"],
  conditional: ["consequence", "alternative"],
};

class Walk {
  readonly functions: FunctionTally[] = [];
  readonly #language: Language;

  constructor(language: Language) {
    this.#language = language;
  }

  children(node: SyntaxNode, place: Place): void {
    for (const child of node.children) this.#visit(child, place);
  }

  #visit(node: SyntaxNode, place: Place): void {
    const role = this.#roleOf(node);
    switch (role) {
      case "function":
        return this.#function(node, place);
      case "branch":
      case "loop":
      case "conditional":
        decides(place);
        breaksFlow(place);
        return this.#arms(node, NESTED_FIELDS[role], place);
      case "catch":
        decides(place);
        breaksFlow(place);
        return this.children(node, deeper(place));
      case "switch":
        breaksFlow(place);
        return this.children(node, place);
      case "case":
        decides(place);
        return this.children(node, deeper(place));
      case "defaultCase":
        return this.children(node, deeper(place));
      case "else":
        return this.#else(node, place);
      case "logical":
        decides(place);
        if (!this.#continuesSequence(node)) place.tally.cognitive += this.#sequencesIn(node);
        return this.children(node, place);
      case "fork":
        decides(place);
        return this.children(node, place);
      case "jump":
        place.tally.cognitive += 1;
        return;
      case "call":
        this.#call(node, place);
        return this.children(node, place);
      default:
        return this.children(node, place);
    }
  }

  #roleOf(node: SyntaxNode) {
    return controlRoleOf(this.#language, node);
  }

  #function(node: SyntaxNode, place: Place): void {
    const level = place.within === undefined ? 0 : deeper(place).level;
    const tally: FunctionTally = {
      decisions: 0,
      cognitive: 0,
      deepest: level,
      node,
      name: nameOf(node, this.#language),
      method: this.#language.naming.methodOf(node),
      enclosing: place.within,
      level,
      calls: [],
    };
    this.functions.push(tally);
    this.children(node, { tally, within: tally, level });
    if (place.within !== undefined) {
      place.within.deepest = Math.max(place.within.deepest, tally.deepest);
    }
  }

  /** Visits the `nested` fields one level deeper. Any other `alternative` is the `else` of a branch or a loop. */
  #arms(node: SyntaxNode, nested: readonly string[], place: Place): void {
    for (const child of node.children) {
      if (child.field !== undefined && nested.includes(child.field))
        this.#visit(child, deeper(place));
      else if (child.field === "alternative") this.#alternative(child, place);
      else this.#visit(child, place);
    }
  }

  #alternative(node: SyntaxNode, place: Place): void {
    const role = this.#roleOf(node);
    if (role === "branch" || role === "elseIf") this.#elseIf(node, place);
    else this.#else(node, place);
  }

  /** An `else if` chain does not increase the nesting level. */
  #elseIf(node: SyntaxNode, place: Place): void {
    decides(place);
    place.tally.cognitive += 1;
    this.#arms(node, NESTED_FIELDS.branch, place);
  }

  #else(node: SyntaxNode, place: Place): void {
    const statements = node.children.filter((child) => child.named);
    const only = statements.length === 1 ? statements[0] : undefined;
    if (only !== undefined && this.#roleOf(only) === "branch") {
      return this.#elseIf(only, place);
    }
    place.tally.cognitive += 1;
    this.children(node, deeper(place));
  }

  #call(node: SyntaxNode, place: Place): void {
    const call = calleeOf(node, this.#language);
    if (call !== undefined) place.within?.calls.push(call);
  }

  #continuesSequence(node: SyntaxNode): boolean {
    let above = node.parent;
    while (above?.kind === PARENTHESES) above = above.parent;
    return above !== undefined && this.#roleOf(above) === "logical";
  }

  /** The number of sequences of the same logical operator, read left to right and ignoring parentheses. */
  #sequencesIn(root: SyntaxNode): number {
    const operators: string[] = [];
    const read = (node: SyntaxNode): void => {
      if (node.kind === PARENTHESES) return node.children.forEach(read);
      if (this.#roleOf(node) !== "logical") return;
      for (const child of node.children) {
        if (child.field === "operator") operators.push(child.text);
        else read(child);
      }
    };
    read(root);
    return operators.filter((operator, place) => operator !== operators[place - 1]).length;
  }
}

/** The same name in all three grammars. */
const PARENTHESES = "parenthesized_expression";

function decides(place: Place): void {
  place.tally.decisions += 1;
}

/** A break in the linear flow costs one, plus one for each nesting level. */
function breaksFlow(place: Place): void {
  place.tally.cognitive += 1 + place.level;
}

function deeper(place: Place): Place {
  const level = place.level + 1;
  place.tally.deepest = Math.max(place.tally.deepest, level);
  return { ...place, level };
}
