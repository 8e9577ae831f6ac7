// The tables, exports, charts and baselines of `npm run bench`, from synthetic measurements.

import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { interleaved } from "../../bench/cli/baseline.ts";
import { sessionOf } from "../../bench/cli/options.ts";
import { chartsOf } from "../../bench/report/document/document.ts";
import { runDocument } from "../../bench/report/run-page.ts";
import { smallRaftSuite } from "../../bench/suites/small-raft/suite.ts";
import { SUITES } from "../../bench/suites.ts";
import { drawOf } from "../../src/tools/benchmark/raft/faulty.ts";
import { toCsv } from "../../src/tools/benchmark/report/csv.ts";
import { toLatex, toMarkdown } from "../../src/tools/benchmark/report/exports.ts";
import type { Findings } from "../../src/tools/benchmark/report/findings.ts";
import { estimateText, ProgressBar } from "../../src/tools/benchmark/report/progress.ts";
import { tablesOf } from "../../src/tools/benchmark/report/tables.ts";
import { toJson, withSavedNames } from "../../src/tools/benchmark/saved-names.ts";
import { type Ratio, ratioOf, unpairedRatioOf } from "../../src/tools/benchmark/statistics.ts";
import type { Suite } from "../../src/tools/benchmark/suite.ts";
import { verdictOf } from "../../src/tools/benchmark/verdicts.ts";
import { selectRows } from "../../src/tools/cli/compare/selection.ts";
import type { Session } from "../../src/tools/cli/compare/session.ts";
import { readSettings } from "../../src/tools/cli/compare/settings.ts";
import { folderWith } from "../temporary-folder.ts";
import { costing, GOROUTINES, parseCsv, raft, syntheticRun } from "./synthetic-run.ts";

/** A session that does not depend on what is installed. */
function planned(suite: Suite, lists: Record<string, string> = {}): Session {
  const settings = readSettings(suite.parameters ?? [], lists);
  return {
    suite,
    rows: selectRows({ ...suite, refuse: () => undefined }, { settings, runLength: "brief" }),
  };
}

const raftSuite = SUITES[0] as Suite;
const verdictsOf = (findings: Findings) => tablesOf(findings)[0]?.rows.map((cells) => cells.at(-1));

describe("the table", () => {
  it("has both Rafts side by side, with a verdict for each metric but failover", async () => {
    const { screen } = await syntheticRun(await raft(), costing({ [GOROUTINES]: [1.25] }));
    expect(screen.split("\n\n")[1]?.split("\n")).toEqual([
      "                   goroutines    threads           speed ratio  verdict",
      "Throughput (CPU)    400,000/s  500,000/s  0.80x (0.80 to 0.80)  threads win",
      "Latency, 1 client     37.5 µs      30 µs  0.80x (0.80 to 0.80)  threads win",
      "Failover               300 ms     240 ms",
    ]);
  });

  it("shows an undecided ratio with its interval", async () => {
    const { screen } = await syntheticRun(await raft(), costing({ [GOROUTINES]: [0.75, 1.1] }));
    expect(screen).toContain("1.10x (0.77 to 1.57)  undecided");
  });

  it.each([
    planned(raftSuite, {
      nodes: "3,101",
      clients: "1,10000",
      bytes: "16,1234",
      delay: "0,100ms",
      loss: "0,12.5%",
    }),
    interleaved(planned(raftSuite, { nodes: "3,5" }), "abc", "origin/main1"),
    interleaved(planned(smallRaftSuite), "abc", "origin/main1"),
    planned(smallRaftSuite, { nodes: "3,5", clients: "1,16" }),
  ])("fits 80 columns, case %#", async (session) => {
    const { screen } = await syntheticRun(session, costing({ [GOROUTINES]: [0.7] }));
    expect(screen).toContain("500,000/s");
    expect(screen).not.toMatch(/.{81}/);
  });
});

it.each(
  SUITES.flatMap((suite) => [suite, suite.named ?? []].flat()).filter(
    ({ hasOwnReport }) => !hasOwnReport,
  ),
)("$name exports a figure for each row and program", async (suite) => {
  const session = planned(suite);
  const { findings } = await syntheticRun(session);
  const figures = parseCsv(toCsv([findings])).filter(({ metric }) => !metric?.endsWith("-ratio"));
  expect(figures).toHaveLength(session.rows.flatMap(({ programs }) => programs).length);
  const drawn = chartsOf(runDocument([findings]));
  expect(new Set(drawn.map(({ name }) => name)).size).toBe(drawn.length);
  expect(
    [toMarkdown([findings]), toLatex([findings]), ...drawn.map(({ svg }) => svg)].join(),
  ).not.toMatch(/NaN|undefined/);
});

