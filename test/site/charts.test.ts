// The content, descriptions and colours of the charts.

import { describe, expect, it } from "vitest";
import { complexityChart } from "../../site/charts/complexity.ts";
import { distributionsChart } from "../../site/charts/distributions.ts";
import type { Chart } from "../../site/charts/draw.ts";
import { standalone } from "../../site/charts/draw.ts";
import { PALETTE } from "../../site/charts/palette.ts";
import { rangesChart } from "../../site/charts/ranges.ts";
import { scalingChart } from "../../site/charts/scaling.ts";
import { chartsOf } from "../../site/document/document.ts";
import { paperOf } from "../../site/paper/paper.ts";
import { materialOf, type Outcomes, type RunOptions, resultsOf } from "../measure/results.ts";

async function rowsOf(found: Outcomes, options: RunOptions = {}) {
  const { suites } = await resultsOf(found, options);
  return suites.flatMap(({ rows }) => rows);
}

async function rowOf(subjects: Outcomes[string], options: RunOptions = {}) {
  const [row] = await rowsOf({ "channels/ping-pong": subjects }, options);
  if (row === undefined) throw new Error("no row");
  return row;
}

const quantiles = [0.05, 0.25, 0.5, 0.75, 0.95, 0.99, 1];

describe("rangesChart", () => {
  it("lists the fastest subject first, with medians", async () => {
    const row = await rowOf({ ours: [200, 210, 220], "go-1": [100, 101, 102] });
    const chart = rangesChart("a", row);
    expect(chart?.description).toBe("ping-pong: go-1 101 ns, ours 210 ns.");
    expect(chart?.svg.indexOf(">go-1<")).toBeLessThan(chart?.svg.indexOf(">ours<") ?? 0);
  });

  it("lists the highest value first if higher is better", async () => {
    const row = await rowOf({ ours: [2, 2, 2], "go-1": [1, 1, 1] }, { better: "higher" });
    expect(rangesChart("a", row)?.description).toMatch(/^ping-pong: ours/);
  });

  it("draws nothing if only one subject has a result", async () => {
    const row = await rowOf({
      ours: [1],
      "go-1": { kind: "not installed", what: "Go", debian: "golang" },
    });
    expect(rangesChart("a", row)).toBeUndefined();
  });
});

describe("distributionsChart", () => {
  it("describes each subject by its median and 99th percentile", async () => {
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

describe("scalingChart", () => {
  it("connects the results of a subject for all cluster sizes", async () => {
    const rows = await rowsOf({
      "raft/commits-7-nodes": { ours: [30, 30, 30] },
      "raft/commits-3-nodes": { ours: [10, 10, 10] },
    });
    expect(scalingChart("a", rows)?.description).toBe("commits: ours 10 ns at 3, 30 ns at 7.");
  });

  it("gives lines of the same colour different dashes", async () => {
    const rows = await rowsOf({
      "raft/commits-7-nodes": { ours: [30, 30, 30], "ours-generator": [40, 40, 40] },
      "raft/commits-3-nodes": { ours: [10, 10, 10], "ours-generator": [20, 20, 20] },
    });
    const svg = scalingChart("a", rows)?.svg ?? "";
    expect(svg.match(/stroke-dasharray/g)).toHaveLength(1);
    expect(svg.match(/━━|╍╍/g)).toEqual(["━━", "╍╍"]);
  });

  it("draws nothing for a single cluster size", async () => {
    const rows = await rowsOf({ "raft/commits-3-nodes": { ours: [10, 10, 10] } });
    expect(scalingChart("a", rows)).toBeUndefined();
  });
});

describe("complexityChart", () => {
  it("draws nothing without comparisons", () => {
    expect(complexityChart("a", "Tokens", [], ({ tokens }) => tokens)).toBeUndefined();
  });
});

describe("the paper's charts", async () => {
  const distribution = quantiles.map((share, i) => ({ share, value: i + 1 }));
  const material = await materialOf(
    {
      "channels/ping-pong": { "ours-generator": [1, 2, 3], "go-1": [100, 200, 300] },
      "channels/timer-latency": { "ours-generator": [1, 2, 3], "go-1": [1, 2, 3] },
      "raft/commits-3-nodes": { "csp-event-loop": [1, 2, 3] },
      "raft/commits-5-nodes": { "csp-event-loop": [1, 2, 3] },
    },
    { measured: { distribution } },
  );
  const charts: readonly (readonly [string, Chart])[] = chartsOf(paperOf(material)).map(
    (chart) => [chart.name, chart] as const,
  );

  it("include timelines, results, scaling and complexity", () => {
    const names = charts.map(([name]) => name);
    expect(names).toContain("timeline-election");
    expect(names).toContain("timeline-failover");
    expect(names).toContain("channels-ping-pong");
    expect(names).toContain("channels-timer-latency");
    expect(names).toContain("scale-commits-3-nodes");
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
