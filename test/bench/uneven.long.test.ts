// A median latency gets no verdict if Little's law shows that it misleads.

import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { savedReport } from "../../bench/cli/options.ts";
import { chartsOf } from "../../bench/report/document/document.ts";
import { toHtml } from "../../bench/report/document/html.ts";
import { runDocument } from "../../bench/report/run-page.ts";
import { ofCommits, ofOpenLoop } from "../../src/tools/benchmark/raft/outcomes.ts";
import { configIn } from "../../src/tools/benchmark/raft/rows.ts";
import { toCsv } from "../../src/tools/benchmark/report/csv.ts";
import { toLatex, toMarkdown } from "../../src/tools/benchmark/report/exports.ts";
import { Findings } from "../../src/tools/benchmark/report/findings.ts";
import { layoutOf, type Table } from "../../src/tools/benchmark/report/table.ts";
import { tablesOf } from "../../src/tools/benchmark/report/tables.ts";
import type { ResultSet } from "../../src/tools/benchmark/results.ts";
import { toJson } from "../../src/tools/benchmark/saved-names.ts";
import { folderWith } from "../temporary-folder.ts";
import {
  GOROUTINES,
  type Invent,
  ownFiles,
  parseCsv,
  raft,
  syntheticRun,
} from "./synthetic-run.ts";

type Latency = readonly [medianUs: number, meanUs: number];

const EVEN: Latency = [100, 145];
const STARVING: Latency = [3.6, 145];

/** The first program has this latency, and the other an even one. */
function serving(own: Latency): Invent {
  return (row, { name }) => {
    const [medianUs, meanUs] = name === "yours" || name === GOROUTINES ? own : EVEN;
    const { clients, rate } = configIn(row);
    const commits = (1e6 * clients) / meanUs;
    const line = {
      ...{ clients, commits, commitsASecond: commits, processorMs: 1_000, messages: 4 * commits },
      latencyUs: new Array<number>(10).fill(medianUs),
    };
    return rate ? ofOpenLoop(line, { rate }) : ofCommits(line, row.unit, row.clock ?? "wall");
  };
}

const SWEEP = { only: "latency", nodes: "3,5" };
const files = (options: Record<string, string> = SWEEP) => ownFiles(["a.ts", "b.ts"], options);

function verdictsOf(findings: Findings): string {
  const verdicts = layoutOf(tablesOf(findings)[0] as Table).rows.map((cells) => cells.at(-1));
  return [...new Set(verdicts)].filter(Boolean).join();
}

function saved(results: ResultSet): string {
  return join(folderWith({ "run.json": toJson(results) }), "run.json");
}

it.each<[Latency, string, string]>([
  [STARVING, "uneven", "one client is served while the others wait"],
  [[5, 30], "uneven", "the mean is six times the median, although it wins too"],
  [[50, 145], "uneven", "only the median wins"],
  [[100, 300], "uneven", "the medians are equal, but the mean loses"],
  [[20, 60], "faster", "the mean wins too"],
  [[90, 145], "faster", "the median is lower, and about as far from the mean"],
  [[200, 290], "slower", "both lose"],
])("a median and mean of %j are %s: %s", async (latency, verdict) => {
  expect(verdictsOf((await syntheticRun(await files(), serving(latency))).findings)).toBe(verdict);
});

