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
import { fileURLToPath } from "node:url";
import { compileFunction } from "node:vm";
import { attempt } from "../../runtime/platform/host.ts";
import { HELPERS } from "../compiler/helpers.ts";
import { type Token, toCommonJs, tokenize } from "../compiler/sucrase.ts";
import { readUserText } from "../root.ts";
import { mappedByTsconfig } from "./tsconfig-paths.ts";

const onlyTsx = (path: string, what: string, edit: string): string =>
  `${basename(path)} ${what}, which only tsx can load. ${edit}`;

/** The files that tsx would compile to CommonJS, unless they have a top-level await. */
const undeclaredModules = new Set<string>();
/** For each name in an import, the file that it means to each importer. */
const importsOfTypeScript = new Map<string, Map<string, string>>();

function isCommonJsUnderTsx(path: string): boolean {
  const compile = () =>
    compileFunction(toCommonJs(readUserText(path)).replaceAll("import.meta", "meta"));
  return undeclaredModules.has(path) && attempt(compile) !== undefined;
}

// --------------------------------------------------------------------- the variables of CommonJS

const IS_MAIN = "To test for the main module, write import.meta.main instead.";
const EDITS: ReadonlyMap<string, string> = new Map([
  ["__dirname", "Write import.meta.dirname instead."],
  ["__filename", "Write import.meta.filename instead."],
  ["require.main", IS_MAIN],
  ["require", "Write an import instead."],
  ["module.exports", "Write an export instead."],
  ["module", IS_MAIN],
  ["exports", "Write an export instead."],
]);

/**
 * Takes the JavaScript of an ES module that its package does not declare as one. Each use of a
 * variable of CommonJS becomes a call of the helper `ofCommonJs`, since the program might catch the
 * ReferenceError. It may also never get that far, and then runs as in Node.
 */
export function guardingCommonJs(code: string, path: string): string {
  undeclaredModules.add(path);
  const tokens = tokenize(code);
  const declared = new Set(tokens.filter(({ role }) => role === "binding").map(({ text }) => text));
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

function reasonToUse(variable: string, path: string): string {
  return onlyTsx(path, `uses ${variable} in an ES module`, EDITS.get(variable) as string);
}

/**
 * Returns the refusal of a main file that asks only CommonJS whether to start. Behind a
 * `typeof require`, it would pass without having run.
 */
export function objectionToMain(path: string): string | undefined {
  if (!undeclaredModules.has(path)) return undefined;
  const code = tokenize(readUserText(path))
    .map(({ type, text }) => (type === "string" || type === "template" ? "" : text))
    .join(" ");
  const asksCommonJs = /(?<!\. )\b(?:require \??\. main|module \??\. parent)\b/.test(code);
  if (!asksCommonJs || /\bimport \. meta \. (?:main|url|filename)\b/.test(code)) return undefined;
  return isCommonJsUnderTsx(path) ? reasonToUse("require.main", path) : undefined;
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
