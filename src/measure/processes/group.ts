/**
 * Runs measured processes one at a time (turn.ts) and reads their results as lines of JSON.
 *
 * Invariants: a process that crashes or hangs gets a one-line reason; the lines it printed before still
 * count.
 */

import { type ChildProcessByStdio, spawn } from "node:child_process";
import { setMaxListeners } from "node:events";
import { createInterface } from "node:readline";
import type { Readable, Writable } from "node:stream";
import type { Start } from "./cores.ts";
import { IN_TURN, TURN } from "./turn.ts";

/** The output of a finished process. */
export interface Ended<Line> {
  readonly lines: readonly Line[];
  /** The reason for a failure, or an empty string. */
  readonly trouble: string;
}

/**
 * Runs processes until they exit. Each starts once the previous one is warm; then they take turns, in a
 * different order each time. A process that exceeds `timeoutMs` for a turn is killed. Aborting the signal
 * kills all of them, and rejects if some had not started.
 */
export async function runInTurn<Line>(
  starts: readonly Start[],
  timeoutMs: number,
  signal: AbortSignal,
): Promise<readonly Ended<Line>[]> {
  // Every process adds a listener, and there may be more than Node's warning limit.
  setMaxListeners(starts.length + 1, signal);
  const processes: MeasuredProcess<Line>[] = [];
  let waiting: MeasuredProcess<Line>[] = [];
  for (const start of starts) {
    signal.throwIfAborted();
    const process = new MeasuredProcess<Line>(start, timeoutMs, signal);
    processes.push(process);
    if (await process.asksForTurn()) waiting.push(process);
  }
  while (waiting.length > 0) {
    const still: MeasuredProcess<Line>[] = [];
    for (const process of waiting) {
      process.giveTurn();
      if (await process.asksForTurn()) still.push(process);
    }
    waiting = [...still.slice(1), ...still.slice(0, 1)];
  }
  return Promise.all(processes.map(({ ended }) => ended));
}

class MeasuredProcess<Line> {
  readonly ended: Promise<Ended<Line>>;
  readonly #child: ChildProcessByStdio<Writable, Readable, Readable>;
  readonly #output: AsyncIterator<string>;
  readonly #timeoutMs: number;
  readonly #lines: Line[] = [];
  /** The reason it was killed or could not be started. */
  #fault: string | undefined;

  constructor(
    { command: [command = "", ...args], env }: Start,
    timeoutMs: number,
    signal: AbortSignal,
  ) {
    this.#timeoutMs = timeoutMs;
    this.#child = spawn(command, args, {
      // Node would parse these certificates at every start, and no measured process uses TLS.
      env: { ...process.env, NODE_EXTRA_CA_CERTS: undefined, ...env, ...IN_TURN },
      stdio: ["pipe", "pipe", "pipe"],
      signal,
      killSignal: "SIGKILL",
    });
    this.#output = createInterface({ input: this.#child.stdout })[Symbol.asyncIterator]();
    // The process may exit without reading its turn.
    this.#child.stdin.on("error", () => {});
    let stderr = "";
    this.#child.stderr.setEncoding("utf8").on("data", (text: string) => {
      stderr += text;
    });
    this.#child.on("error", (error) => {
      this.#fault ??= error.message;
    });
    this.ended = new Promise((resolve) => {
      this.#child.on("close", (status) => {
        resolve({ lines: this.#lines, trouble: this.#fault ?? explain(status, stderr) });
      });
    });
  }

  /**
   * Reads the output. Resolves with true when the process asks for a turn, and with false when it has ended.
   */
  async asksForTurn(): Promise<boolean> {
    const timer = setTimeout(() => {
      this.#fault = `timed out after ${this.#timeoutMs} ms`;
      this.#child.kill("SIGKILL");
    }, this.#timeoutMs);
    try {
      for (;;) {
        const { done, value: line } = await this.#output.next();
        if (done === true) return false;
        if (line === TURN) return true;
        if (line.endsWith("}")) this.#read(line);
      }
    } finally {
      clearTimeout(timer);
    }
  }

  #read(line: string): void {
    try {
      this.#lines.push(JSON.parse(line));
    } catch {
      this.#fault ??= `printed a line that is not JSON: ${line}`;
    }
  }

  giveTurn(): void {
    this.#child.stdin.write("\n");
  }
}

/** Node's exit status for a top-level await that never settles. */
const STATUS_NEVER_SETTLED = 13;

function explain(status: number | null, stderr: string): string {
  if (status === 0) return "";
  if (status === STATUS_NEVER_SETTLED) return "hangs: a value or a wake-up was lost";
  const lines = stderr.trim().split("\n");
  const said = lines.find((line) => /^\w*Error\b/.test(line)) ?? lines.at(-1);
  return `exited with status ${status}: ${said}`;
}
