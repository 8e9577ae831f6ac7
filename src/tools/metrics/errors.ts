/**
 * The errors of the metrics. Each message names the file and a remedy, and each is thrown before any figure is
 * returned.
 */

/** The file's extension belongs to no supported language. */
export class UnknownLanguageError extends Error {
  override readonly name = "UnknownLanguageError";
  readonly path: string;

  constructor(path: string, extensions: readonly string[]) {
    super(`${path}: unsupported file type; use ${extensions.join(", ")}`);
    this.path = path;
  }
}

/** The grammar does not accept the source. */
export class SourceSyntaxError extends Error {
  override readonly name = "SourceSyntaxError";
  readonly path: string;
  /** The line of the error, from 1. */
  readonly line: number;
  /** The column of the error in UTF-16 code units, from 1. */
  readonly column: number;

  constructor(path: string, language: string, line: number, column: number, found: string) {
    super(`${path}:${line}:${column}: invalid ${language} at ${found}`);
    this.path = path;
    this.line = line;
    this.column = column;
  }
}

/** There is no file or folder at a given path. */
export class SourceMissingError extends Error {
  override readonly name = "SourceMissingError";
  readonly path: string;

  constructor(path: string) {
    super(`${path}: no such file or folder`);
    this.path = path;
  }
}

/** The given paths contain no source in a supported language. */
export class NothingToMeasureError extends Error {
  override readonly name = "NothingToMeasureError";

  constructor(paths: readonly string[], extensions: readonly string[]) {
    super(`no ${extensions.join(", ")} files in ${paths.join(", ")}`);
  }
}

/** The optional tree-sitter packages are not installed. */
export class GrammarMissingError extends Error {
  override readonly name = "GrammarMissingError";

  constructor(cause: unknown) {
    super(
      "the code metrics need tree-sitter, which is not installed; run " +
        "npm install --save-dev web-tree-sitter @vscode/tree-sitter-wasm",
      { cause },
    );
  }
}
