/** The streams and signals of the process, as values that are passed to commands. */

import { styleText } from "node:util";
import { type Paint, PLAIN } from "./examples/columns.ts";

/**
 * The environment of a command. If its output is a pipe that has been closed, the process exits, unless it is a server
 * that only logs there.
 */
export interface Terminal {
  readonly out: (text: string) => void;
  readonly err: (text: string) => void;
  /** Writes to `out` for a server: if the text cannot be written it is dropped, and the process continues. */
  readonly log: (text: string) => void;
  /** True if `out` is a terminal, where a line can be overwritten. */
  readonly isTerminal: boolean;
  /** The width of a line, in cells. */
  readonly width: number;
  readonly paint: Paint;
  /** Aborted by the first Ctrl-C or SIGTERM, and when the terminal is closed. */
  readonly interrupted: AbortSignal;
}

const COLOURS: Paint = {
  label: (text) => styleText("bold", text),
  rule: (text) => styleText("dim", text),
};

/** The width if the output is not a terminal, unless the environment sets another. */
const USUAL_WIDTH = 80;

/** The exit status of a program ended by Ctrl-C, and of one that writes to a closed pipe. */
const STATUS_INTERRUPTED = 130;
const STATUS_UNREAD = 141;

/**
 * The terminal of this process. Once `interrupted` has been read, the first SIGINT or SIGTERM aborts it and
 * a later one ends the process; until then the first ends the process. SIGHUP only aborts it, since a terminal that
 * closes may send it several times.
 */
export function terminalOf(process: NodeJS.Process): Terminal {
  const { stdout, stderr } = process;
  let controller: AbortController | null = null;
  let isLogging = false;
  for (const stream of [stdout, stderr])
    stream.on("error", (error: NodeJS.ErrnoException) => {
      if (isLogging) return;
      if (error.code === "EPIPE") process.exit(STATUS_UNREAD);
      throw error;
    });
  return {
    out: (text) => stdout.write(text),
    err: (text) => stderr.write(text),
    log: (text) => {
      isLogging = true;
      try {
        stdout.write(text);
      } catch {
        // A file is written synchronously, and its disk may be full.
      }
    },
    isTerminal: stdout.isTTY,
    width: stdout.columns || Number.parseInt(process.env["COLUMNS"] ?? "", 10) || USUAL_WIDTH,
    paint: stdout.isTTY && stdout.hasColors() ? COLOURS : PLAIN,
    get interrupted() {
      controller ??= interruptible(process);
      return controller.signal;
    },
  };
}

/** npm passes on a Ctrl-C that the terminal has sent to this process too. Signals this close together count as one. */
const ECHO_MS = 1_000;

function interruptible(process: NodeJS.Process): AbortController {
  const controller = new AbortController();
  let firstMs: number | undefined;
  const interrupt = () => {
    firstMs ??= performance.now();
    if (performance.now() - firstMs > ECHO_MS) process.exit(STATUS_INTERRUPTED);
    controller.abort();
  };
  process.on("SIGINT", interrupt);
  process.on("SIGTERM", interrupt);
  process.on("SIGHUP", () => controller.abort());
  return controller;
}
