/**
 * Pins measured processes to cores. One core of a shared machine may be half as fast as the next, so all programs of a
 * round must run on the same core. Several rounds can still run at once, each in its own lane: a lane is one core, on
 * which rounds follow each other.
 *
 * Only Linux can pin a process. Elsewhere the system chooses the cores. That adds noise, and slows programs with
 * several threads, such as Python's, which then hand their lock from core to core.
 */

import { spawnSync } from "node:child_process";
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
  return pinned(start, pinnedCores().slice(lane, lane + 1));
}

export function canPin(): boolean {
  return pinnedCores().length > 0;
}

/** Runs a process on these cores, or anywhere if there are none. */
export function pinned({ command, env }: Command, cores: readonly number[]): Command {
  const prefix = cores.length === 0 ? [] : ["taskset", "--cpu-list", cores.join(",")];
  return { command: [...prefix, ...command], env };
}

let found: readonly number[] | undefined;

/** Returns the core of each lane, by the kernel's numbers. Empty if a process cannot be pinned. */
export function pinnedCores(): readonly number[] {
  if (found !== undefined) return found;
  const cores: number[] = [];
  // With a CPU quota, there may be one lane but a second core for the programs that get two.
  for (const core of rankedCores(readKernelFile))
    if (cores.length < Math.max(2, LANES) && acceptsProcess(core)) cores.push(core);
  return (found = cores);
}

function readKernelFile(path: string): string | undefined {
  try {
    return readFileSync(path, "utf8");
  } catch {
    return undefined;
  }
}

/** False without taskset, and for a core that the kernel lists but will not use. */
function acceptsProcess(core: number): boolean {
  return spawnSync("taskset", ["--cpu-list", `${core}`, "true"], { stdio: "ignore" }).status === 0;
}

const CPUS = "/sys/devices/system/cpu";

/**
 * A core is among the fast ones if it has this share of the best one's speed. Equal cores can
 * differ in their boost.
 */
const FAST = 0.9;

/**
 * Returns the cores that this process may use and that are online, the best first. Fast cores come before efficient
 * ones, and a physical core of its own before the second thread of one. Otherwise the last comes first, since core 0
 * handles most interrupts. `read` returns a file of the kernel, if it exists.
 */
export function rankedCores(read: (path: string) => string | undefined): readonly number[] {
  const allowed = coresIn(/^Cpus_allowed_list:(.*)$/m.exec(read("/proc/self/status") ?? "")?.[1]);
  const online = coresIn(read(`${CPUS}/online`));
  const usable = allowed.filter((core) => online.length === 0 || online.includes(core));
  // Intel's hybrid chips list their efficient cores. Others have a lower capacity or frequency.
  const efficient = coresIn(read("/sys/devices/cpu_atom/cpus"));
  const cores = usable.map((core) => {
    const own = (file: string): string | undefined => read(`${CPUS}/cpu${core}/${file}`);
    const siblings = coresIn(own("topology/thread_siblings_list"));
    return {
      core,
      isEfficient: efficient.includes(core),
      capacity: Number(own("cpu_capacity")) || 1,
      frequency: Number(own("cpufreq/cpuinfo_max_freq")) || 1,
      thread: siblings.filter((each) => each > core && usable.includes(each)).length,
    };
  });
  const bySpeed = (key: "capacity" | "frequency") => {
    const fast = FAST * Math.max(...cores.map((each) => each[key]));
    return (a: (typeof cores)[number], b: typeof a): number =>
      Math.min(fast, b[key]) - Math.min(fast, a[key]);
  };
  const [byCapacity, byFrequency] = [bySpeed("capacity"), bySpeed("frequency")];
  return cores
    .sort(
      (a, b) =>
        Number(a.isEfficient) - Number(b.isEfficient) ||
        byCapacity(a, b) ||
        byFrequency(a, b) ||
        a.thread - b.thread ||
        b.core - a.core,
    )
    .map(({ core }) => core);
}

/** Returns 0, 2, 3, 4 for "0,2-4". */
function coresIn(list = ""): number[] {
  return [...list.matchAll(/(\d+)(?:-(\d+))?/g)].flatMap(([, first, last = first]) =>
    Array.from({ length: Number(last) - Number(first) + 1 }, (_, i) => Number(first) + i),
  );
}
