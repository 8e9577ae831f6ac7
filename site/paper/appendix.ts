/** The appendix of a reader's report: the summary of the run, and the results that the paper has no place for. */

import { barsChart } from "../../bench/report/charts/bars.ts";
import { distributionsChart } from "../../bench/report/charts/distributions.ts";
import { type Line, ratiosChart } from "../../bench/report/charts/ratios.ts";
import { sweepChart } from "../../bench/report/charts/sweep.ts";
import {
  type Block,
  charts,
  escaped,
  folded,
  heading,
  list,
  table,
} from "../../bench/report/document/document.ts";
import { electionCharts } from "../../bench/report/figures/elections.ts";
import { latencyCharts } from "../../bench/report/figures/latency.ts";
import { comparisonBetween, rowIn, rowsOfSuite } from "../../bench/report/figures/lookup.ts";
import { capitalized, withClock } from "../../src/tools/benchmark/report/words.ts";
import type { Run } from "../../src/tools/benchmark/results.ts";
import { LIBRARY_SUITES } from "../report-folder.ts";
import { chartNamed } from "./charts.ts";
import type { Facts } from "./facts.ts";
import { detailsOf } from "./run-details.ts";

export function appendix(facts: Facts): readonly Block[] {
  const { results } = facts.pageData;
  const { headlines, runLength } = results;
  const title = heading(2, "Appendix: your run");
  if (runLength === "quick") return [title, ...detailsOf(results)];
  return [
    title,
    ...(headlines.length === 0 ? [] : [list(...headlines.map(escaped))]),
    ...detailsOf(results),
    ...everything(results),
    ...section("The libraries", [...libraries(results), ...timers(results)]),
    ...section(
      "Counting primes",
      charts(
        "Speed on two cores divided by that on one. Neither a single event loop nor Python with the GIL can run both halves at once.",
        [chartNamed("cores-computation", facts)],
      ),
    ),
    ...section("Against etcd", againstEtcd(results)),
    ...section("Load and elections", sweeps(results)),
  ];
}

function section(title: string, blocks: readonly Block[]): readonly Block[] {
  return blocks.length === 0 ? [] : [heading(3, title), ...blocks];
}

function libraries({ suites }: Run): readonly Block[] {
  const drawn = suites
    .filter(({ name }) => LIBRARY_SUITES.includes(name))
    .flatMap(({ name, rows }) =>
      rows
        .filter(({ comparisons }) => comparisons.length > 0)
        .map((row) => barsChart(`${name}-${row.name}`, capitalized(row.title), row)),
    );
  return charts(
    "A time is that of one operation. In goroutine-kit, a goroutine is an async function (“await”) or a generator, which needs no promises.",
    drawn,
  );
}

function timers({ suites }: Run): readonly Block[] {
  const row = rowIn(suites, "channels/timer-latency");
  return charts(
    "How late a timer of one millisecond fires while two goroutines exchange values without pause (wall time). A library that never " +
      "yields to the event loop delays it until the end. Thin line: 90% of all timers. Thick line: the middle half. Dot: the median. Tick: the 99th percentile.",
    [row && distributionsChart("channels-timer-latency", row)],
  );
}

const ETCD = [
  ["raft-etcd", "Our Raft against etcd's raft", "csp-event-loop", "etcd-raft"],
  ["raft-store", "Our store against etcd's server", "csp-processes", "etcd-server"],
] as const;

function againstEtcd({ suites }: Run): readonly Block[] {
  const rows = suites.find(({ name }) => name === "raft")?.rows ?? [];
  const drawn = ETCD.map(([name, title, ours, theirs]) => {
    const lines = rows.flatMap((row): Line[] => {
      const ratio = comparisonBetween(row, ours, theirs)?.ratio;
      return ratio && row.unit === "1/s"
        ? [{ label: withClock(row.title, row), ratio, colour: "go" }]
        : [];
    });
    return ratiosChart(name, title, lines, ["ours", "etcd"]);
  });
  return charts(
    "Our throughput divided by etcd's. Its library runs in our harness. Its server does more for a write than our store, since it keeps the history of every key.",
    drawn,
  );
}

const SWEEPS = [
  ["load", latencyCharts, "latency-p99-by-throughput", "Tail latency (wall time)"],
  ["elections", electionCharts, "elections-randomness-no-pre-vote", "Split votes (virtual time)"],
] as const;

function sweeps({ suites }: Run): readonly Block[] {
  return SWEEPS.flatMap(([suite, chartsIn, name, title]) => {
    const chart = chartsIn(rowsOfSuite(suites, suite)).find((each) => each.name === name);
    const drawn = chart && sweepChart(chart);
    return chart && drawn ? charts(chart.caption, [{ ...drawn, title }]) : [];
  });
}

function everything({ suites }: Run): readonly Block[] {
  const comparisons = suites.flatMap(({ name: suite, rows }) =>
    rows.flatMap((row) =>
      row.comparisons.map(({ one, words }) => {
        const program = row.programs.find(({ name }) => name === one)?.title ?? one;
        return [`${suite}: ${withClock(row.title, row)}`, program, words].map(escaped);
      }),
    ),
  );
  if (comparisons.length === 0) return [];
  const head = ["Benchmark", "Program", "Ratio"];
  return [
    folded(
      "All ratios of the run",
      table("Each ratio has its 95 % interval in brackets.", "words", head, comparisons),
    ),
  ];
}
