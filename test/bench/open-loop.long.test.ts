// Known samples of a load at a fixed rate give known tables and charts.

import { describe, expect, it } from "vitest";
import { latencyCharts } from "../../bench/report/figures/latency.ts";
import { loadSuite } from "../../bench/suites/raft/suite.ts";
import { ofOpenLoop } from "../../src/tools/benchmark/raft/outcomes.ts";
import { toCsv } from "../../src/tools/benchmark/report/csv.ts";
import type { MeasureRound } from "../../src/tools/benchmark/row.ts";
import { runSuites } from "../tools/benchmark/suites.ts";
import { GOROUTINES, type Invent, LINE, parseCsv, raft, syntheticRun } from "./synthetic-run.ts";

describe("an open-loop load", () => {
  /** The goroutines saturate at 20,000 commands per second. */
  const loaded: Invent = ({ metric, parameters }, { name }) => {
    const rate = Number(parameters?.["rate"]);
    const line = { ...LINE, commitsASecond: name === GOROUTINES ? Math.min(rate, 20_000) : rate };
    return ofOpenLoop(line, { rate, quantile: metric === "latency" ? 0.5 : 0.99 });
  };

  it("shows the offered and achieved rates, and gives a saturated cluster no ratio", async () => {
    const { findings, screen } = await syntheticRun(await raft({ rate: "1000,50k" }), loaded);
    expect(screen).toMatch(
      /p99 latency \(wall time\)\n +1,000\/s +2.5 ms +2.5 ms +1.00x.*\n +50,000\/s +2.5 ms +2.5 ms +saturated/,
    );
    expect(screen).toMatch(
      /50,000\/s +goroutines +20,000\/s +30 µs +saturated\n50,000\/s +threads +50,000\/s +30 µs +keeps up/,
    );
    const records = parseCsv(toCsv([findings])).filter(({ status }) => status === "saturated");
    expect(Object.fromEntries(records.map(({ metric, value }) => [metric, value]))).toMatchObject({
      latency: "0.4",
      "latency-p99": "2.5",
      "achieved-rate": "20000",
      "lateness-p99": "0.03",
    });
    expect(findings.results.suites[0]?.rows.at(-1)?.comparisons).toEqual([]);
  });

  it("shows the floor, and has no winner within it", async () => {
    const { findings, screen } = await syntheticRun(
      await raft({ rate: "1000" }),
      ({ metric }, { name }) => {
        const latencyUs = LINE.latencyUs.map((us) => (name === GOROUTINES ? 1.2 * us : us));
        const floorUs = [1, 1, 1, 1, 2, 3, 4, 1_700, 1_800, 1_900];
        return ofOpenLoop(
          { ...LINE, latencyUs, floorUs },
          { rate: 1_000, quantile: metric === "latency" ? 0.5 : 0.99 },
        );
      },
    );
    expect(screen).toMatch(/400 µs +2 µs +0.83x.*threads win/);
    expect(screen).toMatch(/2.5 ms +1.7 ms +0.83x \(0.83 to 0.83\) +within floor/);
    expect(parseCsv(toCsv([findings])).at(-1)).toMatchObject({
      metric: "latency-p99-floor",
      value: "1.7",
    });
    expect(latencyCharts(findings.rows)[1]?.series.at(-1)?.points).toEqual([{ x: 1_000, y: 1.7 }]);
  });

  it("is charted against the achieved rate, also from a reference run", async () => {
    const measure: MeasureRound = async (row, programs) =>
      programs.map((program) => loaded(row, program, 0));
    const { suites } = await runSuites(
      {
        runLength: "brief",
        rounds: null,
        only: "load",
        signal: new AbortController().signal,
      },
      [{ ...loadSuite([50_000, 1_000]), prepare: async () => {}, measure: () => measure }],
    );
    const drawn = latencyCharts(suites[0]?.rows ?? []);
    expect(drawn.map(({ name }) => name)).toEqual([
      "latency-by-throughput",
      "latency-p99-by-throughput",
    ]);
    expect(drawn[0]?.series[0]?.points).toMatchObject([
      { x: 1_000, y: 0.4 },
      { x: 20_000, note: "saturated" },
    ]);
  });
});
