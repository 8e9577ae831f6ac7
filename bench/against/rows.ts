/** The rows of `bench:against` that have one thread: our programs of two suites, and uses.ts. */

import type { Peer } from "../suites/channels/peer.ts";
import { peer as awaits } from "../suites/channels/peers/ours-async.ts";
import { peer as generators } from "../suites/channels/peers/ours-generator.ts";
import type { Workload } from "../suites/channels/workload.ts";
import { WORKLOADS } from "../suites/channels/workloads/all.ts";
import { OPERATIONS, parkThreads, startAndJoin } from "../suites/threading/subjects.ts";
import { heap, type Row, type Rows, SIZE, summing, timed, waking } from "./row.ts";
import { STORE_ROWS } from "./store-rows.ts";
import { USES } from "./uses.ts";

const THREADS = 10_000;

/** Returns null for the latencies, which are the length of a turn in every commit. */
function channelRow(peer: Peer, workload: Workload): Row | null {
  const { measure } = workload;
  const size = workload.size.kind === "fixed" ? workload.size.brief : SIZE;
  if (measure.kind === "speed" || measure.kind === "use") {
    const program = { ...peer.programs, ...peer.uses }[measure.name];
    if (program === undefined || "cannot" in program) return null;
    const [operations, expected] = [workload.operations(size), workload.expected(size)];
    return timed(program, { size, operations, expected });
  }
  if (measure.kind !== "parked" || "cannot" in peer.park) return null;
  return (measure.name === "memory" ? heap : waking)(peer.park, size);
}

function channelRows(group: string, peer: Peer): [string, Row][] {
  return Object.entries(WORKLOADS).flatMap(([name, workload]): [string, Row][] => {
    const row = channelRow(peer, workload);
    return row === null ? [] : [[`${group}/${name}`, row]];
  });
}

export const ROWS: Rows = new Map([
  ...channelRows("await", awaits),
  ...channelRows("generator", generators),
  ...Object.entries(OPERATIONS).map(([name, { program, expected }]): [string, Row] => [
    `threading/${name}`,
    timed(program, { size: SIZE, operations: SIZE, expected: expected(SIZE) }),
  ]),
  ["threading/start", summing(startAndJoin, THREADS)],
  ["threading/memory", heap(parkThreads, THREADS)],
  ...USES,
  ...STORE_ROWS,
]);