describe("a sweep", () => {
  it("uses one clock for all its throughputs, and shows one failover for all loads", async () => {
    const { findings } = await syntheticRun(await raft({ clients: "1,16", loss: "0,5%" }));
    const [throughput, , failover] = findings.metrics;
    expect(throughput?.rows.map(({ clock }) => clock)).toEqual(new Array(4).fill("wall"));
    expect(failover?.rows.map(({ parameters }) => parameters?.["loss"])).toEqual([0, 0.05]);
  });

  it("is charted over its longest list, in ascending order", async () => {
    const { findings } = await syntheticRun(
      await raft({ clients: "1,16", nodes: "100,3,5" }),
      costing({ [GOROUTINES]: [0.8, 1.25] }),
    );
    const drawn = chartsOf(runDocument([findings]));
    expect(drawn.map(({ name }) => name)).toEqual([
      "throughput-by-nodes",
      "throughput-ratios",
      "latency-by-nodes",
      "latency-ratios",
      "failover-by-nodes",
    ]);
    expect(drawn[0]?.description).toContain(
      "threads, 16 clients 500,000/s at 3, 300,000/s at 5, 15,000/s at 100",
    );
    expect(drawn[0]?.svg).toContain("log scale");
    for (const { svg, narrowSvg } of drawn) expect(svg + narrowSvg).not.toMatch(/NaN|undefined/);
  });

  it("has a CSV row for each setting, metric and program", async () => {
    const { findings } = await syntheticRun(
      await raft({ nodes: "3,5", loss: "0,5%" }),
      costing({ [GOROUTINES]: [0.8, 1.25] }),
    );
    const records = parseCsv(toCsv([findings]));
    expect(records).toHaveLength(4 * 3 * 2);
    expect(records[6]).toMatchObject({
      nodes: "3",
      loss: "0.05",
      metric: "throughput",
      program: "goroutines",
      unit: "commits/s",
      baseline: "threads",
      verdict: "undecided",
    });
    expect(Number(records[6]?.["value"])).toBeCloseTo(500_000, 6);
    // Student's t is 3.182 for four rounds.
    expect(Number(records[6]?.["ci_high"])).toBeCloseTo(
      500_000 * 1.25 ** (3.182 / Math.sqrt(3)),
      3,
    );
  });
});

it("escapes labels for each export format", async () => {
  const report = [
    (await syntheticRun(interleaved(await raft({ loss: "0,5%" }), "abc", 'a_b|"&~1^'))).findings,
  ];
  expect(toCsv(report)).toContain(',"threads (a_b|""&~1^)",');
  expect(toMarkdown(report)).toContain('| a\\_b\\|"\\&\\~1^ |');
  expect(toLatex(report)).toContain(
    '& a\\_b\\textbar{}"\\&\\textasciitilde{}1\\textasciicircum{} &',
  );
  expect(toLatex(report)).toContain("5\\% & 30 $\\mu$s & 30 $\\mu$s & 1.00$\\times$ (");
});

