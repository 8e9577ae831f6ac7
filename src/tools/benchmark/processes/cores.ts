/**
 * Pins measured processes to cores. One core of a shared machine may be half as fast as the next, so all programs of a
 * round must run on the same core. Several rounds can still run at once, each in its own lane: a lane is one core, on
 * which rounds follow each other.
 *
 * Only Linux can pin a process. Elsewhere the system chooses the cores. That adds noise, and slows programs with
 * several threads, such as Python's, which then hand their lock from core to core.
 */

import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { cores as usableCores } from "../../../workers/platform/cores.ts";

/** The command and environment of a process. */
export interface Command {
  readonly command: readonly string[];
  readonly env: Readonly<Record<string, string>>;
}

/** The number of rounds that run at once. More than four would compete for the caches and the memory. */
export const LANES: number = Math.min(usableCores(), 4);

/** Runs a process on the core of a lane. */
export function onOneCore(start: Command, lane: number): Command {
  return pinned(start, pinnableCores().slice(lane, lane + 1));
}

export function onTwoCores(start: Command): Command {
  return pinned(start, pinnableCores().slice(0, 2));
}

export function canPin(): boolean {
  return pinnableCores().length > 0;
}

function pinned({ command, env }: Command, cores: readonly number[]): Command {
  const prefix = cores.length === 0 ? [] : ["taskset", "--cpu-list", cores.join(",")];
  return { command: [...prefix, ...command], env };
}

let found: readonly number[] | undefined;

/** The cores that this process may use, the last first, since the first handles most interrupts. */
function pinnableCores(): readonly number[] {
  found ??= findCores();
  return found;
}

function findCores(): readonly number[] {
  try {
    const status = readFileSync("/proc/self/status", "utf8");
    const [, list = ""] = /^Cpus_allowed_list:\s*(\S+)$/m.exec(status) ?? [];
    execFileSync("taskset", ["--cpu-list", list, "true"], { stdio: "ignore" });
    return list.split(",").flatMap(coresIn).reverse();
  } catch {
    return [];
  }
}

/** Returns 2, 3, 4 for "2-4". */
function coresIn(range: string): number[] {
  const [first = 0, last = first] = range.split("-").map(Number);
  return Array.from({ length: last - first + 1 }, (_, i) => first + i);
}
