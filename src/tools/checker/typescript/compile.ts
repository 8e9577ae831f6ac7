/**
 * Compiles a TypeScript module to the body of a CommonJS function. Sucrase removes the types and converts the imports.
 * This file adds what Sucrase lacks: `using` (for Node 20 and 22), `import.meta`, and a guard in every loop condition.
 *
 * Invariants:
 * - Every line keeps its number, so stack traces need no source map.
 * - The program may declare a `require` or an `exports` of its own.
 */

import { type Token, toCommonJs, tokenize } from "./sucrase.ts";

/** The name under which compiled code expects its `Helpers`. */
export const HELPERS = "__simulate";

export interface Helpers {
  readonly loop: () => true;
  readonly Scope: typeof Scope;
  readonly meta: object;
  readonly exports: object;
  readonly require: (name: string) => unknown;
}

type Resource = Partial<Disposable & AsyncDisposable> | null | undefined;

/** The resources of one block. They are added with setters, so the compiler need not find the end of an initializer. */
export class Scope {
  readonly #cleanups: (() => unknown)[] = [];

  set using(resource: Resource) {
    this.#add(resource, resource?.[Symbol.dispose]);
  }

  set awaitUsing(resource: Resource) {
    this.#add(resource, resource?.[Symbol.asyncDispose] ?? resource?.[Symbol.dispose]);
  }

  #add(resource: Resource, dispose: (() => unknown) | undefined): void {
    if (resource === null || resource === undefined) return;
    if (dispose === undefined)
      throw new TypeError("The value of a `using` declaration is not disposable");
    this.#cleanups.push(() => dispose.call(resource));
  }

  close(): void {
    try {
      this.#cleanups.pop()?.();
    } finally {
      if (this.#cleanups.length > 0) this.close();
    }
  }

  async closeAsync(): Promise<void> {
    try {
      await this.#cleanups.pop()?.();
    } finally {
      if (this.#cleanups.length > 0) await this.closeAsync();
    }
  }
}

/** An open bracket of any kind. */
interface Bracket {
  readonly at: number;
  semicolons: number;
  /** The setter for the `using` declaration that is being read directly inside it. */
  setter?: "using" | "awaitUsing" | undefined;
  disposal?: "sync" | "async";
}

/** @throws {SyntaxError} with the position in `loc`. */
export function compile(source: string): string {
  toCommonJs(source); // reports syntax errors at their original columns
  const rewritten = new Rewriter(source).rewrite().replace(/^#!/, "//");
  // Sucrase's output uses `require` and `exports`, and the program may have its own variables with these names. So the
  // program's are disguised first. Any plain ones that remain are Sucrase's, and are redirected to the helpers.
  const disguised = replaceModuleNames(rewritten, (name) => DISGUISES[name]);
  return replaceModuleNames(toCommonJs(disguised), (name) => `${HELPERS}.${name}`);
}

/** Each name with a Unicode escape for its first "e". It means the same to JavaScript, but is a different text. */
const DISGUISES = { require: "r\\u0065quire", exports: "\\u0065xports" } as const;
type ModuleName = keyof typeof DISGUISES;

/** Replaces `require` and `exports`, except in TypeScript's `import name = require(path)`, where it is a keyword. */
function replaceModuleNames(source: string, replace: (name: ModuleName) => string): string {
  const tokens = tokenize(source);
  return tokens.reduceRight((code, { text, start, end }, at) => {
    if (text !== "require" && text !== "exports") return code;
    const [keyword, _name, operator] = tokens.slice(Math.max(0, at - 3), at);
    if (keyword?.text === "import" && operator?.text === "=") return code;
    return code.slice(0, start) + replace(text) + code.slice(end);
  }, source);
}

class Rewriter {
  readonly #source: string;
  readonly #tokens: readonly Token[];
  /** The new text of each token. */
  readonly #texts: string[];
  readonly #open: Bracket[] = [];

  constructor(source: string) {
    this.#source = source;
    this.#tokens = tokenize(source);
    this.#texts = this.#tokens.map(({ text }) => text);
  }

  rewrite(): string {
    for (const [at, { type, text }] of this.#tokens.entries()) {
      if (["(", "[", "{", "${"].includes(type)) this.#enter(at);
      else if ([")", "]", "}"].includes(type)) this.#leave(at);
      else if (type === ";") this.#semicolon(at);
      else if (
        text === "import" &&
        this.#follow(at, ".", "name") &&
        this.#tokens[at - 1]?.type !== "."
      )
        this.#texts[at] = HELPERS;
      else this.#declaration(at);
    }
    return this.#texts.map((text, at) => this.#gapBefore(at) + text).join("");
  }

  #gapBefore(at: number): string {
    return this.#source.slice(this.#tokens[at - 1]?.end ?? 0, this.#tokens[at]?.start);
  }

  /** Reports whether the tokens after `at` have these types. */
  #follow(at: number, ...types: readonly string[]): boolean {
    return types.every((type, offset) => this.#tokens[at + 1 + offset]?.type === type);
  }

  /** Reports whether the token at `at` is the parenthesis after a loop's keyword. */
  #opensHeadOf(loop: "for" | "while", at: number): boolean {
    return this.#tokens[at - 1]?.type === loop && this.#tokens[at]?.type === "(";
  }

  #enter(at: number): void {
    this.#open.push({ at, semicolons: 0 });
    if (this.#opensHeadOf("while", at)) this.#texts[at] += `${HELPERS}.loop(), `;
  }

  #leave(at: number): void {
    const block = this.#open.pop();
    if (block?.disposal === undefined) return;
    const close = block.disposal === "async" ? "await __scope.closeAsync()" : "__scope.close()";
    this.#texts[block.at] = `{ const __scope = new ${HELPERS}.Scope(); try {`;
    this.#texts[at] = `} finally { ${close}; } }`;
  }

  #semicolon(at: number): void {
    const bracket = this.#open.at(-1);
    if (bracket === undefined) return;
    bracket.setter = undefined;
    if (bracket.semicolons++ === 0 && this.#opensHeadOf("for", bracket.at))
      this.#texts[at] += `${HELPERS}.loop()${this.#follow(at, ";") ? "" : ","}`;
  }

  /** Turns `using a = x, b = y` in a block into `const a = __scope.using = x, b = __scope.using = y`. */
  #declaration(at: number): void {
    const { type, text } = this.#tokens[at] as Token;
    const block = this.#open.at(-1);
    if (block === undefined || this.#tokens[block.at]?.type !== "{") return;
    if (["const", "let", "var"].includes(type)) block.setter = undefined;
    if (!this.#follow(at, "name", "=")) return;
    const [nameAt, equalsAt] = [at + 1, at + 2];
    // Before a line break, `using` is an ordinary variable.
    const isKeyword = text === "using" && !this.#gapBefore(nameAt).includes("\n");
    if (isKeyword) this.#beginUsing(at, block);
    const startsBinding = isKeyword || type === ",";
    if (startsBinding && block.setter !== undefined)
      this.#texts[equalsAt] += ` __scope.${block.setter} =`;
  }

  /** Replaces the keyword `using` or `await using` with `const`, and notes that the block must dispose of something. */
  #beginUsing(at: number, block: Bracket): void {
    const isAsync = this.#tokens[at - 1]?.text === "await";
    if (isAsync) this.#texts[at - 1] = "";
    this.#texts[at] = "const";
    block.setter = isAsync ? "awaitUsing" : "using";
    block.disposal = isAsync ? "async" : (block.disposal ?? "sync");
  }
}
