// The content, descriptions and colours of the charts.
// @module-tag slow

import { describe, expect, it } from "vitest";
import { curveChart } from "../../bench/report/charts/curve.ts";
import { distributionsChart } from "../../bench/report/charts/distributions.ts";
import type { Chart } from "../../bench/report/charts/draw.ts";
import { standalone } from "../../bench/report/charts/draw.ts";
import { PALETTE } from "../../bench/report/charts/palette.ts";
import { ratioScale, ratiosChart } from "../../bench/report/charts/ratios.ts";
import { chartsOf } from "../../bench/report/document/document.ts";
import { complexityChart } from "../../site/charts/complexity.ts";
import { paperWithOwnRun } from "../../site/paper/paper.ts";
import {
  materialOf,
  type Outcomes,
  type RunOptions,
  resultsOf,
} from "../tools/benchmark/results.ts";

async function rowsOf(found: Outcomes, options: RunOptions = {}) {
  const { suites } = await resultsOf(found, options);
  return suites.flatMap(({ rows }) => rows);
}

async function rowOf(programs: Outcomes[string], options: RunOptions = {}) {
  const [row] = await rowsOf({ "channels/ping-pong": programs }, options);
  if (row === undefined) throw new Error("no row");
  return row;
}

const quantiles = [0.05, 0.25, 0.5, 0.75, 0.95, 0.99, 1];

const ratioOf = (low: number, high: number) => ({
  mean: Math.sqrt(low * high),
  low,
  high,
  rounds: 5,
});

describe("a chart of ratios", () => {
  it("describes each ratio with its interval, and is not drawn without one", () => {
    const chart = ratiosChart("a", "Commits", [
      { label: "Go", colour: "go", ratio: ratioOf(2, 8) },
    ]);
    expect(chart?.description).toBe("Commits: Go 4.0x (2.0 to 8.0).");
    for (const svg of [chart?.svg, chart?.narrowSvg]) expect(svg).toMatch(/← slower.*faster →/);
    expect(ratiosChart("a", "Commits", [])).toBeUndefined();
  });

  it.each([
    [0.98, 1.03],
    [4, 9],
    [0.02, 0.05],
    [1e-9, 1e9],
  ])("has a tick at 1, and room for %d to %d", (low, high) => {
    const { ticks, domain } = ratioScale([ratioOf(low, high)]) as {
      ticks: number[];
      domain: [number, number];
    };
    expect(ticks).toContain(1);
    expect(ticks.map((tick) => Number(tick.toPrecision(2)))).toEqual(
      ticks.map((tick) => expect.closeTo(tick, 12)),
    );
    expect([domain[0] <= low, domain[1] >= high, ticks.length <= 6]).toEqual([true, true, true]);
  });

  it("is a curve if there are two points", () => {
    const points = [3, 7].map((at) => ({ at, ratio: ratioOf(at, at) }));
    expect(curveChart("a", "Commits", "nodes", points)?.description).toBe(
      "Commits: 3.0x (3.0 to 3.0) at 3, 7.0x (7.0 to 7.0) at 7.",
    );
    expect(curveChart("a", "Commits", "nodes", points.slice(1))).toBeUndefined();
  });
});

describe("distributionsChart", () => {
  it("describes each program by its median and 99th percentile", async () => {
    const distribution = quantiles.map((share, i) => ({ share, value: i + 1 }));
    const row = await rowOf(
      { ours: [6, 6, 6], "go-1": [6, 6, 6] },
      { unit: "ms", measured: { distribution } },
    );
    expect(distributionsChart("a", row)?.description).toContain("ours 3 ms and 6 ms");
  });

  it("draws nothing without distributions", async () => {
    expect(distributionsChart("a", await rowOf({ ours: [1], "go-1": [1] }))).toBeUndefined();
  });
});

describe("complexityChart", () => {
  it("draws nothing without comparisons", () => {
    expect(complexityChart("a", "Tokens", [], ({ tokens }) => tokens)).toBeUndefined();
  });
});

describe("the paper's charts", async () => {
  const distribution = quantiles.map((share, i) => ({ share, value: i + 1 }));
  const pageData = await materialOf(
    {
      "channels/ping-pong": { "ours-generator": [1, 2, 3], "go-1": [100, 200, 300] },
      "channels/timer-latency": { "ours-generator": [1, 2, 3], "go-1": [1, 2, 3] },
      "raft/commit-throughput-few": { "csp-event-loop": [1, 2, 3], "threads-event-loop": [2] },
      "raft/commit-throughput": { "csp-event-loop": [1, 2, 3], "threads-event-loop": [2] },
      "cores/computation": { go: [2], "go-2": [1] },
    },
    { measured: { distribution } },
  );
  const charts: readonly (readonly [string, Chart])[] = chartsOf(paperWithOwnRun(pageData)).map(
    (chart) => [chart.name, chart] as const,
  );

  it("include timelines, results, scaling and complexity", () => {
    const names = charts.map(([name]) => name);
    expect(names).toContain("timeline-election");
    expect(names).toContain("timeline-failover");
    expect(names).toContain("channels-ping-pong");
    expect(names).toContain("channels-timer-latency");
    expect(names).toContain("raft-clients");
    expect(names).toContain("cores-computation");
    expect(names).toContain("complexity-cognitive");
  });

  it.each(charts)("%s uses only colours of the palette", (_, { svg }) => {
    const named = [...svg.matchAll(/(?:fill|stroke)="([^"]+)"/g)].map(([, colour]) => colour ?? "");
    const others = named.filter((colour) => !/^(none|currentColor)$/.test(colour));
    expect(others.length).toBeGreaterThan(0);
    for (const colour of others) {
      expect(Object.keys(PALETTE).map((name) => `var(--${name})`)).toContain(colour);
    }
  });

  it.each(charts)("%s has a description, and a standalone version with a dark mode", (_, chart) => {
    expect(chart.description.length).toBeGreaterThan(20);
    expect(chart.svg).toContain('role="img"');
    expect(chart.svg).not.toMatch(/NaN|undefined/);
    expect(standalone(chart)).toContain("prefers-color-scheme:dark");
  });
});
