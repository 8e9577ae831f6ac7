/** The rows of the published tables, under short names that `bench` and `reference` accept in place of a list: `raft/deployments`. */

import { plainName } from "../../src/tools/benchmark/row.ts";

/** A line of a table or a chart: its label, its `suite/row`, and its two programs. */
export type Line = readonly [label: string, row: string, one: string, other: string];

type Groups = Readonly<Record<string, readonly string[]>>;

/** By suite. A group must not have the name of a row. */
// biome-ignore format: related rows on one line
export const GROUPS: Readonly<Record<string, Groups>> = {
  raft: {
    deployments: [
      "commit-throughput", "commit-latency",
      "commit-throughput-workers", "commit-latency-workers",
      "commit-throughput-deployed", "commit-latency-deployed",
    ],
    conditions: [
      "commit-throughput-few", "throughput-4096-clients", "commit-throughput-unbatched", "commit-throughput-128-bytes",
      "throughput-7-nodes", "throughput-15-nodes", "throughput-51-nodes",
      "commit-throughput-disk", "throughput-256-clients-delayed", "throughput-1-clients-delayed",
      "commit-throughput-tuned-gc", "failover", "peak-memory",
    ],
    etcd: [
      "commit-latency", "throughput-1-clients", "commit-throughput-few", "commit-throughput", "throughput-4096-clients",
      "commit-throughput-128-bytes", "commit-throughput-128-bytes-plain",
      "commit-throughput-tuned-gc", "throughput-4096-clients-tuned-gc", "peak-memory",
    ],
    store: ["commit-throughput-processes-1", "commit-throughput-processes-16", "commit-throughput-processes-256"],
    ports: ["ports-latency", "ports-p99", "ports-cpu"],
  },
  "small-raft": { delays: ["commit-throughput-delay-1ms", "commit-throughput-delay-5ms"] },
  everyday: {
    tasks: ["limit", "priorities", "map-source", "map-small", "map-signals", "retry", "retry-context", "retry-signals", "ping-pong"],
    workers: [
      "sparse-calls", "sparse-calls-warm", "small-calls",
      "echo-bytes", "echo-transfer", "echo-ascii", "echo-text", "echo-records", "jobs-short", "jobs-long",
    ],
  },
  weight: { costs: ["import", "first-call", "bundle-select", "bundle-generators", "bundle-limit", "bundle-map"] },
  micro: {
    basics: [
      "synchronous/trysend-tryrecv-buffered",
      "async/await-recv-that-parks-woken-by-trysend", "generator/yield-recv-that-parks-woken-by-trysend",
      "async/trysend-await-select-over-2-one-ready", "generator/trysend-yield-select-over-2-one-ready",
      "async/await-lock-unlock", "generator/yield-lock-unlock",
    ],
  },
};

export function rowsOfGroup(suite: string, group: string): readonly string[] | undefined {
  return Object.entries(GROUPS[suite] ?? {}).find(([name]) => name === group)?.[1];
}

/** Returns the rows of `suite/group` as `suite/row`. Any other name stands for itself. */
export function rowsCalled(name: string): readonly string[] {
  const [suite = "", ...rest] = name.split("/");
  return rowsOfGroup(suite, rest.join("/"))?.map((row) => `${suite}/${row}`) ?? [name];
}

/** Returns the commands that measure these rows or whole suites again, one for each suite. */
export function commandsFor(ids: readonly string[]): readonly string[] {
  const suites = new Map<string, readonly string[]>();
  for (const id of new Set(ids.map((name) => plainName({ name })))) {
    const [suite = "", ...row] = id.split("/");
    suites.set(suite, [...(suites.get(suite) ?? []), row.join("/")]);
  }
  return [...suites].map(([suite, rows]) => {
    const [group = rows.join()] =
      Object.entries(GROUPS[suite] ?? {}).find(
        ([, own]) => own.toSorted().join() === rows.toSorted().join(),
      ) ?? [];
    return `npm run bench -- ${suite}/${group}`.replace(/\/$/, "");
  });
}
