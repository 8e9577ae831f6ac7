/**
 * Recognises TypeScript that only tsx can load, and names the edit that lets Node load it.
 *
 * In a package without `"type": "module"`, tsx compiles a file with imports to CommonJS. The
 * command runs it as an ES module, as Node does.
 *
 * Invariant: a mistake that fails under tsx too gets no refusal, so its run fails.
 */

import { createRequire } from "node:module";
import { basename, dirname, relative, sep } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { compileFunction } from "node:vm";
import { someCause } from "../../runtime/errors/cancel-errors.ts";
import { attempt } from "../../runtime/platform/host.ts";
import { HELPERS } from "../compiler/helpers.ts";
import { type Token, toCommonJs, tokenize, withoutTypes } from "../compiler/sucrase.ts";
import { readUserText } from "../root.ts";
import { childrenOf, has, isScope, type Node, treeOf } from "./syntax.ts";
import { mappedByTsconfig } from "./tsconfig-paths.ts";

const onlyTsx = (path: string, what: string, edit: string): string =>
  `${basename(path)} ${what}, which only tsx can load. ${edit}`;

/** The files that tsx would compile to CommonJS, unless they have a top-level await. */
const undeclaredModules = new Set<string>();
/** For each name in an import, the file that it means to each importer. */
const importsOfTypeScript = new Map<string, Map<string, string>>();

/** Notes an ES module that its package does not declare as one. */
export function noteUndeclaredModule(path: string): void {
  undeclaredModules.add(path);
}

function isCommonJsUnderTsx(path: string): boolean {
  const compile = () =>
    compileFunction(toCommonJs(readUserText(path)).replaceAll("import.meta", "meta"));
  return undeclaredModules.has(path) && attempt(compile) !== undefined;
}

// --------------------------------------------------------------------- the variables of CommonJS

const IS_MAIN =
  "To test for the main module, write import.meta.main instead, and run the file with node: tsx leaves that undefined in a CommonJS package.";
const EDITS: ReadonlyMap<string, string> = new Map([
  ["__dirname", "Write import.meta.dirname instead."],
  ["__filename", "Write import.meta.filename instead."],
  ["require.main", IS_MAIN],
  ["require", "Write an import instead."],
  ["module.exports", "Write an export instead."],
  ["module", `Write an export in place of module.exports. ${IS_MAIN}`],
  ["exports", "Write an export instead."],
]);

/**
 * Takes the JavaScript of an ES module that its package does not declare as one. Each use of a
 * variable of CommonJS becomes a call of the helper `ofCommonJs`, since the program might catch the
 * ReferenceError. It may also never get that far, and then runs as in Node.
 */
export function guardingCommonJs(code: string, path: string): string {
  noteUndeclaredModule(path);
  const tokens = tokenize(code);
  const declared = namesDeclaredIn(tokens);
  const isUse = ({ text, role }: Token, at: number) =>
    role === "access" &&
    EDITS.has(text) &&
    !declared.has(text) &&
    tokens[at - 1]?.text !== "typeof" &&
    tokens[at + 1]?.text !== "=";
  if (!tokens.some(isUse) || !isCommonJsUnderTsx(path)) return code;
  return tokens.reduceRight((rest, token, at) => {
    if (!isUse(token, at)) return rest;
    const member = `${token.text}.${tokens[at + 2]?.text}`;
    const reason = reasonToUse(EDITS.has(member) ? member : token.text, path);
    const call = `${HELPERS}.ofCommonJs("${token.text}", ${JSON.stringify(reason)})`;
    return rest.slice(0, token.start) + call + rest.slice(token.end);
  }, code);
}

function namesDeclaredIn(tokens: readonly Token[]): Set<string> {
  return new Set(tokens.filter(({ role }) => role === "binding").map(({ text }) => text));
}

/** Returns the refusal for an unhandled error about a variable that tsx would have defined. */
export function objectionToReference(thrown: unknown): string | undefined {
  let reason: string | undefined;
  someCause(thrown, (error) => {
    if (!(error instanceof ReferenceError)) return false;
    const [, name = ""] = /^(\w+) is not defined/.exec(error.message) ?? [];
    const [frame = ""] = /^ +at .*/m.exec(error.stack ?? "") ?? [];
    const path = [...undeclaredModules].find((each) =>
      frame.includes(`${pathToFileURL(each).href}:`),
    );
    if (EDITS.has(name) && path && isCommonJsUnderTsx(path)) reason = reasonToUse(name, path);
    return reason !== undefined;
  });
  return reason;
}

function reasonToUse(variable: string, path: string): string {
  return onlyTsx(path, `uses ${variable} in an ES module`, EDITS.get(variable) as string);
}

/**
 * Returns the refusal of a main file that asks only CommonJS whether to start. Behind a
 * `typeof require`, it would pass without having run.
 */
