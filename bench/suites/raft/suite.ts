/**
 * The Raft suite: the two Rafts of goroutine-kit on every substrate, and those of etcd and hashicorp if installed.
 * Load, answer check and rounds are those of `goroutine-kit compare`.
 */

import { ask, type Clusters, measureClusters } from "../../../src/measure/raft/ask.ts";
import { type RaftRow, USUAL } from "../../../src/measure/raft/rows.ts";
import { settingOf } from "../../../src/measure/raft/twins.ts";
import type { MeasureRound, Outcome, Suite } from "../../../src/measure/suite.ts";
import { ONE_OPERATION, workOf } from "../../../src/measure/work.ts";
import { BENCH_DIST, buildPrograms } from "../../build.ts";
import type { MemoryLine } from "./memory.ts";
import { buildLibraries, startOf, versions } from "./roster.ts";
import { rowsOf } from "./rows.ts";

const ROWS = rowsOf("full", "all");

export const raftSuite: Suite = {
  name: "raft",
  title: "Raft, with goroutines and with threads",
  setting: settingOf(USUAL),
  brief: {
    "commit-throughput": { roundMs: 5_400, weight: 16 },
    "commit-throughput-disk": { roundMs: 4_600, weight: 4 },
    "commit-throughput-workers": { roundMs: 7_100, weight: 5 },
    "commit-latency": { roundMs: 5_400, weight: 5 },
    failover: { roundMs: 1_300, weight: 1 },
  },
  rows: ROWS.map(({ plan }) => plan.name),
  async prepare(rows, signal) {
    await buildPrograms();
    await buildLibraries(
      rows.flatMap(({ subjects }) => subjects),
      signal,
    );
  },
  plan: (effort, styles) => rowsOf(effort, styles).map(({ plan }) => plan),
  measure: (effort) => measure({ effort, scratch: BENCH_DIST, startOf }),
  versions,
};

function measure(clusters: Clusters): MeasureRound {
  return async (row, subjects, signal) => {
    const { question } = ROWS.find(({ plan }) => plan.name === row.name) as RaftRow;
    const sampled = (sample: number): Outcome => ({
      kind: "measured",
      samples: [sample],
      work: [workOf("nodes", question.nodes)],
    });
    if (question.measure === "memory")
      return ask(
        question,
        subjects,
        ({ bytesANode }: MemoryLine) => sampled(bytesANode),
        clusters,
        signal,
      );
    if (question.measure !== "stable")
      return measureClusters(ROWS, clusters)(row, subjects, signal);
    const outcomes: Outcome[] = [];
    for (const subject of subjects) {
      const isStable = async (nodes: number): Promise<Outcome> => {
        const judge = ({ stable }: { stable: boolean }): Outcome => sampled(stable ? 1 : 0);
        return (
          await ask({ ...question, nodes }, [subject], judge, clusters, signal)
        )[0] as Outcome;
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
