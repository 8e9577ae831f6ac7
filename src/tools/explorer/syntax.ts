/**
 * The syntax trees of a program's files. The build bundles acorn into this file, so it is not a
 * dependency of the package.
 */

import { type AnyNode, type Program, parse } from "acorn";

export type Node = AnyNode;
export type NodeOf<Type extends Node["type"]> = Extract<Node, { type: Type }>;

/** @throws {SyntaxError} if `source` is neither an ES module nor one of CommonJS. */
export function treeOf(source: string): Program {
  const parseAs = (sourceType: "module" | "commonjs") =>
    parse(source, { ecmaVersion: "latest", sourceType, locations: true });
  try {
    return parseAs("module");
  } catch {
    return parseAs("commonjs");
  }
}

/** Returns a test for the nodes of these types. */
export function oneOf<Type extends Node["type"]>(
  ...types: Type[]
): (node: Node) => node is NodeOf<Type> {
  return (node): node is NodeOf<Type> => types.includes(node.type as Type);
}

export const isFunction: (
  node: Node,
) => node is NodeOf<"FunctionDeclaration" | "FunctionExpression" | "ArrowFunctionExpression"> =
  oneOf("FunctionDeclaration", "FunctionExpression", "ArrowFunctionExpression");

/** Reports whether the code in `node` runs apart from the code around it. */
export function isScope(node: Node): boolean {
  return isFunction(node) || node.type === "ClassBody";
}

/** Reports whether `node` or a part of it passes `test`, apart from those in inner scopes. */
export function has(node: Node, test: (node: Node) => boolean): boolean {
  return test(node) || (!isScope(node) && childrenOf(node).some(([, child]) => has(child, test)));
}

export function childrenOf(node: Node): [key: string, child: Node][] {
  return Object.entries(node).flatMap(([key, value]) =>
    [value].flat().flatMap((each) => (typeof each?.type === "string" ? [[key, each]] : [])),
  ) as [string, Node][];
}
