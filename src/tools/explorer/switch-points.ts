/**
 * Puts switch points into JavaScript: places where a thread of Go or Python could be preempted. They are in async functions, and
 * in the top level of a module that awaits there:
 * - before each statement, each loop test, and the right side of `&&`, `||` and `??`;
 * - between the read and the write of `x++`, `x += e`, `x = e` and `map.set(k, map.get(k) + 1)`. Local variables count too, since a closure may share them.
 *
 * Invariants:
 * - Every line keeps its number, and `withoutInserted` gives the source back.
 * - A point that is not taken evaluates nothing of the program and awaits nothing, so its effects and microtasks keep their order.
 */

import { type AnyNode, parse, type UpdateExpression } from "acorn";
import { attempt } from "../../runtime/platform/host.ts";
import { inserted, type Point } from "./switcher.ts";

/** The statements that read and write nothing themselves. */
const IDLE = /^(?:Block|Empty|Try|Break|Continue)Statement$|^(?:Function|Import|Export)/;
const WORK = /^(?:Assignment|Update|Await)|(?<!Block|Empty|Continue)Statement$|Declaration$/;
/** These read nothing, and in brackets they would not get the name of their variable. */
const FUNCTION = /FunctionExpression$|^ClassExpression$/;

type Around = readonly [before: string, after: string];

/**
 * `source` has no types. `switcher` is an expression for a `Switcher`.
 *
 * @throws {SyntaxError} if the source is invalid.
 */
export function withSwitchPoints(source: string, switcher: string): string {
  let sites = 0;
  const textOf = ({ start, end }: AnyNode): string => source.slice(start, end);
  const point = (kind: Point = "statement"): string =>
    `${switcher}.takes(${sites++}, "${kind}") && await ${switcher}.pause("${kind}")`;

  function aroundPart(node: AnyNode, parent: AnyNode, key: string): Around | undefined {
    const { type } = node;
    const beforeWrite = (): Around => ["[(", `), ${point("write")}][0]`];
    if (key === "test" && /^(?:While|DoWhile|For)Statement$/.test(parent.type))
      return [`(${point(isBusyWait(parent) ? "spin" : "loop")}, `, ")"];
    if (key === "body" && parent.type === "ForStatement" && !parent.test)
      return [`{${point("loop")};`, "}"];
    if (key === "right" && parent.type === "LogicalExpression") return [`(${point()}, `, ")"];
    // JavaScript reads the left side of `+=` before it evaluates the right side.
    if (key === "right" && parent.type === "AssignmentExpression")
      return FUNCTION.test(type) || (type === "Literal" && parent.operator === "=")
        ? undefined
        : beforeWrite();
    if (parent.type === "CallExpression" && node === parent.arguments.at(-1))
      return type !== "SpreadElement" && has(node, isRead) ? beforeWrite() : undefined;
    if (!/(?:Statement|Declaration)$/.test(type) || IDLE.test(type)) return undefined;
    if ("directive" in node || /^(?:init|left|declaration)$/.test(key)) return undefined;
    // A label must stay in front of its loop.
    if (parent.type === "LabeledStatement") return undefined;
    // It begins with a keyword, in case the statement before has no semicolon.
    const before = `void (${point()});`;
    const isInList = /^(?:Program|BlockStatement|SwitchCase)$/.test(parent.type);
    return isInList ? [before, ""] : [`{${before}`, "}"];
  }

  /** If the point is taken, a copy of the operand is evaluated in place of the original. One of several lines cannot be copied. */
  function aroundUpdate({ argument, operator, prefix }: UpdateExpression): Around | undefined {
    if (/[\n\r\u2028\u2029]/.test(textOf(argument))) return undefined;
    let [target, parts] = [textOf(argument), ""];
    if (argument.type === "MemberExpression" && argument.object.type !== "Super") {
      const { object, property, computed } = argument;
      target = computed ? "__owner$[__key$]" : `__owner$.${textOf(property)}`;
      parts = `(${textOf(object)})${computed ? `, (${textOf(property)})` : ""}`;
    }
    const update = `${switcher}.update(() => ${target}, (__value$) => ${target} = __value$, "${operator}", ${prefix})`;
    return [
      `(${switcher}.takes(${sites++}, "write") ? await ((__owner$, __key$) => ${update})(${parts}) : `,
      ")",
    ];
  }

  const edits: [at: number, text: string][] = [];
  function visit(parent: AnyNode, mayAwait: boolean): void {
    for (const [key, node] of childrenOf(parent)) {
      const may = isScope(parent) ? "async" in parent && parent.async && key === "body" : mayAwait;
      // A loop's own counter is not shared.
      const isCounter =
        key === "update" &&
        parent.type === "ForStatement" &&
        parent.init?.type === "VariableDeclaration";
      const update =
        may && !isCounter && node.type === "UpdateExpression" ? aroundUpdate(node) : undefined;
      const arounds = [may ? aroundPart(node, parent, key) : undefined, update].filter(
        (each) => !!each,
      );
      for (const [before] of arounds) edits.push([node.start, inserted(before)]);
      visit(node, may);
      for (const [, after] of arounds.toReversed()) edits.push([node.end, inserted(after)]);
    }
  }

  const parseAs = (sourceType: "module" | "commonjs") =>
    parse(source, { ecmaVersion: "latest", sourceType });
  const program = attempt(() => parseAs("module")) ?? parseAs("commonjs");
  visit(program, has(program, isAwait));
  edits.sort(([a], [b]) => a - b).push([source.length, ""]);
  return edits.map(([at, text], n) => source.slice(edits[n - 1]?.[0], at) + text).join("");
}

const isScope = ({ type }: AnyNode): boolean => /Function|^ClassBody$/.test(type);
const isRead = ({ type }: AnyNode): boolean => /^(?:Member|Call)Expression$/.test(type);
const isAwait = (node: AnyNode): boolean =>
  node.type === "AwaitExpression" ||
  ("await" in node && node.await) ||
  ("kind" in node && node.kind === "await using");
/** A loop such as `while (flag);`, which has an empty body and assigns nothing. */
const isBusyWait = (loop: AnyNode): boolean =>
  !has(loop, (node) => node !== loop && WORK.test(node.type));

/** Reports whether `node` or a part of it passes `test`, apart from those in functions and classes. */
function has(node: AnyNode, test: (node: AnyNode) => boolean): boolean {
  return test(node) || (!isScope(node) && childrenOf(node).some(([, child]) => has(child, test)));
}

function childrenOf(node: AnyNode): [key: string, child: AnyNode][] {
  return Object.entries(node).flatMap(([key, value]) =>
    [value].flat().flatMap((each) => (typeof each?.type === "string" ? [[key, each]] : [])),
  ) as [string, AnyNode][];
}
