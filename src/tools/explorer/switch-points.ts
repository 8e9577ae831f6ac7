/**
 * Puts switch points into JavaScript: places where a thread of Go or Python could be preempted.
 * They are in async functions, and in the top level of a module that awaits there:
 * - before each statement, each loop test, and the right side of `&&`, `||` and `??`;
 * - between the read and the write of `x++`, `x += e`, `x = e` and `map.set(k, map.get(k) + 1)`.
 *   Local variables count too, since a closure may share them.
 *
 * Invariants:
 * - Every line keeps its number, and `withoutInserted` gives the source back.
 * - A point that is not taken evaluates nothing of the program and awaits nothing, so its effects
 *   and microtasks keep their order.
 */

import { inserted, type Point } from "./switcher.ts";
import {
  childrenOf,
  has,
  isFunction,
  isScope,
  type Node,
  type NodeOf,
  oneOf,
  treeOf,
} from "./syntax.ts";

/** A node, which is the property `key` of `parent`. */
interface Part {
  readonly node: Node;
  readonly parent: Node;
  readonly key: string;
}

type Around = readonly [before: string, after: string];

/** Returns the code to put around a part, if the rule applies to it. */
type Rule = (part: Part, code: Code) => Around | undefined;

/** Writes the code of one file's points, and numbers them. */
class Code {
  readonly switcher: string;
  readonly #source: string;
  #sites = 0;

  constructor(source: string, switcher: string) {
    this.#source = source;
    this.switcher = switcher;
  }

  textOf({ start, end }: Node): string {
    return this.#source.slice(start, end);
  }

  takes(point: Point): string {
    return `${this.switcher}.takes(${this.#sites++}, "${point}")`;
  }

  point(point: Point): string {
    return `${this.takes(point)} && await ${this.switcher}.pause("${point}")`;
  }

  /** Pauses after an expression has been evaluated, and before its value is used. */
  beforeWrite(): Around {
    return ["[(", `), ${this.point("write")}][0]`];
  }
}

/**
 * `source` has no types. `switcher` is an expression for a `Switcher`.
 *
 * @throws {SyntaxError} if the source is invalid.
 */
export function withSwitchPoints(source: string, switcher: string): string {
  const code = new Code(source, switcher);
  const edits: [at: number, text: string][] = [];
  function visit(parent: Node, mayAwait: boolean): void {
    for (const [key, node] of childrenOf(parent)) {
      const may = isScope(parent) ? isFunction(parent) && parent.async && key === "body" : mayAwait;
      const arounds = (may ? RULES : [])
        .map((rule) => rule({ node, parent, key }, code))
        .filter((around) => around !== undefined);
      for (const [before] of arounds) edits.push([node.start, inserted(before)]);
      visit(node, may);
      for (const [, after] of arounds.toReversed()) edits.push([node.end, inserted(after)]);
    }
  }
  const program = treeOf(source);
  visit(program, has(program, isAwait));
  edits.sort(([a], [b]) => a - b).push([source.length, ""]);
  return edits.map(([at, text], n) => source.slice(edits[n - 1]?.[0], at) + text).join("");
}

// --------------------------------------------------------------------------------------- the rules

const beforeLoopTest: Rule = ({ parent, key }, code) => {
  if (key !== "test" || !isLoopWithTest(parent)) return undefined;
  return [`(${code.point(isBusyWait(parent) ? "spin" : "loop")}, `, ")"];
};

const beforeBodyOfEndlessLoop: Rule = (part, code) =>
  isBodyOfEndlessLoop(part) ? [`{${code.point("loop")};`, "}"] : undefined;

const beforeSecondOperand: Rule = ({ parent, key }, code) => {
  if (key !== "right" || parent.type !== "LogicalExpression") return undefined;
  return [`(${code.point("statement")}, `, ")"];
};

/** JavaScript reads the left side of `+=` before it evaluates the right side. */
const beforeAssignment: Rule = ({ node, parent, key }, code) => {
  if (key !== "right" || parent.type !== "AssignmentExpression") return undefined;
  // These read nothing, and in brackets they would not get the name of their variable.
  if (isFunction(node) || node.type === "ClassExpression") return undefined;
  return node.type === "Literal" && parent.operator === "=" ? undefined : code.beforeWrite();
};

