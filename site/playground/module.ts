/**
 * Turns the source of an ES module into the body of a function.
 *
 * Invariant: every line keeps its number, and every expression its text, which the engine quotes in its errors.
 */

import { parser } from "@lezer/javascript";
import { transform } from "sucrase";

type Node = ReturnType<typeof parser.parse>["topNode"];

export interface Import {
  readonly from: string;
  readonly line: number;
  /** The name of each export that it takes, or "*", with the name under which the program sees it. */
  readonly names: readonly (readonly [exported: string, local: string])[];
}

export interface Module {
  /** JavaScript without imports and exports, in which `$importMeta` stands for `import.meta`. */
  readonly body: string;
  readonly imports: readonly Import[];
  /** The reasons why Node may treat the source differently; see `Host.doubt`. */
  readonly doubts: readonly string[];
}

/** @throws {SyntaxError} if `source` is not valid TypeScript. */
export function moduleOf(source: string): Module {
  const { code } = transform(source, {
    transforms: ["typescript"],
    disableESTransforms: true,
    // Node keeps them too, and so fails on a type that is imported as a value.
    keepUnusedImports: true,
  });
  const imports: Import[] = [];
  const doubts = unerasable(source).map((what) => `has ${what}, which plain node refuses`);
  let body = code;
  const replace = (from: number, to: number, text: string): void => {
    const lines = code.slice(from, to).replace(/[^\n]/g, "");
    body = body.slice(0, from) + text + lines + body.slice(to);
  };
  // Backwards, so that the positions of the others stay valid.
  for (const node of nodesOf(parser.parse(code).topNode).reverse()) {
    const { name, from, to, parent } = node;
    if (name === "ImportMeta") replace(from, to, "$importMeta");
    if (name === "DynamicImport") doubts.push("has a dynamic import, which takes real time");
    if (parent?.name !== "Script") continue;
    if (name === "ImportDeclaration") {
      imports.unshift(importOf(node, code));
      replace(from, to, ";");
    }
    if (name !== "ExportDeclaration") continue;
    const exported = (node.getChild("default") ?? node.firstChild)?.nextSibling as Node;
    if (!/^(ExportGroup|Star)$/.test(exported.name)) replace(from, exported.from, ";");
    else {
      if (/\w/.test(code.slice(exported.from, to))) doubts.push("has a list of exports");
      replace(from, to, ";");
    }
  }
  return { body, imports, doubts };
}

function nodesOf(top: Node): Node[] {
  const nodes: Node[] = [];
  for (const cursor = top.cursor(); cursor.next();) nodes.push(cursor.node);
  return nodes;
}

function importOf(declaration: Node, code: string): Import {
  const textOf = ({ name, from, to }: Node): string =>
    name === "String" ? code.slice(from + 1, to - 1) : code.slice(from, to);
  const locals = [declaration, ...declaration.getChildren("ImportGroup")].flatMap((each) =>
    each.getChildren("VariableDefinition"),
  );
  const names = locals.map((local) => {
    const { prevSibling, parent } = local;
    if (prevSibling?.name === "as") return [textOf(prevSibling.prevSibling as Node), textOf(local)];
    return [parent?.name === "ImportGroup" ? textOf(local) : "default", textOf(local)];
  });
  const specifier = declaration.getChild("String");
  const line = code.slice(0, declaration.from).split("\n").length;
  return { line, from: specifier ? textOf(specifier) : "", names: names as [string, string][] };
}

/** The syntax that is more than a type, by the path to its node. */
const UNERASABLE: readonly (readonly [path: RegExp, what: string])[] = [
  [/(?<!AmbientDeclaration)\/EnumDeclaration/, "an enum"],
  [/(?<!AmbientDeclaration)\/NamespaceDeclaration/, "a namespace"],
  [/ParamList\/(Privacy|readonly)/, "a parameter property"],
  [/\/PrefixCast/, "a cast in angle brackets"],
];

function unerasable(source: string): string[] {
  const nodes = nodesOf(parser.configure({ dialect: "ts" }).parse(source).topNode);
  const paths = nodes.map(({ parent, name }) => `${parent?.name}/${name}`).join("\n");
  return UNERASABLE.filter(([path]) => path.test(paths)).map(([, what]) => what);
}
