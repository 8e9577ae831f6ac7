/** comlink: calls functions of a worker through proxies. It has no pool, so the workers are used in turn. */

import { Worker } from "node:worker_threads";
import { type Remote, wrap } from "comlink";
import nodeEndpoint from "comlink/dist/esm/node-adapter.mjs";
import type { Comparison } from "../bodies/comlink.ts";
import { callsOf, primesBy, programSetOf } from "../program-set.ts";

const remotes: Remote<Comparison>[] = [];

function remote(worker: number): Remote<Comparison> {
  while (remotes.length <= worker) {
    const started = new Worker(new URL("../bodies/comlink.js", import.meta.url));
    remotes.push(wrap<Comparison>(nodeEndpoint(started)));
  }
  return remotes[worker] as Remote<Comparison>;
}

export const programSet = programSetOf(
  {
    cpu: (workers) => {
      let next = 0;
      return primesBy((limit, part) => remote(next++ % workers)([limit, part]), workers);
    },
    ...callsOf((n) => remote(0)([n])),
  },
  "comlink calls functions and has no channels",
);
