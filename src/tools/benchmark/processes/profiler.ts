/** The CPU profile of a measured process. It covers only the measured slices, not the start or the warm-up. */

import { writeFileSync } from "node:fs";
import { Session } from "node:inspector/promises";

const SAMPLING_US = 250;

/** Starts to sample this thread. Returns the function that ends the profile and writes it. */
export async function startProfile(file: string): Promise<() => Promise<void>> {
  const session = new Session();
  session.connect();
  await session.post("Profiler.enable");
  await session.post("Profiler.setSamplingInterval", { interval: SAMPLING_US });
  await session.post("Profiler.start");
  return async () => {
    const { profile } = await session.post("Profiler.stop");
    session.disconnect();
    writeFileSync(file, JSON.stringify(profile));
  };
}
