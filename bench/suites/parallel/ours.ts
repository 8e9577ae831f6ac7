/** Shared by both goroutine-kit peers: calls, the CPU-bound job and warm workers. */

import { GOMAXPROCS } from "goroutine-kit/parallel";
import { identity, primes } from "./bodies/ours.ts";
import type { Abilities } from "./peer.ts";
import { oneByOne, primesBy, sixtyFourAtOnce } from "./peer.ts";

/** Starts at least this many workers, as a program that blocks them needs. */
export function workers(count: number): void {
  if (GOMAXPROCS(0) < count) GOMAXPROCS(count);
}

export const common: Abilities = {
  cpu: (count) => primesBy(primes, count),
  call: oneByOne(identity),
  calls: sixtyFourAtOnce(identity),
};
