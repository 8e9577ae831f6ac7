/** piscina: a worker pool. Where a row needs a concurrent map, that is p-map. */

import { fileURLToPath } from "node:url";
import pMap from "p-map";
import { Piscina } from "piscina";
import type { Program } from "../../../harness/program.ts";
import { poolPrograms } from "../pool.ts";
import { numbersBelow, sumOf } from "../program-set.ts";
import { MAPPED_CALLS } from "../workload.ts";

const filename = fileURLToPath(new URL("../hashing.js", import.meta.url));
const { signal } = new AbortController();
let hashers: Piscina<number, number> | undefined;

// piscina cancels a call by terminating its worker. So a job cannot poll its signal, and such calls never share a worker.
const mapped: Program = async (size) => {
  const pool = (hashers ??= new Piscina({
    filename,
    minThreads: 2,
    maxThreads: 2,
    recordTiming: false,
  }));
  const call = (n: number) => pool.run(n, { signal: new AbortController().signal });
  return sumOf(await pMap(numbersBelow(size), call, { concurrency: MAPPED_CALLS, signal }));
};

export const programSet = poolPrograms(
  (options) => new Piscina({ ...options, recordTiming: false }),
  { mapped },
);
