/**
 * Runs a user's program in a child process, so that no mistake in it can hang or crash the command.
 *
 * Invariant: the child has exited by the time `supervise` settles.
 */

import { spawn } from "node:child_process";
import { once } from "node:events";
import process from "node:process";
import type { Readable } from "node:stream";
import { SPINNING } from "./watchdog.ts";

const TICK_MS = 250;
const KEPT_CHARACTERS = 64_000;
export const HEAP_MB = 1024;
export const ENDLESS_ADVICE = "Look for a loop or a recursion that never ends.";

export interface Supervision<Update> {
  /** The time after which a silent child is killed. */
  readonly timeoutMs: number;
  readonly signal?: AbortSignal;
  /** The child's standard input. */
  readonly input?: Readable;
  /**
   * Receives each line of JSON on the child's file descriptor 3. If it throws, the child is killed
   * and `supervise` rejects.
   */
  readonly onUpdate?: (update: Update) => void;
}

export interface Exit<Update = unknown> {
  /** The latest value of each field of the updates; undefined if there was no update. */
  readonly state: Update | undefined;
  readonly isStuck: boolean;
  /** True if the child's own watchdog has killed it. */
  readonly isSpinning: boolean;
  readonly isOutOfMemory: boolean;
  /** For example "status 3" or "signal SIGKILL". */
  readonly cause: string;
  /** The end of the child's standard error. */
  readonly stderr: string;
}

/** Runs Node with `args`. */
export async function supervise<Update extends object>(
  args: readonly string[],
  { timeoutMs, signal, input, onUpdate }: Supervision<Update>,
): Promise<Exit<Update>> {
  const child = spawn(process.execPath, [`--max-old-space-size=${HEAP_MB}`, ...args], {
    stdio: [input ? "pipe" : "ignore", "ignore", "pipe", "pipe"],
  });
  await once(child, "spawn");
  if (child.stdin) input?.pipe(child.stdin).on("error", () => {}); // the child has ended
  const closed = once(child, "close");
  const kill = () => void child.kill("SIGKILL");
  let [stderr, idleMs, isStuck] = ["", 0, false];
  child.stderr?.setEncoding("utf8").on("data", (text: string) => {
    stderr = (stderr + text).slice(-KEPT_CHARACTERS);
  });
  // Counts ticks instead of reading a clock, so that time spent suspended is not held against the program.
  const watchdog = setInterval(() => {
    idleMs += TICK_MS;
    isStuck ||= idleMs > timeoutMs;
    if (isStuck || signal?.aborted) kill();
  }, TICK_MS);
  process.on("exit", kill);
  const reports = child.stdio[3] as Readable;
  let state: Update | undefined;
  try {
    // A child that was killed may leave half a line, which is dropped.
    let rest = "";
    for await (const text of reports.setEncoding("utf8")) {
      const lines = `${rest}${text}`.split("\n");
      rest = lines.pop() ?? "";
      idleMs = 0;
      for (const line of lines) {
        const update = JSON.parse(line) as Update;
        state = { ...state, ...update };
        onUpdate?.(update);
      }
    }
    await closed;
  } finally {
    kill();
    await closed;
    clearInterval(watchdog);
    process.off("exit", kill);
  }
  return {
    state,
    isStuck,
    isSpinning: stderr.includes(SPINNING),
    isOutOfMemory: /out of memory|invalid size error/.test(stderr),
    stderr,
    cause: child.signalCode === null ? `status ${child.exitCode}` : `signal ${child.signalCode}`,
  };
}