describe("an uneven median", () => {
  it("has no verdict in any output, and each shows the mean", async () => {
    const { findings, screen } = await syntheticRun(await files(), serving(STARVING));
    const page = runDocument([findings]);
    for (const text of [screen, toMarkdown([findings]), toLatex([findings]), toHtml(page)]) {
      expect(text.replace(/\s+/g, " ")).toContain(
        "a.ts served commands unevenly, with a median of 3.6 µs but a mean of 145 µs",
      );
      expect(text).toContain("Mean latency (wall time)");
      expect(text).not.toMatch(/faster|\dx/);
    }
    expect(findings.results.suites[0]?.rows[0]).toMatchObject({
      comparisons: [],
      programs: [{ isUneven: true }, { name: "yours2" }],
    });
    const records = parseCsv(toCsv([findings]));
    expect(records.filter(({ verdict, ratio }) => verdict || ratio)).toEqual([]);
    const mean = records.find(({ metric }) => metric === "latency-mean");
    expect([mean?.["status"], Number(mean?.["value"])]).toEqual([
      "measured",
      expect.closeTo(0.145),
    ]);
    const marked = records.filter(({ status }) => status === "uneven");
    expect(new Set(marked.map(({ metric, program }) => `${program} ${metric}`))).toEqual(
      new Set(["a.ts latency"]),
    );
    const [medians, means] = chartsOf(page);
    expect(medians?.svg).toContain("uneven");
    expect(means?.description).toContain("a.ts 145 µs at 3");
  });

  it("keeps the status of a quick run", async () => {
    const { findings } = await syntheticRun(await files(), serving(STARVING));
    const quick = new Findings(
      { ...findings.results, runLength: "quick" },
      findings.suite,
      findings.presentation,
    );
    expect(new Set(parseCsv(toCsv([quick])).map(({ status }) => status))).toEqual(
      new Set(["quick"]),
    );
  });

  it("leaves the throughput its verdict", async () => {
    const { findings } = await syntheticRun(await files({ nodes: "3,5" }), serving([3.6, 290]));
    expect(verdictsOf(findings)).toBe("slower,uneven");
  });

  it("is found with one client, and in a published row", async () => {
    const { findings } = await syntheticRun(await files({ only: "latency" }), serving(STARVING));
    expect(tablesOf(findings)[0]?.rows[1]?.[0]).toMatchObject({
      text: "Mean latency, 1 client (wall time)",
    });
    const named = await raft({ only: "commit-throughput-few,commit-latency" });
    const { screen, findings: published } = await syntheticRun(named, serving(STARVING));
    expect(parseCsv(toCsv([published]))).toContainEqual(
      expect.objectContaining({ metric: "commit-throughput-few-median-latency", status: "uneven" }),
    );
    expect(screen.match(/mean 145 µs.*\n +uneven/g)).toHaveLength(2);
    expect(screen.split("Commits, 16 clients")[0]).not.toContain("the speed of threads");
  });

  it("is found in a run of 0.8.0, which has a verdict and no mean", async () => {
    const { results } = (await syntheticRun(await files(), serving([90, 145]))).findings;
    // With a tenth of the throughput, the same median is a sixteenth of the mean.
    const old = JSON.parse(JSON.stringify(results), (key, value) => {
      if (key === "beside") return [];
      if (key === "pairs") return undefined;
      return value?.what === "clients in flight" && value.samples[0] < 10
        ? { ...value, samples: value.samples.map((each: number) => each / 10) }
        : value;
    }) as ResultSet;
    expect(old.suites[0]?.rows[0]?.comparisons).toMatchObject([{ verdict: "better" }]);
    const [findings] = savedReport(saved(old), {}) as [Findings];
    expect(verdictsOf(findings)).toBe("uneven");
    expect(findings.notes[0]).toContain("a median of 90 µs but a mean of 1.45 ms");
  });

  it("stays uneven in a run of 0.18.0, which has dropped the comparison that showed it", async () => {
    const { results } = (await syntheticRun(await files(), serving([50, 145]))).findings;
    const old = JSON.parse(
      JSON.stringify(results, (key, value) => (key === "pairs" ? undefined : value)),
    );
    expect(verdictsOf(savedReport(saved(old), {})[0] as Findings)).toBe("uneven");
  });

  it.each([
    [STARVING, EVEN, "goroutines served"],
    [EVEN, STARVING, "goroutines (saved run) served"],
  ])("of %j is not compared with a saved one of %j", async (now, before, note) => {
    const against = saved(
      (await syntheticRun(await raft(SWEEP), serving(before))).findings.results,
    );
    const { findings } = await syntheticRun(await raft({ ...SWEEP, against }), serving(now));
    expect(verdictsOf(findings)).toBe("uneven,no difference");
    expect(findings.notes.filter((each) => each.includes("unevenly"))).toEqual([
      expect.stringContaining(note),
      expect.stringContaining(note),
    ]);
  });
});

it("an open loop is not held against Little's law, since its clients are mostly idle", async () => {
  const { findings } = await syntheticRun(await raft({ rate: "1000" }), serving([50, 14_500]));
  expect(toCsv([findings])).not.toMatch(/uneven|latency-mean/);
  expect(verdictsOf(findings)).toBe("goroutines win");
});