export function objectionToMain(path: string): string | undefined {
  if (!isCommonJsUnderTsx(path)) return undefined;
  const code = withoutTypes(readUserText(path));
  const tree = attempt(() => treeOf(code));
  const declared = namesDeclaredIn(tokenize(code));
  const asksCommonJs = (node: Node) =>
    (isMember(node, "require", "main") && !declared.has("require")) ||
    (isMember(node, "module", "parent") && !declared.has("module"));
  const units = tree === undefined ? [] : unitsIn(tree);
  // The other half of a guard may be in an `else`, or follow an early return.
  const guards = units.filter((each) => has(each, asksCommonJs));
  const mayStart =
    guards.length === 0 ||
    guards.some((each) => has(each, allowsForModules)) ||
    units.some((each) => has(each, (node) => isMember(node, "import.meta", "main")));
  return mayStart ? undefined : reasonToUse("require.main", path);
}

/** Returns the statements of the top level, and the body of each function. */
function unitsIn(parent: Node): Node[] {
  return childrenOf(parent).flatMap(([key, node]) => {
    const isUnit = parent.type === "Program" || (isScope(parent) && key === "body");
    return isUnit ? [node, ...unitsIn(node)] : unitsIn(node);
  });
}

function isMember(node: Node, object: string, property: string): boolean {
  const nameOf = (part: Node) =>
    part.type === "MetaProperty"
      ? `${part.meta.name}.${part.property.name}`
      : part.type === "Identifier" && part.name;
  return (
    node.type === "MemberExpression" &&
    nameOf(node.object) === object &&
    nameOf(node.property) === property
  );
}

/** Reports whether `node` is `import.meta`, or a test such as `typeof require === "undefined"`. */
function allowsForModules(node: Node): boolean {
  if (node.type !== "BinaryExpression") return node.type === "MetaProperty";
  const sides = [node.left, node.right];
  const isUndefined = sides.some((each) => each.type === "Literal" && each.value === "undefined");
  const isTypeOf = sides.some(
    (each) => each.type === "UnaryExpression" && each.operator === "typeof",
  );
  return isTypeOf && node.operator.startsWith(isUndefined ? "==" : "!=");
}

// --------------------------------------------------------------------------------------- imports

/** Returns the refusal of an import that Node cannot resolve, if tsconfig.json does. */
export function objectionToPath(name: string, importer: string): string | undefined {
  const file = mappedByTsconfig(name, importer);
  if (file === undefined) return undefined;
  const path = relative(dirname(importer), file).replaceAll(sep, "/");
  const edit = `Import "${path.startsWith("../") ? path : `./${path}`}" instead.`;
  return onlyTsx(importer, `imports "${name}" through the paths of tsconfig.json`, edit);
}

/** Notes that `name` in the TypeScript file `importer` is `url`. */
export function noteImport(name: string, importer: string, url: string): void {
  if (url.startsWith("file:"))
    importsOfTypeScript.getOrInsert(name, new Map()).set(importer, fileURLToPath(url));
}

/** Node has only its message to tell which export is missing. */
const MISSING_EXPORT = [
  /^The requested module '(?<from>.*)' does not provide an export named '(?<name>.*)'/,
  /^Named export '(?<name>.*?)' not found\. The requested module '(?<from>.*?)'/,
];

/** Returns the refusal for an error about a missing export, if tsx would load the program. */
export function objectionToLink(error: unknown): string | undefined {
  if (!(error instanceof SyntaxError)) return undefined;
  const found = MISSING_EXPORT.map((each) => each.exec(error.message)?.groups).find(Boolean);
  const { from = "", name = "" } = found ?? {};
  return [...(importsOfTypeScript.get(from) ?? [])]
    .filter(([importer]) => mentions(readUserText(importer), name))
    .map(([importer, target]) => objectionToName(name, from, importer, target))
    .find((reason) => reason !== undefined);
}

function objectionToName(name: string, from: string, importer: string, target: string) {
  const isJson = target.endsWith(".json");
  if (!isJson && !isCommonJsUnderTsx(importer)) return undefined;
  // As under tsx, this evaluates the module. The run fails in any case.
  const exported: unknown = attempt(() => createRequire(importer)(target));
  if (name in Object(exported)) {
    const edit = `Write import all from "${from}", and use all.${name} instead.`;
    return onlyTsx(importer, `imports ${name} by name from ${isJson ? "JSON" : "CommonJS"}`, edit);
  }
  const lists = readUserText(importer).match(/\bexport\s*\{[^}]*\}/g) ?? [];
  if (isJson || !lists.some((list) => mentions(list, name)) || lacksType(target, name))
    return undefined;
  return onlyTsx(importer, `re-exports the type ${name}`, `Write export { type ${name} } instead.`);
}

/** The types of a package, or those behind an `export *`, are in other files. */
function lacksType(path: string, name: string): boolean {
  if (!undeclaredModules.has(path)) return false;
  const source = readUserText(path);
  return !mentions(source, name) && !/\bexport\s*(?:type\s*)?\*/.test(source);
}

function mentions(source: string, name: string): boolean {
  return new RegExp(`(?<![\\w$])${RegExp.escape(name)}(?![\\w$])`).test(source);
}
