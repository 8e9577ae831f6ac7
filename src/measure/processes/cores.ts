/**
 * Runs all single-threaded programs on the same core, since one core of a shared machine may be half as fast
 * as the next. Linux only; elsewhere the system chooses.
 *
 * V8 compiles on separate threads. On the same core, they would slow down the warm-up: a Raft cluster would take
 * seconds to reach its speed. So a Node process moves to the core after its warm-up.
 */

import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";

/** The command and environment of a process. */
export interface Start {
  readonly command: readonly string[];
  readonly env: Readonly<Record<string, string>>;
}

/** Names the core to a Node process. */
const CORE = "MEASURED_ON_CORE";

let found: string | null | undefined;

/** Runs a process on the last core available to this one. */
export function onOneCore({ command, env }: Start): Start {
  const core = coreToUse();
  return { command: core === null ? command : ["taskset", "--cpu-list", core, ...command], env };
}

/** Like `onOneCore`, for a Node process that calls `stayOnOneCore`. */
export function onOneCoreOnceWarm({ command, env }: Start): Start {
  const core = coreToUse();
  return { command, env: core === null ? env : { ...env, [CORE]: core } };
}

/** Moves this process to its core, if it was started by `onOneCoreOnceWarm` and has not moved yet. */
export function stayOnOneCore(): void {
  const core = process.env[CORE];
  if (core === undefined) return;
  delete process.env[CORE];
  const args = ["--all-tasks", "--cpu-list", "--pid", core, `${process.pid}`];
  execFileSync("taskset", args, { stdio: "ignore" });
}

function coreToUse(): string | null {
  if (found === undefined) found = findCore();
  return found;
}

function findCore(): string | null {
  try {
    const allowed = /^Cpus_allowed_list:\s*(?:.*[,-])?(\d+)$/m;
    const [, core = ""] = allowed.exec(readFileSync("/proc/self/status", "utf8")) ?? [];
    execFileSync("taskset", ["--cpu-list", core, "true"], { stdio: "ignore" });
    return core;
  } catch {
    return null;
  }
}