/** A call may write what its last argument has read, as in `map.set(k, map.get(k) + 1)`. */
const beforeCall: Rule = ({ node, parent }, code) => {
  if (parent.type !== "CallExpression" || node !== parent.arguments.at(-1)) return undefined;
  return node.type !== "SpreadElement" && has(node, isRead) ? code.beforeWrite() : undefined;
};

const beforeStatement: Rule = (part, code) => {
  const { node, parent, key } = part;
  if (!isStatement(node) || isIdle(node) || isBodyOfEndlessLoop(part)) return undefined;
  const isPartOfOther = key === "init" || key === "left" || key === "declaration";
  // A directive must stay first, and a label in front of its loop.
  if (isPartOfOther || "directive" in node || parent.type === "LabeledStatement") return undefined;
  // It begins with a keyword, in case the statement before has no semicolon.
  const before = `void (${code.point("statement")});`;
  return isListOfStatements(parent) ? [before, ""] : [`{${before}`, "}"];
};

/**
 * If the point is taken, a copy of the operand is evaluated in place of the original. One of
 * several lines cannot be copied.
 */
const withinUpdate: Rule = (part, code) => {
  const { node } = part;
  if (node.type !== "UpdateExpression" || isOwnCounterOfLoop(part)) return undefined;
  if (/[\n\r\u2028\u2029]/.test(code.textOf(node.argument))) return undefined;
  return [`(${code.takes("write")} ? await ${pausingCopyOf(node, code)} : `, ")"];
};

/** The code of an earlier rule goes around that of a later one. */
const RULES: readonly Rule[] = [
  beforeLoopTest,
  beforeBodyOfEndlessLoop,
  beforeSecondOperand,
  beforeAssignment,
  beforeCall,
  beforeStatement,
  withinUpdate,
];

function pausingCopyOf(node: NodeOf<"UpdateExpression">, code: Code): string {
  const { argument, operator, prefix } = node;
  let [target, parts] = [code.textOf(argument), ""];
  if (argument.type === "MemberExpression" && argument.object.type !== "Super") {
    const { object, property, computed } = argument;
    target = computed ? "__owner$[__key$]" : `__owner$.${code.textOf(property)}`;
    parts = `(${code.textOf(object)})${computed ? `, (${code.textOf(property)})` : ""}`;
  }
  const update = `${code.switcher}.update(() => ${target}, (__value$) => ${target} = __value$, "${operator}", ${prefix})`;
  return `((__owner$, __key$) => ${update})(${parts})`;
}

// ------------------------------------------------------------------------------ the kinds of nodes

const isLoopWithTest = oneOf("WhileStatement", "DoWhileStatement", "ForStatement");
const isListOfStatements = oneOf("Program", "BlockStatement", "SwitchCase");
const isRead = oneOf("MemberExpression", "CallExpression");
const isWriteOrWait = oneOf("AssignmentExpression", "UpdateExpression", "AwaitExpression");
const isFiller = oneOf("BlockStatement", "EmptyStatement", "ContinueStatement");
/** The statements that read and write nothing themselves. */
const isIdle = oneOf(
  "BlockStatement",
  "EmptyStatement",
  "TryStatement",
  "BreakStatement",
  "ContinueStatement",
  "FunctionDeclaration",
  "ImportDeclaration",
  "ExportAllDeclaration",
  "ExportDefaultDeclaration",
  "ExportNamedDeclaration",
);

function isStatement({ type }: Node): boolean {
  return type.endsWith("Statement") || type.endsWith("Declaration");
}

function isAwait(node: Node): boolean {
  return (
    node.type === "AwaitExpression" ||
    (node.type === "ForOfStatement" && node.await) ||
    (node.type === "VariableDeclaration" && node.kind === "await using")
  );
}

/** A loop such as `while (flag);`, which has an empty body and assigns nothing. */
function isBusyWait(loop: Node): boolean {
  const works = (node: Node) => isWriteOrWait(node) || (isStatement(node) && !isFiller(node));
  return !has(loop, (node) => node !== loop && works(node));
}

function isBodyOfEndlessLoop({ parent, key }: Part): boolean {
  return key === "body" && parent.type === "ForStatement" && !parent.test;
}

/** No other goroutine shares such a counter. */
function isOwnCounterOfLoop({ parent, key }: Part): boolean {
  return (
    key === "update" &&
    parent.type === "ForStatement" &&
    parent.init?.type === "VariableDeclaration"
  );
}
