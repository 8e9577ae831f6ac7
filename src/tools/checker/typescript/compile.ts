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
  // program's are first spelt with a Unicode escape, which means the same to JavaScript. Any plain ones that remain are
  // Sucrase's, and are redirected to the helpers.
  const escaped = replaceNames(rewritten, (name, isImport) =>
    isImport ? name : name.replace("e", "\\u0065"),
  );
  return replaceNames(toCommonJs(escaped), (name) => `${HELPERS}.${name}`);
}

/** `isImport` is true for the `require` in `import name = require(path)`. */
function replaceNames(
  source: string,
  replace: (name: string, isImport: boolean) => string,
): string {
  const tokens = tokenize(source);
  return tokens.reduceRight((code, { text, start, end }, at) => {
    if (text !== "require" && text !== "exports") return code;
    const isImport = tokens[at - 3]?.text === "import" && tokens[at - 1]?.text === "=";
    return code.slice(0, start) + replace(text, isImport) + code.slice(end);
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

  #enter(at: number): void {
    this.#open.push({ at, semicolons: 0 });
    if (this.#follow(at - 2, "while", "(")) this.#texts[at] += `${HELPERS}.loop(), `;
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
    if (bracket.semicolons++ === 0 && this.#follow(bracket.at - 2, "for", "("))
      this.#texts[at] += `${HELPERS}.loop()${this.#follow(at, ";") ? "" : ","}`;
  }

  /** Turns `using a = x, b = y` in a block into `const a = __scope.using = x, b = __scope.using = y`. */
  #declaration(at: number): void {
    const { type, text } = this.#tokens[at] as Token;
    const block = this.#open.at(-1);
    if (block === undefined || this.#tokens[block.at]?.type !== "{") return;
    if (["const", "let", "var"].includes(type)) block.setter = undefined;
    if (!this.#follow(at, "name", "=")) return;
    if (text === "using" && !this.#gapBefore(at + 1).includes("\n")) {
      const isAsync = this.#tokens[at - 1]?.text === "await";
      if (isAsync) this.#texts[at - 1] = "";
      this.#texts[at] = "const";
      block.setter = isAsync ? "awaitUsing" : "using";
      block.disposal = isAsync ? "async" : (block.disposal ?? "sync");
    } else if (type !== ",") return;
    if (block.setter !== undefined) this.#texts[at + 2] += ` __scope.${block.setter} =`;
  }
}
