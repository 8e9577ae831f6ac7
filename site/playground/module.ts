/**
 * Turns the source of an ES module into the body of a function.
 *
 * Invariant: every line keeps its number, and every expression its text, which the engine quotes in its errors.
 */

import { transform } from "sucrase";
// @ts-expect-error Sucrase keeps the types of its parser in another folder.
import * as parser from "sucrase/dist/parser/index.js";
import type { parse } from "sucrase/dist/types/parser/index.js";

interface Token {
  readonly text: string;
  readonly start: number;
  readonly end: number;
  readonly isType: boolean;
  readonly scopeDepth: number;
}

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
  const tokens = tokensOf(code);
  // Backwards, so that the positions of the others stay valid.
  for (const [i, { text, start, end, scopeDepth }] of [...tokens.entries()].reverse()) {
    const [before, next = ""] = [tokens[i - 1]?.text, tokens[i + 1]?.text];
    if (!/^(import|export)$/.test(text) || before?.endsWith(".") || /^[:`]$/.test(next)) continue;
    const upTo = (last: RegExp): Token[] =>
      tokens.slice(i + 1, tokens.findIndex((each, at) => at > i && last.test(each.text)) + 1);
    if (next === ".") replace(start, tokens[i + 2]?.end ?? end, "$importMeta");
    else if (next === "(") doubts.push("has a dynamic import, which takes real time");
    else if (scopeDepth > 0) continue;
    else if (text === "import") {
      const clause = upTo(STRING);
      imports.unshift(importOf(clause, code.slice(0, start).split("\n").length));
      replace(start, clause.at(-1)?.end ?? end, ";");
    } else if (next === "{") {
      const list = upTo(/^}$/);
      if (list.length > 2) doubts.push("has a list of exports");
      replace(start, list.at(-1)?.end ?? end, ";");
    } else replace(start, next === "default" ? (tokens[i + 1]?.end ?? end) : end, ";");
  }
  return { body, imports, doubts };
}

const STRING = /^["']/;

function tokensOf(source: string): Token[] {
  const { tokens } = (parser.parse as typeof parse)(source, false, true, false);
  return tokens.map(({ start, end, isType, scopeDepth }) => {
    return { text: source.slice(start, end), start, end, isType, scopeDepth };
  });
}

/** `clause` has the tokens after `import`, up to the name of the module. */
function importOf(clause: readonly Token[], line: number): Import {
  const words = clause.map(({ text }) => text);
  const [outside = "", inside = ""] = words.slice(0, -2).join(" ").split(/[{}]/);
  const namesIn = (list: string, otherwise?: string): Import["names"] =>
    list
      .matchAll(/(?:([^\s,]+) as )?([^\s,]+)/g)
      .map(([, exported, local = ""]) => [exported ?? otherwise ?? local, local] as const)
      .toArray();
  const names = [...namesIn(outside, "default"), ...namesIn(inside)];
  return { from: words.at(-1)?.slice(1, -1) ?? "", line, names };
}

/** The syntax that is more than a type, as patterns of tokens. Those of types begin with a §. */
const UNERASABLE: readonly (readonly [tokens: RegExp, what: string])[] = [
  [/ enum \S+ \{/, "an enum"],
  [/(?<!declare) §(namespace|module) §\w+ §[{.]/, "a namespace"],
  [/ [(,] §?(private|protected|public|readonly) [\w$]/, "a parameter property"],
  [/ ([=(,;]|return) §<( §\S+)+ [^§(]/, "a cast in angle brackets"],
];

function unerasable(source: string): string[] {
  const words = tokensOf(source).map(({ text, isType }) => ` ${isType ? "§" : ""}${text}`);
  return UNERASABLE.filter(([tokens]) => tokens.test(words.join(""))).map(([, what]) => what);
}
