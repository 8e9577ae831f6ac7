/** Checks a TypeScript program: starts child.ts, and explains it if that process hangs or dies. */

import { fileURLToPath } from "node:url";
import { ENDLESS_ADVICE, type Exit, HEAP_MB, supervise } from "../../supervisor/subprocess.ts";
import { SPIN_LIMIT_MS } from "../../supervisor/watchdog.ts";
import type { Job, Progress } from "../judge.ts";
import { tooSlow, Violation } from "../properties/violation.ts";
import { failureOf, NO_RUNS, type Verdict } from "../report/failure.ts";

const TIMEOUT_MS = 120_000;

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
  const args = [...loader, child, JSON.stringify(job)];
  const exit = await supervise(args, { timeoutMs: TIMEOUT_MS, signal, onUpdate });
  const { verdict = NO_RUNS, seed = job.from, isFinal = false } = exit.state ?? {};
  if (isFinal || signal.aborted || verdict.failure !== null) return verdict;
  if (exit.state === undefined && !exit.isStuck)
    throw new Error(`The checker failed to start (${exit.cause}):\n${exit.stderr}`);
  return { ...verdict, failure: failureOf(explainExit(exit), seed, undefined, job.stage) };
}

function explainExit({ isStuck, isSpinning, isOutOfMemory, cause, stderr }: Exit): Violation {
  const endless = (text: string) => new Violation("Endless loop", `${text} ${ENDLESS_ADVICE}`);
  if (isStuck)
    return tooSlow(
      `The program made no progress for ${TIMEOUT_MS / 1000} s, but used little CPU time.`,
    );
  if (isSpinning)
    return endless(
      `The program used ${SPIN_LIMIT_MS / 1000} s of CPU time without making progress.`,
    );
  if (isOutOfMemory) return endless(`The program used up its ${HEAP_MB} MB of memory.`);
  return new Violation(
    "Exception",
    `The program exited with ${cause} in the middle of a run.\n${stderr.slice(-800)}`.trimEnd(),
  );
}