describe("a comparison with a baseline", () => {
  const onlyGoroutines = new Array(3).fill(["slower", "no difference"]).flat();

  it("builds each version, and starts each program from its own", async () => {
    const built: unknown[] = [];
    const spy: Suite = {
      ...raftSuite,
      prepare: async (_rows, _signal, tree) => void built.push(tree?.commit),
      measure: () => async (_row, programs) =>
        programs.map(({ name, tree }) => ({ kind: "cannot", reason: `${name} ${tree?.commit}` })),
    };
    const { suite, rows } = interleaved(planned(spy), "abc", "HEAD");
    const [row, { signal }] = [rows[0] as (typeof rows)[number], new AbortController()];
    await suite.prepare(rows, signal);
    const outcomes = await suite.measure("brief", rows)(row, row.programs, signal, 0);
    await suite.close?.();
    expect(built).toEqual([null, "abc"]);
    expect(row.programs.map(({ title }, i) => [title, outcomes[i]])).toMatchObject([
      ["goroutines, event loop", { reason: "csp-event-loop null" }],
      ["goroutines (HEAD)", { reason: "csp-event-loop abc" }],
      ["threads, event loop", { reason: "threads-event-loop null" }],
      ["threads (HEAD)", { reason: "threads-event-loop abc" }],
    ]);
  });

  it("names the program that became slower, and ignores a change of 1%", async () => {
    const costs = costing({ [GOROUTINES]: [1.2], "threads-event-loop": [1.01] });
    expect(
      verdictsOf((await syntheticRun(interleaved(await raft(), "abc", "HEAD"), costs)).findings),
    ).toEqual(onlyGoroutines);
  });

  it.each([
    [1.01, "same"],
    [1.2, "worse"],
  ])(
    "uses the same rule for the library's operations: a factor of %d is %s",
    async (cost, verdict) => {
      const session = interleaved(
        await sessionOf("operations", { only: "await/ping-pong" }),
        "abc",
        "HEAD",
      );
      const { findings } = await syntheticRun(session, costing({ ours: [cost] }));
      expect(findings.rows[0]?.comparisons).toMatchObject([{ verdict }]);
    },
  );

  it.each([
    [1, 0, 5],
    [1.2, 995, 1_000],
  ])(
    "with 4 percent noise, reports a factor of %d in %d to %d of 1,000 runs",
    (factor, least, most) => {
      const noise = (seed: number, side: number) =>
        Array.from({ length: 10 }, (_, round) => 0.93 + 0.14 * drawOf(seed, side, round));
      const changes = Array.from({ length: 1_000 }, (_, seed) =>
        verdictOf(
          ratioOf(
            noise(seed, 0).map((time) => time * factor),
            noise(seed, 1),
            "lower",
            99,
          ) as Ratio,
          "baseline",
        ),
      ).filter((verdict) => verdict === "better" || verdict === "worse");
      expect(changes.length).toBeGreaterThanOrEqual(least);
      expect(changes.length).toBeLessThanOrEqual(most);
    },
  );

  it("does not pair the rounds of separate runs", () => {
    const ratio = unpairedRatioOf(
      [1, 2, 3].map(Math.exp),
      [0, 1, 2, 3, 4].map(Math.exp),
      "higher",
      99,
    );
    // The squared errors are 1/3 and 1/2, which gives 5.9 degrees of freedom.
    expect(Math.log(ratio?.high ?? 0)).toBeCloseTo(4.032 * Math.sqrt(5 / 6));
  });

  it("measures a row that the saved run lacks, and says that it has no baseline", async () => {
    const { results } = (await syntheticRun(await raft({ only: "raft/commit-throughput" })))
      .findings;
    const against = join(folderWith({ "run.json": toJson(results) }), "run.json");
    const { screen } = await syntheticRun(await raft({ against, only: "raft/failover" }));
    expect(screen).toMatch(/240 ms +n\/a/);
    expect(screen).toContain("Failover: the saved run has no matching measurement.");
  });

  it.each([[[]], [["pairs"]], [["pairs", "metric", "parameters"]]])(
    "reads a saved run without the fields %j, and warns of drift",
    async (missing: string[]) => {
      const { results } = (await syntheticRun(await raft({ nodes: "5", clients: "16" }))).findings;
      const text = JSON.stringify(withSavedNames(results), (key, value) =>
        missing.includes(key) ? undefined : value,
      );
      const against = join(folderWith({ "run.json": text }), "run.json");
      const compared = async (lists: Record<string, string>) =>
        (await syntheticRun(await raft({ ...lists, against }), costing({ [GOROUTINES]: [1.2] })))
          .findings;
      const same = await compared({});
      expect(verdictsOf(same)).toEqual(onlyGoroutines);
      expect(same.results.notices[0]).toContain("separate runs drift");
      expect(verdictsOf(await compared({ nodes: "3,5", only: "throughput" }))).toEqual([
        "",
        "slower",
        "",
        "no difference",
      ]);
    },
  );
});

it("the progress bar corrects its estimate on a slow machine", () => {
  const bar = new ProgressBar([10_000, 30_000], 0);
  expect(bar.render(5_000)).toBe("[###---------------------]  12%  35 s left");
  expect(bar.render(19_000)).toContain("23%");
  bar.enter(1, 20_000);
  expect(bar.render(20_000)).toContain("25%  60 s left");
});

it.each([
  [54_000, undefined, "54 s to 2 min"],
  [30_000, 40_000, "30 s to 40 s"],
  [40_000, 40_000, "40 s"],
  [50_000, 40_000, "50 s"],
])("an estimate of %d ms with a budget of %s is printed as %s", (estimateMs, budgetMs, text) => {
  expect(estimateText(estimateMs, budgetMs)).toBe(text);
});
