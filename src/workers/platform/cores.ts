/** The number of cores that this process can use. As in Go, a container's CPU quota counts, and is rounded up. */

import { attempt } from "../../runtime/platform/host.ts";
import { builtIn, node } from "./node.ts";

let quota: number | undefined;

/** Returns the number of cores that this process can use, with a CPU quota rounded up. */
export function cores(): number {
  // Deno would ask for the permission to read.
  quota ??=
    node?.platform === "linux" && !("Deno" in globalThis)
      ? cpuQuota(readOrEmpty)
      : Number.POSITIVE_INFINITY;
  const reported =
    attempt(() => builtIn.os()?.availableParallelism()) ??
    globalThis.navigator?.hardwareConcurrency;
  return Math.min(Math.ceil(quota), reported || 1);
}

/**
 * Returns the lowest quota, in cores, of this process's control group (version 1 or 2) and those above it; Infinity if
 * there is none.
 *
 * @param read returns the text of a file, or "" if it cannot be read.
 */
export function cpuQuota(read: (path: string) => string): number {
  let least = Number.POSITIVE_INFINITY;
  for (const [, controllers = "", path = ""] of read("/proc/self/cgroup").matchAll(
    /^\d+:([^:]*):(.*)$/gm,
  )) {
    if (controllers !== "" && !controllers.split(",").includes("cpu")) continue;
    // In a container, the group itself may be mounted as the root.
    for (const steps = path.replace(/\/$/, "").split("/"); steps.length > 0; steps.pop()) {
      const group = steps.join("/");
      const [time, period] =
        controllers === ""
          ? read(`/sys/fs/cgroup${group}/cpu.max`).split(" ")
          : ["quota", "period"].map((name) =>
              read(`/sys/fs/cgroup/cpu${group}/cpu.cfs_${name}_us`),
            );
      const share = Number(time) / Number(period); // "max" and -1 mean no quota
      if (share > 0) least = Math.min(least, share);
    }
  }
  return least;
}

function readOrEmpty(path: string): string {
  return attempt(() => builtIn.fs()?.readFileSync(path, "utf8")) ?? "";
}
