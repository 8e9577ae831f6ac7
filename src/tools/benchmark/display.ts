/**
 * Shows a run in the terminal. Each row is printed as soon as it is measured, above a progress line that is
 * overwritten.
 */

import { printable } from "../escape.ts";
import { wrapText } from "../wrap.ts";
import { MAX_CELLS, renderRow } from "./report/blocks.ts";
import { renderFailures } from "./report/summary.ts";
import type { ResultSet, RowResult } from "./results.ts";
import type { RunLength } from "./row.ts";
import { toJson } from "./saved-names.ts";

/** The terminal, and the signal that ends the run early. */
export interface Output {
  readonly out: (text: string) => void;
  readonly err: (text: string) => void;
  /** Whether `out` is a terminal, where a line can be overwritten. */
  readonly isTerminal: boolean;
  readonly width: number;
  readonly interrupted: AbortSignal;
}

export interface DisplayOptions {
  readonly runLength: RunLength;
  /** True to print the results as JSON, and all text to standard error. */
  readonly json: boolean;
}

const ERASE_LINE = "\r\u001b[K";
const STATUS_INTERRUPTED = 130;

export class Display {
  readonly #output: Output;
  protected readonly options: DisplayOptions;

  constructor(output: Output, options: DisplayOptions) {
    this.#output = output;
    this.options = options;
  }

  row(row: RowResult): void {
    if (this.options.runLength !== "quick") this.block(renderRow(row, this.#output.width));
  }

  /** Prints text as it is, unless it is empty. */
  block(text: string): void {
    this.status("");
    if (text !== "") this.#output[this.options.json ? "err" : "out"](`${text}\n\n`);
  }

  paragraph(text: string): void {
    this.lines([text]);
  }

  /** Prints each text on its own line, wrapped. */
  lines(texts: readonly string[]): void {
    const width = Math.min(this.#output.width, MAX_CELLS);
    this.block(texts.map((text) => wrapText(printable(text), width)).join("\n"));
  }

  /** Prints the failures and the JSON. Returns the exit status. */
  finish(results: ResultSet): number {
    const { out, err, interrupted } = this.#output;
    const failures = renderFailures(results);
    for (const line of failures) err(`${line}\n`);
    if (this.options.json) out(toJson(results));
    if (interrupted.aborted) return STATUS_INTERRUPTED;
    const hasLost = results.suites
      .flatMap(({ rows }) => rows.flatMap((row) => row.comparisons))
      .some(({ isGuard, verdict }) => isGuard && verdict === "worse");
    return failures.length > 0 || hasLost ? 1 : 0;
  }

  /** Replaces the progress line, if the output is a terminal. */
  status(text: string): void {
    const { out, isTerminal, width } = this.#output;
    if (isTerminal && !this.options.json) out(ERASE_LINE + text.slice(0, width - 1));
  }
}
