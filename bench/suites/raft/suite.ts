/**
 * The Raft suite: the two Rafts of goroutine-kit on every substrate, and those of etcd and hashicorp if installed.
 * Load, answer check and rounds are those of `goroutine-kit compare`.
 */

import type { MemoryLine } from "../../../src/measure/raft/process.ts";
import { ask, type Clusters, measureClusters } from "../../../src/measure/raft/round.ts";
import { type RaftRow, USUAL } from "../../../src/measure/raft/rows.ts";
import { settingOf } from "../../../src/measure/raft/twins.ts";
import type { Benchmark } from "../../../src/measure/report/presentation.ts";
import {
  type MeasureRound,
  type Outcome,
  type RowPlan,
  type Suite,
  WITH_ANOTHER,
} from "../../../src/measure/suite.ts";
import { ONE_OPERATION, workOf } from "../../../src/measure/work.ts";
import { BENCH_DIST, buildPrograms } from "../../build.ts";
import { buildLibraries, startOf, versions } from "./roster.ts";
import { IMPOSSIBLE, rowsOf } from "./rows.ts";

const ROWS = rowsOf("full", "all");

export const raftSuite: Suite = {
  name: "raft",
  title: "Raft, with goroutines and with threads",
  setting: settingOf(USUAL),
  brief: {
    "commit-throughput": { ms: 36_000, rounds: 16 },
    "commit-latency": WITH_ANOTHER,
    "throughput-1-clients": WITH_ANOTHER,
    "commit-throughput-few": { ms: 30_000, rounds: 12 },
    "throughput-4096-clients": WITH_ANOTHER,
    "commit-throughput-disk": { ms: 30_000, rounds: 10 },
    "commit-throughput-workers": { ms: 32_000, rounds: 10 },
  },
  reference: [
    "peak-memory",
    "commit-throughput-128-bytes",
    "commit-throughput-128-bytes-plain",
    "commit-throughput-tuned-gc",
    "throughput-4096-clients-tuned-gc",
    "failover",
    ...[256, 1].map((clients) => `throughput-${clients}-clients-delayed`),
    ...[1, 16, 256].map((clients) => `commit-throughput-processes-${clients}`),
    ...[3, 7, 15, 51].map((nodes) => `throughput-${nodes}-nodes`),
  ],
  referenceRounds: {
    "commit-throughput": 12,
    "commit-throughput-few": 8,
    "commit-throughput-disk": 3,
    "commit-throughput-workers": 3,
    "commit-throughput-processes-1": 3,
  },
  rows: ROWS.map(({ plan }) => plan.name),
  async prepare(rows, signal, tree) {
    await buildPrograms(signal, tree);
    await buildLibraries(
      rows.flatMap(({ subjects }) => subjects),
      signal,
    );
  },
  plan: (effort, variants) => rowsOf(effort, variants).map(({ plan }) => plan),
  measure: (effort, wanted) => measure(wanted, { effort, scratch: BENCH_DIST, startOf }),
  versions,
};

/** The same rows in `npm run bench`, where "raft" is the sweep. */
export const raftPeers: Benchmark = {
  ...raftSuite,
  name: "raft-peers",
  title: "the paper's Raft rows, with etcd and hashicorp",
  aliases: { "generators-event-loop": ["csp-event-loop"] },
  defaultRows: (effort) =>
    effort === "brief" ? ["commit-throughput", "commit-latency", "peak-memory"] : undefined,
  metrics: { failover: { title: "Failover" } },
  canProfile: ({ name }) => name !== "failover",
  roundMs: ({ subjects }, _rows, effort) =>
    subjects.length * { quick: 700, brief: 3_000, full: 6_000 }[effort],
};

function measure(wanted: readonly RowPlan[], clusters: Clusters): MeasureRound {
  return async (row, subjects, signal, lane) => {
    const reason = IMPOSSIBLE.get(row.name);
    if (reason !== undefined) return subjects.map(() => ({ kind: "cannot", reason }));
    const { config } = ROWS.find(({ plan }) => plan.name === row.name) as RaftRow;
    const asking = { config, loads: [config.clients], subjects, lane, signal };
    const sampled = (sample: number): Outcome => ({
      kind: "measured",
      samples: [sample],
      work: [workOf("nodes", config.nodes)],
    });
    if (config.measure === "memory")
      return ask(
        { ...asking, judge: ([line]) => sampled((line as MemoryLine).bytesANode) },
        clusters,
      );
    if (config.measure !== "stable")
      return measureClusters(ROWS, wanted, clusters)(row, subjects, signal, lane);
    const judge = ([line]: readonly object[]): Outcome =>
      sampled((line as { stable: boolean }).stable ? 1 : 0);
    const outcomes: Outcome[] = [];
    for (const subject of subjects) {
      const isStable = async (nodes: number): Promise<Outcome> => {
        const alone = { ...asking, config: { ...config, nodes }, subjects: [subject], judge };
        return (await ask(alone, clusters))[0] as Outcome;
      };
      outcomes.push(await largestStable(isStable));
    }
    return outcomes;
  };
}

/** The cluster sizes to try in order, until one is not stable. */
const SIZES: readonly number[] = [3, 7, 15, 31, 63, 127, 255, 511, 1_001, 2_001, 4_001];

async function largestStable(isStable: (nodes: number) => Promise<Outcome>): Promise<Outcome> {
  let largest = 0;
  for (const nodes of SIZES) {
    const outcome = await isStable(nodes);
    if (outcome.kind !== "measured" || outcome.samples[0] !== 1) break;
    largest = nodes;
  }
  // The result is a size, so all subjects had the same task.
  return { kind: "measured", samples: [largest], work: ONE_OPERATION };
}
