/** Checks a TypeScript program: starts child.ts, and explains it if that process hangs or dies. */

import process from "node:process";
import { fileURLToPath } from "node:url";
import type { Job, Progress } from "../judge.ts";
import { tooSlow, Violation } from "../properties/violation.ts";
import { failureOf, NO_RUNS, type Verdict } from "../report/failure.ts";
import { type Exit, supervise } from "./subprocess.ts";
import { SPIN_LIMIT_MS, SPINNING } from "./watchdog.ts";

const TIMEOUT_MS = 120_000;
const HEAP_MB = 1024;

/** A line from the child. An empty one is a heartbeat. */
export interface Update extends Progress {
  readonly isFinal?: true;
}

export async function checkTypeScript(
  job: Job,
  signal: AbortSignal,
  onUpdate: (update: Update) => void,
): Promise<Verdict> {
  const isSource = import.meta.url.endsWith(".ts");
  const loader = isSource ? ["--import", import.meta.resolve("tsx")] : [];
  const child = fileURLToPath(new URL(isSource ? "child.ts" : "child.js", import.meta.url));
  let state: Update | undefined;
  const exit = await supervise({
    command: [
      process.execPath,
      `--max-old-space-size=${HEAP_MB}`,
      ...loader,
      child,
      JSON.stringify(job),
    ],
    signal,
    timeoutMs: TIMEOUT_MS,
    onLine(line) {
      const update = JSON.parse(line) as Update;
      state = { ...state, ...update };
      onUpdate(update);
    },
  });
  const { verdict = NO_RUNS, seed = job.from, isFinal = false } = state ?? {};
  if (isFinal || signal.aborted || verdict.failure !== null) return verdict;
  if (state === undefined && !exit.isStuck)
    throw new Error(`The checker failed to start (${exit.cause}):\n${exit.stderr}`);
  return { ...verdict, failure: failureOf(explainExit(exit), seed, undefined, job.stage) };
}

function explainExit({ isStuck, cause, stderr }: Exit): Violation {
  const advice = "Look for a loop or a recursion that never ends.";
  if (isStuck)
    return tooSlow(
      `The program made no progress for ${TIMEOUT_MS / 1000} s, but used little CPU time.`,
    );
  if (stderr.includes(SPINNING))
    return new Violation(
      "Endless loop",
      `The program used ${SPIN_LIMIT_MS / 1000} s of CPU time without making progress. ${advice}`,
    );
  if (/out of memory|invalid size error/.test(stderr))
    return new Violation(
      "Endless loop",
      `The program used up its ${HEAP_MB} MB of memory. ${advice}`,
    );
  return new Violation(
    "Exception",
    `The program exited with ${cause} in the middle of a run.\n${stderr.slice(-800)}`.trimEnd(),
  );
}
