/** The CPU time of this process. */

import process from "node:process";

/** Returns the time that all its threads have used so far, including those of the collector and the compiler. */
export function processorMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1_000;
}
