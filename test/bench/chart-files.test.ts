// Each saved chart can be read without its page, and a sweep of functions without its charts.

import { parseHTML } from "linkedom";
import { describe, expect, it } from "vitest";
import { interleaved } from "../../bench/cli/baseline.ts";
import { sessionOf } from "../../bench/cli/options.ts";
import { besidePublished } from "../../bench/report/beside-published.ts";
import { standalone } from "../../bench/report/charts/draw.ts";
import { sweepChart } from "../../bench/report/charts/sweep.ts";
import { chartsOf } from "../../bench/report/document/document.ts";
import { toHtml } from "../../bench/report/document/html.ts";
import { runDocument } from "../../bench/report/run-page.ts";
import { STALLS } from "../../src/tools/benchmark/raft/outcomes.ts";
import { Findings } from "../../src/tools/benchmark/report/findings.ts";
import { workOf } from "../../src/tools/benchmark/work.ts";
import type { Session } from "../../src/tools/cli/compare/session.ts";
import {
  costing,
  GOROUTINES,
  type Invent,
  ownFunctions,
  raft,
  syntheticRun,
} from "./synthetic-run.ts";

const LOSSY = { nodes: "5", delay: "1ms", loss: "1%", rounds: "4" };
const NOTICES = ["The machine was busy.", "A program printed output."];

const textOf = (svg: string): string => svg.replace(/(<[^>]*>)+/g, " ");

/** Returns the text that each chart's file shows, by its name. */
async function filesOf(session: Session, invent?: Invent): Promise<Record<string, string>> {
  const { results, suite, presentation } = (await syntheticRun(session, invent)).findings;
  const page = runDocument([
    new Findings(
      { ...results, notices: [...NOTICES, "Warning: runs drift."] },
      suite,
      presentation,
    ),
  ]);
  return Object.fromEntries(
    chartsOf(page).map((chart) => [
      chart.name,
      textOf(standalone({ ...chart, narrowSvg: chart.svg })),
    ]),
  );
}

describe("a chart's file", () => {
  it.each([
    [
      "ratios",
      () => sessionOf(undefined, {}),
      /^ Speed of goroutines .* 3 nodes on one event loop, on worker/,
    ],
    [
      "throughput",
      () => raft(LOSSY),
      /^ Throughput \(wall time\) .* 5 nodes .* 256 clients, .* 1 ms delay, 1% loss/,
    ],
    [
      "latency-by-nodes",
      () => raft({ nodes: "3,5", clients: "7" }),
      /^ Median latency \(wall time\), by nodes .* 7 clients/,
    ],
    [
      "time-ratios",
      () => ownFunctions(["a", "b"], { work: [0, 9], kind: ["x"] }),
      /^ CPU time per operation: speed of a relative to b .* Kind x\./,
    ],
  ])(
    "%s opens with its metric and setting, and has intervals and every warning",
    async (name, session, opening) => {
      const files = await filesOf(await session());
      expect(files[name]).toMatch(opening);
      for (const text of Object.values(files)) {
        expect(text).toContain("95% confidence interval");
        expect(text).toContain(". Warning: runs drift.");
        for (const notice of NOTICES) expect(text).toContain(`Warning: ${notice}`);
      }
    },
  );

  it("names no parameter that its metric ignores", async () => {
    const files = await filesOf(await raft(LOSSY));
    expect(files["latency-one-client"]).toContain("16 B commands, 1 ms delay");
    expect(files["latency-one-client"]).not.toContain("256 clients");
    expect(files["failover"]).toContain("5 nodes run in one process: 1 ms delay, 1% loss");
    expect(files["failover"]).not.toMatch(/256 clients|16 B/);
  });

  it("gives each interval in the unit of its figure, and the ratio behind the verdict", async () => {
    const costs = costing({ [GOROUTINES]: [0.19, 0.21] });
    const files = await filesOf(await raft({ nodes: "5" }), costs);
    expect(files["throughput"]).toMatch(
      /1\.5 M\/s \(1\.37 to 1\.65\) 300,000\/s \(300,000 to 300,000\)/,
    );
    expect(files["throughput"]).toMatch(/against threads: faster, 5\.0x \(4\.\d to 5\.\d\)/);
    expect(files["latency-one-client"]).toMatch(/9\.99 µs \(9\.\d+ to 10\.\d\)/);
    expect(files["failover"]).toContain("Pale bars: no verdict");
  });

  it("has each line of the libraries below the heading of its rival", async () => {
    const { findings } = await syntheticRun(await sessionOf("libraries", {}));
    const dots = besidePublished(findings)?.dots ?? [];
    const headings = dots.filter(({ heading }, i) => heading !== dots[i - 1]?.heading);
    const { document } = parseHTML(chartsOf(runDocument([findings]))[0]?.svg ?? "");
    const places = [...document.querySelectorAll('[font-weight="600"] text')].map((text) =>
      text.getAttribute("transform"),
    );
    expect(new Set(places).size).toBe(headings.length);
  });

  it("states the stricter interval of a baseline", async () => {
    const { ratios } = await filesOf(interleaved(await raft(), "abc", "HEAD"));
    expect(ratios).toContain("99% confidence interval");
  });

  it("warns of a failure, and of a caveat on its own figures", async () => {
    const invent: Invent = (row, program, round) => {
      if (row.metric === "failover") throw new Error("no leader");
      const isStalled = row.metric === "throughput" && program.name === GOROUTINES;
      return { ...costing()(row, program, round), beside: [workOf(STALLS, Number(isStalled))] };
    };
    const files = await filesOf(await raft(LOSSY), invent);
    expect(files["throughput"]).toContain("Warning: Stalled (goroutines): a cluster stalled");
    expect(files["latency-one-client"]).not.toContain("Stalled");
    expect(files["ratios"]).toMatch(/Warning: 2 measurements of .* failed\./);
  });
});

