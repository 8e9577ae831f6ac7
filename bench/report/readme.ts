/** The tables of the README. */

import { type Line, pairTable, type Sections } from "./tables.ts";

const FULL_RAFTS = ["csp-event-loop", "threads-event-loop"] as const;

const RAFTS: readonly Line[] = [
  ["Commits, 1 client", "raft/throughput-1-clients", ...FULL_RAFTS],
  ["Commits, 256 clients", "raft/commit-throughput", ...FULL_RAFTS],
];

const LIBRARIES: readonly Line[] = [
  ["Round trip, against ts-chan", "channels/ping-pong", "ours-async", "ts-chan-unsafe"],
  ["`select`, against ts-chan", "channels/select-2", "ours-async", "ts-chan-unsafe"],
  ["Call under a concurrency limit, against p-limit", "everyday/limit", "ours", "p-limit"],
  ["Map of 4 items, against p-map", "everyday/map-small", "ours", "p-map"],
  [
    "1 MB transferred to a worker and back, against piscina",
    "everyday/echo-transfer",
    "ours-worker",
    "piscina-worker",
  ],
  [
    "Gzipped bundle with `select`, against ts-chan",
    "weight/bundle-select",
    "goroutine-kit",
    "ts-chan",
  ],
];

export const README_SECTIONS: Sections = {
  rafts: (results) =>
    pairTable(results, ["Full Raft", "Goroutines", "Threads", "Speed ratio"], RAFTS),
  figures: (results) => pairTable(results, ["Benchmark", "Ours", "Theirs"], LIBRARIES),
};
