/** Shared by both goroutine-kit variants: calls, the CPU-bound job and warm workers. */

import { background, withCancel } from "goroutine-kit";
import { GOMAXPROCS } from "goroutine-kit/parallel";
import { map } from "goroutine-kit/pipeline";
import type { Program } from "../../harness/program.ts";
import { identity, primes, total } from "./bodies/ours.ts";
import { polling } from "./bodies/polling.ts";
import {
  type Abilities,
  callsOf,
  numbersBelow,
  primesBy,
  splitSumBy,
  sumOf,
  unevenBy,
} from "./program-set.ts";
import { MAPPED_CALLS } from "./workload.ts";

/** Gives the pool as many workers as the other programs of a row have, whatever the number of cores. */
export function workers(count: number): void {
  if (GOMAXPROCS(0) !== count) GOMAXPROCS(count);
}

function on(count: number, program: Program): Program {
  return (size) => {
    workers(count);
    return program(size);
  };
}

// Ping-pong, streams and select have one other thread.
workers(1);

const { call, calls } = callsOf(identity);

const [parent] = withCancel(background());

const mapped: Program = async (size) =>
  sumOf(
    await map(numbersBelow(size), (n, ctx) => polling(n, ctx), { limit: MAPPED_CALLS }, parent),
  );

export const common: Abilities = {
  cpu: (count) => on(count, primesBy(primes, count)),
  uneven: on(2, unevenBy(primes)),
  splitSum: on(1, splitSumBy(total)),
  mapped: on(2, mapped),
  call: on(1, call),
  calls: on(1, calls),
};
