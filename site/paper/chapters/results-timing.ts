/** The full Raft's latency under a given load, and its downtime after a leader crashes. */

import { latencyCharts } from "../../../src/measure/raft/offered-load.ts";
import type { Run } from "../../../src/measure/results.ts";
import { electionCharts } from "../../charts/elections.ts";
import { sweepChart } from "../../charts/sweep.ts";
import { type Block, charts } from "../../document/document.ts";
import { ownOrPublished } from "../../reference-run.ts";
import { explained, section } from "../sections.ts";

export function timingResults(run: Run): readonly Block[] {
  return [
    ...section("Latency under load", ...load(run)),
    ...section("Election timeouts", ...elections(run)),
  ];
}

function load(run: Run): readonly Block[] {
  const { rows, label } = ownOrPublished(run, "load");
  const chart = latencyCharts(rows).find(({ name }) => name === "latency-p99-by-throughput");
  if (chart === undefined) return [];
  return explained(
    [
      "Clients that wait for each reply slow down with the cluster, which hides stalls. Here commands fall due at a fixed rate, and latency counts from then.",
      "Once the cluster is saturated, latency is mostly queueing, and grows with the length of the run.",
    ],
    charts(label + chart.caption, [sweepChart(chart)]),
  );
}

function elections(run: Run): readonly Block[] {
  const { rows, label } = ownOrPublished(run, "elections");
  const chart = electionCharts(rows).find(
    ({ name }) => name === "elections-randomness-no-pre-vote",
  );
  if (chart === undefined) return [];
  return explained(
    [
      "This repeats Figure 16 of the Raft paper in virtual time. With little randomness in the timeouts, candidates keep splitting the vote.",
      "How long that lasts depends strongly on the assumed network and disk.",
    ],
    charts(label + chart.caption, [sweepChart(chart)]),
  );
}
