/** Finds the functions that get no switch points (switch-points.ts), but might need them. */

import type { PlainFunction } from "./notes.ts";
import { childrenOf, has, isFunction, type Node, oneOf, treeOf } from "./syntax.ts";

const isLoop = oneOf(
  "WhileStatement",
  "DoWhileStatement",
  "ForStatement",
  "ForOfStatement",
  "ForInStatement",
);

/**
 * Returns the functions that are not async, and assign or loop. Those that write to outer
 * variables or to `this` come first, as the likeliest to race. `source` has no types.
 *
 * @throws {SyntaxError} if the source is invalid.
 */
export function plainFunctionsIn(source: string): PlainFunction[] {
  const [likely, others]: [PlainFunction[], PlainFunction[]] = [[], []];
  function visit(parent: Node): void {
    for (const [, node] of childrenOf(parent)) {
      if (isFunction(node) && !node.async && !isCompiledEnum(parent)) {
        const isConstructor = parent.type === "MethodDefinition" && parent.kind === "constructor";
        const assigns = (each: Node) => isWrite(each) && !(isConstructor && setsOwnField(each));
        const { start, end } = node.loc as NonNullable<Node["loc"]>;
        const loops = has(node.body, isLoop);
        const sharesState = has(
          node.body,
          (each) => assigns(each) && !declares(node, rootOf(each)),
        );
        const found = sharesState ? likely : others;
        if (loops || has(node.body, assigns))
          found.push({ line: start.line, lastLine: end.line, loops });
      }
      visit(node);
    }
  }
  visit(treeOf(source));
  return [...likely, ...others];
}

/** Returns the start of what a write changes, such as `a` in `a.b[c]++`. */
function rootOf(node: Node): Node {
  if (node.type === "AssignmentExpression") return rootOf(node.left);
  if (node.type === "UpdateExpression") return rootOf(node.argument);
  if (node.type === "CallExpression") return rootOf(node.callee);
  return node.type === "MemberExpression" ? rootOf(node.object) : node;
}

function declares(fn: { params: Node[]; body: Node }, variable: Node): boolean {
  if (variable.type !== "Identifier") return false;
  const binds = (pattern: Node) =>
    has(pattern, (each) => each.type === "Identifier" && each.name === variable.name);
  return (
    fn.params.some(binds) ||
    has(fn.body, (each) => each.type === "VariableDeclarator" && binds(each.id))
  );
}

/** A call of `set` is the way to assign to an element of a Map. */
function isWrite(node: Node): boolean {
  if (node.type === "AssignmentExpression" || node.type === "UpdateExpression") return true;
  if (node.type !== "CallExpression" || node.callee.type !== "MemberExpression") return false;
  return node.callee.property.type === "Identifier" && node.callee.property.name === "set";
}

/** No other goroutine can see an object that is still being constructed. */
function setsOwnField(node: Node): boolean {
  return (
    node.type === "AssignmentExpression" &&
    node.left.type === "MemberExpression" &&
    node.left.object.type === "ThisExpression"
  );
}

/** An enum of TypeScript becomes `(function (E) { ... })(E || (E = {}))`. */
function isCompiledEnum(node: Node): boolean {
  const [argument] = node.type === "CallExpression" ? node.arguments : [];
  return argument?.type === "LogicalExpression" && argument.right.type === "AssignmentExpression";
}
