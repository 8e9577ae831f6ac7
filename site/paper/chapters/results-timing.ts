/** The full Raft's latency under a given load, and its downtime after a leader crashes. */

import { electionCharts } from "../../../bench/figures/elections.ts";
import { latencyCharts } from "../../../src/measure/raft/offered-load.ts";
import { answerBetween } from "../../../src/measure/report/answers.ts";
import type { LineChart } from "../../../src/measure/report/presentation.ts";
import type { RowResult, Run } from "../../../src/measure/results.ts";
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

/** The drawing includes its own title, so the heading says something else. */
function chartUnder(title: string, chart: LineChart, label: string): readonly Block[] {
  const drawn = sweepChart(chart);
  return charts(label + chart.caption, [drawn && { ...drawn, title }]);
}

function load(run: Run): readonly Block[] {
  const { rows, label } = ownOrPublished(run, "load");
  const chart = latencyCharts(rows).find(({ name }) => name === "latency-p99-by-throughput");
  if (chart === undefined) return [];
  return explained(
    [
      "Commands are scheduled at a fixed rate, and latency counts from the scheduled time. It therefore includes stalls and, past saturation, a growing queue.",
      label + winnersInWords(rows, "latency", "median"),
      winnersInWords(rows, "latency-p99", "p99"),
    ],
    chartUnder("Tail latency", chart, label),
  );
}

/** Counts each idiom's wins, since one line can lie below the other by chance. */
export function winnersInWords(rows: readonly RowResult[], metric: string, name: string): string {
  const verdicts = rows
    .filter((row) => row.metric === metric)
    .map((row) => answerBetween(row, "csp-event-loop", "threads-event-loop")?.verdict);
  const wins = Object.entries({ Goroutines: "better", Threads: "worse" }).flatMap(
    ([idiom, win]) => {
      const count = verdicts.filter((verdict) => verdict === win).length;
      return count === 0
        ? []
        : `${idiom} have the lower ${name} at ${count} of ${verdicts.length} rates.`;
    },
  );
  return wins.join(" ") || `Neither idiom has a clearly lower ${name}.`;
}

function elections(run: Run): readonly Block[] {
  const { rows, label } = ownOrPublished(run, "elections");
  const chart = electionCharts(rows).find(
    ({ name }) => name === "elections-randomness-no-pre-vote",
  );
  if (chart === undefined) return [];
  return explained(
    [
      "This simulates Figure 16 of the Raft paper, with a disk time fitted to it. With little randomness in the timeouts, candidates keep splitting the vote.",
      "Our median downtimes match the paper's from 25 ms of randomness upwards. With 1 or 5 ms they are at least twice as long, but depend strongly on the assumed network and disk.",
    ],
    chartUnder("Split votes", chart, label),
  );
}