it.each([
  [LOSSY, /5 nodes .* 1 ms delay, 1% loss/],
  [{ only: "commit-throughput-disk" }, /3 nodes run on one event loop/],
  [{ nodes: "9,3", clients: "7" }, /7 clients, .* Varied: nodes \(3, 9\)\.$/],
  [{ nodes: "1,2,3,4,5,6,7", only: "latency" }, /Varied: nodes \(7 values from 1 to 7\)\.$/],
])("the heading of the page names the setting %j", async (options, setting) => {
  const page = toHtml(runDocument([(await syntheticRun(await raft(options))).findings]));
  expect(parseHTML(page).document.querySelector("h1")?.textContent).toMatch(setting);
});

it.each([
  [[0, 1_000, 20_000], "work, not to scale"],
  [[-5_000, 0, 1, 10], "work, not to scale"],
  [[1_000, 1_001, 9_000], "work, not to scale"],
  [[1, 2, 1e9], "work, not to scale"],
  [[1, 2, 4, 8, 16], "work, log scale"],
  [[10, 100, 1_000], "work, log scale"],
  [[0, 1, 2, 5], "work"],
  [[1, 50, 100], "work, log scale"],
  [[1, 90, 100, 110, 200], "work, not to scale"],
])("the values %j stand apart and labelled on the axis “%s”", (values, label) => {
  const points = values.map((x) => ({ x, y: 1 }));
  const { svg = "", narrowSvg = "" } =
    sweepChart({
      name: "time",
      title: "Time",
      caption: "",
      x: { label: "work", text: String },
      y: { label: "lower is better", unit: "ns" },
      series: [{ label: "a", colour: "go", points }],
    }) ?? {};
  expect(svg).toContain(`>${label}<`);
  expect(textOf(svg)).toContain(` ${values.join(" ")} `);
  const line = parseHTML(narrowSvg).document.querySelector("g[stroke-linejoin][fill=none] path");
  const xs = [...(line?.getAttribute("d") ?? "").matchAll(/[ML]([\d.]+)/g)].map(([, x]) =>
    Number(x),
  );
  expect(xs).toHaveLength(values.length);
  for (const [i, x] of xs.slice(1).entries()) expect(x - Number(xs[i])).toBeGreaterThan(15);
});

describe("in the terminal, a sweep of functions", () => {
  const screenOf = async (names: readonly string[], work = [0, 1_000, 20_000]) =>
    (await syntheticRun(ownFunctions(names, { work }), costing({ quick: [0.5] }))).screen;

  it.each([
    [["quick", "slow"], 6, "By CPU time, quick ran faster than slow in all 3 settings."],
    [
      ["quick", "slow", "third"],
      12,
      "quick ran faster than third in all 3 settings; there is no winner between slow and third in any of the 3 settings.",
    ],
    [["quick", "aFunctionWithAVeryLongName".repeat(2)], 6, "in all 3 settings."],
  ])("%j ends with one table and an answer", async (names, wins, answer) => {
    const screen = await screenOf(names);
    expect(screen.match(/speed ratio +verdict$/gm)).toHaveLength(1);
    expect(screen.match(/2\.0x .* faster$/gm)).toHaveLength(wins);
    expect(screen).not.toMatch(/lower is better|.{81}/);
    expect(screen.replace(/\s+/g, " ").trimEnd().slice(-answer.length)).toBe(answer);
  });

  it("has them for a single function too", async () => {
    expect(await screenOf(["quick"])).toMatch(
      /program +result\n.* 20000 +quick +0\.5 ns.*was 0\.5 ns throughout\.\s*$/s,
    );
  });

  it("keeps its blocks if it has one setting", async () => {
    expect((await screenOf(["quick", "slow"], [0])).match(/lower is better/g)).toHaveLength(2);
  });
});
