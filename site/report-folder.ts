/** The files that a report may contain. They are known in advance, so a conflict is found before anything is measured. */

import { rowNames, type Suite } from "../src/tools/benchmark/suite.ts";

/**
 * The paper's own charts, including those that an earlier report may have left behind. Its appendix adds one for each
 * benchmark of the library.
 */
const CHARTS = [
  "complexity-cognitive",
  "cores-computation",
  "cores-raft",
  "elections-randomness-no-pre-vote",
  "latency-p99-by-throughput",
  "published-cores-computation",
  "published-cores-raft",
  "published-raft-clients",
  "published-small-raft",
  "raft-clients",
  "raft-conditions",
  "raft-etcd",
  "raft-nodes",
  "raft-store",
  "small-raft",
  "timeline-election",
  "timeline-failover",
];

/** The examples that the paper links to. */
const EXAMPLES = [
  "01-goroutine",
  "02-operation-done",
  "03-server-thread",
  "05-lock",
  "04-wait-group",
  "06-restartable-timer",
  "09-election",
  "07-replicated-status",
  "10-raft",
  "08-request-votes",
  "29-split-computation",
  "30-lost-update",
  "31-search-and-cancel",
];

/** The suites that measure the library, and not a Raft. */
export const LIBRARY_SUITES: readonly string[] = [
  "channels",
  "parallel",
  "threading",
  "everyday",
  "weight",
];

/** Returns the paths that a report on these suites may write. */
export function reportPaths(suites: readonly Suite[]): readonly string[] {
  const appendix = suites
    .filter(({ name }) => LIBRARY_SUITES.includes(name))
    .flatMap((suite) => rowNames(suite).map((row) => `${suite.name}-${row}`));
  return [
    "paper.md",
    "paper.html",
    ...EXAMPLES.map((name) => `examples/${name}.html`),
    ...[...CHARTS, ...appendix].map((name) => `charts/${name}.svg`),
  ];
}
