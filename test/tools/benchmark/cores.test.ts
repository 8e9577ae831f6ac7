// The choice of cores, on stand-ins for the kernel's files.

import { expect, it } from "vitest";
import { rankedCores } from "../../../src/tools/benchmark/processes/cores.ts";

const CPUS = "/sys/devices/system/cpu";

/** The same file of each core, in their order. */
const each = (file: string, ...values: (string | number)[]) =>
  Object.fromEntries(values.map((value, core) => [`${CPUS}/cpu${core}/${file}`, `${value}\n`]));
const siblings = (...lists: string[]) => each("topology/thread_siblings_list", ...lists);
const online = (list: string) => ({ [`${CPUS}/online`]: `${list}\n` });

// biome-ignore format: one machine on each line
it.each<[string, string, Record<string, string>, number[]]>([
  ["no other file", "0-3", {}, [3, 2, 1, 0]],
  ["empty slots", "0-127", online("0-3"), [3, 2, 1, 0]],
  ["an offline core, in a container", "1-3,6", online("0-1,3-7"), [6, 3, 1]],
  ["adjacent threads", "0-3", siblings("0-1", "0-1", "2-3", "2-3"), [3, 1, 2, 0]],
  ["distant threads", "0-3", siblings("0,2", "1,3", "0,2", "1,3"), [3, 2, 1, 0]],
  ["one thread of a core", "0,2-3", siblings("0-1", "0-1", "2-3", "2-3"), [3, 0, 2]],
  ["Intel's hybrid cores", "0-5", { ...siblings("0-1", "0-1", "2-3", "2-3", "4", "5"), "/sys/devices/cpu_atom/cpus": "4-5\n" }, [3, 1, 2, 0, 5, 4]],
  ["three kinds of Arm core", "0-3", each("cpu_capacity", 1024, 800, 400, 400), [0, 1, 3, 2]],
  ["compact cores", "0-3", each("cpufreq/cpuinfo_max_freq", 5_100_000, 5_000_000, 3_300_000, 3_300_000), [1, 0, 3, 2]],
])("ranks the cores of a machine with %s", (_name, allowed, files, expected) => {
  const status = `Cpus_allowed:\tff\nCpus_allowed_list:\t${allowed}\nMems_allowed_list:\t0\n`;
  expect(rankedCores((path) => (path === "/proc/self/status" ? status : files[path]))).toEqual(expected);
});

it("finds no core outside Linux", () => {
  expect(rankedCores(() => undefined)).toEqual([]);
});
