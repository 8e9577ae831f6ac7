/**
 * The parts of Sucrase that compile a user's TypeScript. The build bundles Sucrase into this
 * file, so it is not a dependency of the package. Do not re-export from Sucrase: Rollup would bypass this file.
 */

import { transform } from "sucrase";
// @ts-expect-error: Sucrase keeps the declarations of its parser in a separate folder.
import * as parser from "sucrase/dist/parser/index.js";
// @ts-expect-error: as above.
import * as tokenizer from "sucrase/dist/parser/tokenizer/index.js";
// @ts-expect-error: as above.
import * as types from "sucrase/dist/parser/tokenizer/types.js";

const { parse } = parser as typeof import("sucrase/dist/types/parser/index.js");
const { IdentifierRole, isDeclaration } =
  tokenizer as typeof import("sucrase/dist/types/parser/tokenizer/index.js");
const { formatTokenType } = types as typeof import("sucrase/dist/types/parser/tokenizer/types.js");

type TokenOfSucrase = ReturnType<typeof parse>["tokens"][number];

/** Removes the types and converts the imports and exports, keeping every line in place. */
export function toCommonJs(source: string): string {
  return transform(source, { transforms: ["typescript", "imports"], disableESTransforms: true })
    .code;
}

/**
 * Removes the types, keeping every line in place. Like tsx, it drops the imports that are not used
 * as values, unless told not to.
 */
export function withoutTypes(source: string, keepUnusedImports = false): string {
  return transform(source, {
    transforms: ["typescript"],
    disableESTransforms: true,
    keepUnusedImports,
  }).code;
}

export interface Token {
  /** The keyword or punctuation itself, or a class such as "name" or "string". */
  readonly type: string;
  readonly text: string;
  readonly start: number;
  readonly end: number;
  /** For the name of a variable: whether this declares it, or reads or writes it. */
  readonly role: "binding" | "access" | undefined;
}

function roleOf(token: TokenOfSucrase): Token["role"] {
  const role = token.identifierRole;
  if (isDeclaration(token) || role === IdentifierRole.ImportDeclaration) return "binding";
  return role === IdentifierRole.Access ? "access" : undefined;
}

/** Returns the tokens of a TypeScript module, without those of its types. */
export function tokenize(source: string): Token[] {
  return parse(source, false, true, false)
    .tokens.filter(({ isType }) => !isType)
    .map((token) => ({
      type: formatTokenType(token.type),
      text: source.slice(token.start, token.end),
      start: token.start,
      end: token.end,
      role: roleOf(token),
    }));
}
