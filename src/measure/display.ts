/** A run in the terminal: each row as soon as it is decided, and below it a line of progress that is overwritten. */

import { wrapText } from "../tools/wrap.ts";
import type { Listener, Progress } from "./comparison.ts";
import type { AnsweredRow, ResultSet } from "./results.ts";
import type { Effort, Suite } from "./suite.ts";
import { capitalized, MAX_CELLS, renderRow } from "./text/blocks.ts";
import { renderFailures, renderSummary } from "./text/summary.ts";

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
  readonly effort: Effort;
  /** True to print the results as JSON, and all text to standard error. */
  readonly json: boolean;
  /** Formats a row. Default: a block with bars. */
  readonly render?: (row: AnsweredRow, width: number) => string;
}

const ERASE_LINE = "\r\u001b[K";
const STATUS_INTERRUPTED = 130;

export class Display implements Listener {
  readonly #output: Output;
  readonly #options: DisplayOptions;

  constructor(output: Output, options: DisplayOptions) {
    this.#output = output;
    this.#options = options;
  }

  suite({ title, setting }: Suite): void {
    this.paragraph(`== ${capitalized(title)}`);
    if (setting !== undefined && this.#options.effort !== "quick") this.paragraph(setting);
    this.#status("building");
  }

  round({ title, round, row, rows }: Progress): void {
    this.#status(`row ${row} of ${rows}, round ${round}: ${title}`);
  }

  row(row: AnsweredRow): void {
    const { effort, render = renderRow } = this.#options;
    if (effort !== "quick") this.block(render(row, this.#output.width));
  }

  /** Prints text as it is, unless it is empty. */
  block(text: string): void {
    this.#status("");
    if (text !== "") this.#output[this.#options.json ? "err" : "out"](`${text}\n\n`);
  }

  paragraph(text: string): void {
    this.block(wrapText(text, Math.min(this.#output.width, MAX_CELLS)));
  }

  /** Prints the summary after the paragraphs of `preface`, the failures and the JSON. Returns the exit status. */
  conclude(results: ResultSet, preface: readonly string[] = []): number {
    const { out, err, interrupted } = this.#output;
    const summary = renderSummary(results);
    if (summary.length > 0)
      for (const text of ["== Summary", ...preface, ...summary]) this.paragraph(text);
    const failures = renderFailures(results);
    for (const line of failures) err(`${line}\n`);
    if (this.#options.json) out(`${JSON.stringify(results, null, 2)}\n`);
    if (interrupted.aborted) return STATUS_INTERRUPTED;
    return failures.length === 0 ? 0 : 1;
  }

  #status(text: string): void {
    const { out, isTerminal, width } = this.#output;
    if (isTerminal && !this.#options.json) out(ERASE_LINE + text.slice(0, width - 1));
  }
}
