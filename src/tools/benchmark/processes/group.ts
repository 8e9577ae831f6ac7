/**
 * Runs the programs of a round so that a change in the machine's speed affects them all alike. If A ran for a second
 * and then B, a busy neighbour during the first second would make A look slower. So each program gets a fresh process,
 * and the parent lets one of them run at a time, for a short slice: A B, B A, A B, and so on. These processes form a
 * group. They print their results as lines of JSON. slice.ts has their side of the protocol.
 *
 * Invariants: a process that crashes or hangs gets a one-line reason; the lines it printed before still count.
 */

import { type ChildProcessByStdio, spawn } from "node:child_process";
import { setMaxListeners } from "node:events";
import { createInterface } from "node:readline";
import type { Readable, Writable } from "node:stream";
import { setImmediate } from "node:timers/promises";
import type { Command } from "./cores.ts";
import { measuredEnvironment } from "./environment.ts";
import { afterRunning } from "./pauses.ts";
import { IN_TURN, SLICE_REQUEST } from "./slice.ts";

/** The output of a finished process. */
export interface Ended<Line> {
  readonly lines: readonly Line[];
  /** The reason for a failure, or an empty string. */
  readonly error: string;
  /** Set if it made no progress: it timed out, or its runtime reported a deadlock or an endless recursion. */
  readonly isStuck?: true;
  /** Set if it printed anything but results during its slices, which takes time. */
  readonly hasPrinted?: true;
}

/**
 * Decides what the processes of a group do in each slice. It yields an instruction (a line of text) for each process,
 * or null for one that skips the slice. It is resumed with the milliseconds that each process took.
 */
export type Schedule = Generator<readonly (string | null)[], void, readonly number[]>;

/**
 * Runs processes until they exit. They get their slices one at a time, and a different process goes first each time.
 *
 * With a schedule, all processes start together and follow its instructions. Without one, each warms up by itself, so
 * the next is started only when the previous one asks for its first slice.
 *
 * A process that takes longer than `timeoutMs` for a slice is killed. Aborting the signal kills all of them, and
 * rejects if some had not started.
 */
export async function runInterleaved<Line>(
  starts: readonly Command[],
  timeoutMs: number,
  signal: AbortSignal,
  schedule?: Schedule,
): Promise<readonly Ended<Line>[]> {
  // Every process adds a listener, and there may be more than Node's warning limit.
  setMaxListeners(0, signal);
  const processes: MeasuredProcess<Line>[] = [];
  try {
    for (const start of starts) {
      signal.throwIfAborted();
      const process = new MeasuredProcess<Line>(start, timeoutMs, signal);
      processes.push(process);
      if (schedule === undefined) await process.isWaiting;
    }
  } catch (error) {
    // The others would wait for a slice forever, and keep this process alive.
    await Promise.all(processes.map((process) => process.kill()));
    throw error;
  }
  await Promise.all(processes.map(({ isWaiting }) => isWaiting));
  await pipesRead();
  await interleave(processes, schedule ?? emptyInstructions(processes.length));
  await pipesRead();
  return Promise.all(processes.map((process) => process.finish()));
}

/**
 * Lets the event loop poll once more. Only what a process prints during its slices counts, and its standard error may
 * be read later than its request for a slice.
 */
async function pipesRead(): Promise<void> {
  await setImmediate();
  await setImmediate();
}

function* emptyInstructions(count: number): Schedule {
  for (;;) yield new Array<string>(count).fill("");
}

async function interleave<Line>(
  processes: readonly MeasuredProcess<Line>[],
  schedule: Schedule,
): Promise<void> {
  let tookMs: number[] = [];
  for (let first = 0; ; first++) {
    const waiting = await Promise.all(processes.map(({ isWaiting }) => isWaiting));
    const instructions = schedule.next(tookMs);
    if (instructions.done === true || !waiting.includes(true)) return;
    tookMs = processes.map(() => 0);
    for (const offset of processes.keys()) {
      const i = (first + offset) % processes.length;
      const instruction = instructions.value[i] ?? null;
      if (instruction !== null && waiting[i])
        tookMs[i] = (await processes[i]?.giveSlice(instruction)) ?? 0;
    }
  }
}

/** Only the end of stderr is kept, because a user's program may log without limit. */
const MAX_STDERR = 1 << 20;

