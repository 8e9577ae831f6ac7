/**
 * Removes the types from a program's file, whether that was written for Node or for tsx. Every line
 * keeps its number.
 */

import { statSync } from "node:fs";
import { stripTypeScriptTypes } from "node:module";
import { basename, dirname, resolve } from "node:path";
import { compileFunction } from "node:vm";
import { attempt } from "../../runtime/platform/host.ts";
import { tokenize, withoutTypes } from "../compiler/sucrase.ts";
import { readUserText } from "../root.ts";
import { guardingCommonJs } from "./only-tsx.ts";

export const IS_TYPESCRIPT: RegExp = /\.[cm]?ts$/;

/** `declared` is the format that the file's extension or its package gives it. */
export function loadTypeScript(
  path: string,
  declared: string | null | undefined,
  refuse: (reason: string) => never,
): { format: "module" | "commonjs"; source: string } {
  try {
    const typed = readUserText(path);
    const asInNode = withoutTypes(typed, true); // reports a syntax error at its original column
    const syntax = uncompilableIn(typed);
    if (syntax !== undefined)
      refuse(`${basename(path)} has ${syntax}, which the command cannot compile.`);
    const source = withoutTypes(keepingImports(typed, dirname(path)));
    // Under tsx, a file of a CommonJS package may have imports too.
    const isModule = declared?.startsWith("module") === true;
    const isScript = !isModule && attempt(() => compileFunction(asInNode));
    if (isScript) return { format: "commonjs", source };
    return { format: "module", source: isModule ? source : guardingCommonJs(source, path) };
  } catch (error) {
    const { message, loc } = error as Error & { loc?: { line: number; column: number } };
    if (loc === undefined) throw error;
    const stack = `SyntaxError: ${message}\n    at ${path}:${loc.line}:${loc.column}`;
    throw Object.assign(new SyntaxError(message), { stack });
  }
}

/** Sucrase leaves decorators in place, and drops a namespace as if it had only types. Node knows whether it has. */
function uncompilableIn(source: string): string | undefined {
  const tokens = tokenize(source);
  if (tokens.some(({ type }) => type === "@")) return "a decorator";
  // The texts between the tokens have the comments and all that is dropped.
  const gaps = [...tokens, undefined].map((next, at) =>
    source.slice(tokens[at - 1]?.end, next?.start),
  );
  const suspects = gaps.filter((gap) => /\b(?:namespace|module)\s+[\w$.]+\s*\{/.test(gap));
  const nodeRefuses = (code: string) => attempt(() => stripTypeScriptTypes(code)) === undefined;
  return suspects.some(nodeRefuses) && nodeRefuses(source) ? "a namespace" : undefined;
}

/**
 * Like tsx, Sucrase drops an import whose names are not used as values, but Node evaluates that
 * file. So this repeats each import that names a file exactly, as Node demands, without its names.
 */
function keepingImports(source: string, folder: string): string {
  const tokens = tokenize(source);
  return tokens.reduceRight((code, { type, text, start }, at) => {
    const name = text.slice(1, -1);
    if (type !== "string" || tokens[at - 1]?.text !== "from" || !/^\..*[jt]s$/.test(name))
      return code;
    const first = tokens.findLast(
      (each) => each.start < start && /^(?:im|ex)port$/.test(each.text),
    );
    if (!first || /^\w+\s+type\b/.test(source.slice(first.start, start))) return code;
    if (!statSync(resolve(folder, name), { throwIfNoEntry: false })?.isFile()) return code;
    return `${code.slice(0, start)}${text};import ${code.slice(start)}`;
  }, source);
}
