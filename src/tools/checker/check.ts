/**
 * The entry to the checker, which tests a user's small Raft under simulated faults. It selects the language of the
 * program by the extension of its file. README.md has an overview.
 */

import { extensionOf } from "./extension.ts";
import type { Job, Progress } from "./judge.ts";
import type { Verdict } from "./report/failure.ts";
import { checkTypeScript } from "./typescript/check.ts";

/** Returns the verdict so far if `signal` aborts. No process of the program outlives the call. */
export async function check(
  job: Job,
  signal: AbortSignal,
  report: (progress: Progress) => void,
): Promise<Verdict> {
  const extension = extensionOf(job.path);
  if (extension !== ".go" && extension !== ".py") return checkTypeScript(job, signal, report);
  // Loaded on demand, since a TypeScript program is checked in a process of its own.
  const { checkRemote } = await import("./remote/check.ts");
  const { prepare } = await (extension === ".go"
    ? import("./go/language.ts")
    : import("./python/language.ts"));
  return checkRemote(job, prepare, signal, report);
}