class MeasuredProcess<Line> {
  /** Resolves with true when the process asks for a slice, and with false when it has ended. */
  isWaiting: Promise<boolean>;
  readonly #ended: Promise<Ended<Line>>;
  readonly #child: ChildProcessByStdio<Writable, Readable, Readable>;
  readonly #output: AsyncIterator<string>;
  readonly #timeoutMs: number;
  readonly #lines: Line[] = [];
  /** The reason it was killed or could not be started. */
  #fault: string | undefined;
  #hasTimedOut = false;
  #isMeasuring = false;
  #hasPrinted = false;

  constructor(
    { command: [command = "", ...args], env }: Command,
    timeoutMs: number,
    signal: AbortSignal,
  ) {
    this.#timeoutMs = timeoutMs;
    this.#child = spawn(command, args, {
      env: measuredEnvironment({ ...env, ...IN_TURN }),
      stdio: ["pipe", "pipe", "pipe"],
      signal,
      killSignal: "SIGKILL",
    });
    this.#output = createInterface({ input: this.#child.stdout })[Symbol.asyncIterator]();
    // The process may exit without reading its instruction.
    this.#child.stdin.on("error", () => {});
    let stderr = "";
    this.#child.stderr.setEncoding("utf8").on("data", (text: string) => {
      stderr = (stderr + text).slice(-MAX_STDERR);
      this.#hasPrinted ||= this.#isMeasuring;
    });
    this.#child.on("error", (error) => {
      this.#fault ??= error.message;
    });
    this.#ended = new Promise((resolve) => {
      this.#child.on("close", (status, killedBy) => {
        const error = this.#fault ?? explainExit(status, killedBy, stderr);
        const isStuck = this.#hasTimedOut || STUCK.test(error);
        const hasPrinted = this.#hasPrinted;
        resolve({
          lines: this.#lines,
          error,
          ...(isStuck && { isStuck }),
          ...(hasPrinted && { hasPrinted }),
        });
      });
    });
    this.isWaiting = this.#readUntilSliceRequest();
  }

  /** Lets the process run one slice. Resolves with its duration, in milliseconds. */
  async giveSlice(instruction: string): Promise<number> {
    const beganMs = performance.now();
    this.#isMeasuring = true;
    this.#child.stdin.write(`${instruction}\n`);
    this.isWaiting = this.#readUntilSliceRequest();
    await this.isWaiting;
    return performance.now() - beganMs;
  }

  /** Tells the process that there are no more slices, and waits for its end. */
  async finish(): Promise<Ended<Line>> {
    this.#isMeasuring = false;
    this.#child.stdin.end();
    while (await this.isWaiting) this.isWaiting = this.#readUntilSliceRequest();
    return this.#ended;
  }

  /** Resolves when the process has ended. */
  kill(): Promise<Ended<Line>> {
    this.#child.kill("SIGKILL");
    return this.#ended;
  }

  async #readUntilSliceRequest(): Promise<boolean> {
    const stopTimer = afterRunning(this.#timeoutMs, () => {
      this.#hasTimedOut = true;
      this.#fault = `timed out after ${this.#timeoutMs} ms`;
      this.#child.kill("SIGKILL");
    });
    try {
      for (;;) {
        const { done, value: line } = await this.#output.next();
        if (done === true) return false;
        if (line === SLICE_REQUEST) return true;
        this.#read(line);
      }
    } finally {
      stopTimer();
    }
  }

  #read(line: string): void {
    try {
      if (line.endsWith("}")) return void this.#lines.push(JSON.parse(line));
    } catch {
      // The program's own output may look like a result.
    }
    this.#hasPrinted ||= this.#isMeasuring;
  }
}

/** Node's exit status for a top-level await that never settles. */
const STATUS_NEVER_SETTLED = 13;

/** The reports of Go and Python. Calls that would deadlock on a plain lock overflow the stack with a reentrant one. */
const STUCK =
  /^exited with status \d+: (?:fatal error: (?:all goroutines are asleep|stack overflow)|RecursionError:)/;

/** Says in one line why a process ended. Empty if it succeeded. */
export function explainExit(
  status: number | null,
  signal: NodeJS.Signals | null,
  stderr: string,
): string {
  if (status === 0) return "";
  if (status === STATUS_NEVER_SETTLED) return "hangs: a value or a wake-up was lost";
  // The process had no say, so its last words explain nothing.
  if (signal === "SIGKILL") return "was killed by SIGKILL, which can mean that memory ran out";
  const lines = stderr.trim().split("\n");
  const said =
    lines.find((line) => /^(\w*Error\b|panic:|fatal error:|FATAL ERROR:)/.test(line)) ??
    lines.at(-1);
  const ending = signal === null ? `exited with status ${status}` : `was killed by ${signal}`;
  return said ? `${ending}: ${said}` : ending;
}
