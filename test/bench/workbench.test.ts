// The tables, exports, charts and baselines of `npm run bench`, from made-up measurements.

import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { interleaved } from "../../bench/workbench/baseline.ts";
import { smallLineup } from "../../bench/workbench/lineups.ts";
import { againstSaved, readSavedRun, withSavedRun } from "../../bench/workbench/saved-run.ts";
import { chartsOf } from "../../site/document/document.ts";
import { runDocument } from "../../site/run-page.ts";
import { DEFAULTS } from "../../src/cli/compare/settings.ts";
import { runComparison } from "../../src/measure/comparison.ts";
import { drawOf } from "../../src/measure/raft/faulty.ts";
import { twinsLineup } from "../../src/measure/raft/lineup.ts";
import { USUAL } from "../../src/measure/raft/rows.ts";
import {
  type Ratio,
  ratioOf,
  unpairedRatioOf,
  verdictOnChange,
} from "../../src/measure/statistics.ts";
import type { MeasureRound, Setting } from "../../src/measure/suite.ts";
import { ONE_OPERATION } from "../../src/measure/work.ts";
import { toCsv, toLatex, toMarkdown } from "../../src/measure/workbench/exports.ts";
import { Findings } from "../../src/measure/workbench/findings.ts";
import type { Lineup } from "../../src/measure/workbench/lineup.ts";
import { type Axis, productOf } from "../../src/measure/workbench/parameters.ts";
import { planOf } from "../../src/measure/workbench/plan.ts";
import { estimateText, ProgressBar } from "../../src/measure/workbench/progress.ts";
import { renderTable } from "../../src/measure/workbench/table.ts";
import { folderWith } from "../temporary-folder.ts";

const twins = twinsLineup();
const small = smallLineup({ folder: "", commit: null }, ["go", "ts", "py"]);
const GOROUTINES = "csp-event-loop";

type Lists = Partial<Record<Axis, readonly number[]>>;

/** `costs` has the relative time of programs in each round; that of the others is 1. */
async function findingsOf(
  lineup: Lineup,
  lists: Lists = {},
  costs: Record<string, readonly number[]> = {},
): Promise<Findings> {
  const { suite } = planOf(
    lineup,
    productOf((axis) => lists[axis] ?? [DEFAULTS[axis]], "memory"),
  );
  let round = -1;
  const measure: MeasureRound = async (row, subjects) => {
    round++;
    const measured = (sample: number) =>
      ({ kind: "measured", samples: [sample], work: ONE_OPERATION }) as const;
    return subjects.map(({ name }) => {
      const own = costs[name] ?? [1];
      const cost = (own[round % own.length] as number) * (row.parameters as Setting).nodes;
      if (row.metric === "failover") return measured(70 * cost);
      return {
        ...measured(1_500_000 / cost),
        also: { [row.name.replace("throughput", "latency")]: measured(cost / 100) },
      };
    });
  };
  const request = {
    effort: "brief",
    styles: "usual",
    rounds: null,
    only: null,
    peers: null,
    signal: new AbortController().signal,
  } as const;
  return new Findings(
    lineup,
    await runComparison(request, [{ ...suite, prepare: async () => {}, measure: () => measure }]),
  );
}

const verdictsOf = ({ lines }: Findings) => lines.map(({ cells }) => cells.at(-1));

describe("the table", () => {
  it("has both Rafts side by side, with a verdict for each metric", async () => {
    expect(
      renderTable(await findingsOf(twins, {}, { [GOROUTINES]: [1.25] }), 80).split("\n"),
    ).toEqual([
      "                   goroutines    threads           speed ratio  verdict",
      "Throughput          400,000/s  500,000/s  0.80x (0.80 to 0.80)  threads win",
      "Latency, 1 client     37.5 µs      30 µs  0.80x (0.80 to 0.80)  threads win",
      expect.stringMatching(/^Failover +26[23] ms +210 ms {2}0\.80x .* threads win$/),
    ]);
  });

  it("shows only the interval of an undecided ratio", async () => {
    const table = renderTable(await findingsOf(twins, {}, { [GOROUTINES]: [0.75, 1.1] }), 80);
    expect(table).toContain("(0.77 to 1.57)  undecided");
    expect(table).not.toMatch(/\dx/);
  });

  it.each<[Lineup, Lists]>([
    [
      twins,
      {
        nodes: [3, 101],
        clients: [1, 10_000],
        bytes: [16, 1_234],
        delayMs: [0, 100],
        loss: [0, 0.125],
      },
    ],
    [interleaved(twins, twins, "origin/main1"), { nodes: [3, 5] }],
    [interleaved(small, small, "origin/main1"), {}],
    [small, { nodes: [3, 5], clients: [1, 16] }],
  ])("fits 80 columns, case %#", async (lineup, lists) => {
    const table = renderTable(await findingsOf(lineup, lists, { [GOROUTINES]: [0.7] }), 80);
    expect(table).toContain("500,000/s");
    expect(table).not.toMatch(/.{81}/);
  });
});

describe("a sweep", () => {
  it("uses one clock for all its throughputs, and shows one failover for all loads", async () => {
    const findings = await findingsOf(twins, { clients: [1, 16], loss: [0, 0.05] });
    expect(findings.rowsOf("throughput").map(({ clock }) => clock)).toEqual(
      new Array(4).fill("wall"),
    );
    expect(findings.rowsOf("failover").map(({ parameters }) => parameters.loss)).toEqual([0, 0.05]);
  });

  it("is charted over its longest list, in ascending order", async () => {
    const findings = await findingsOf(
      twins,
      { clients: [1, 16], nodes: [100, 3, 5] },
      { [GOROUTINES]: [0.8, 1.25] },
    );
    const drawn = chartsOf(runDocument(findings));
    expect(drawn.map(({ name }) => name)).toEqual(
      ["throughput", "latency", "failover"].flatMap((name) => [
        `${name}-by-nodes`,
        `${name}-ratios`,
      ]),
    );
    expect(drawn[0]?.description).toContain(
      "threads, 16 clients 500,000/s at 3, 300,000/s at 5, 15,000/s at 100",
    );
    expect(drawn[0]?.svg).toContain("log scale");
    for (const { svg, narrowSvg } of drawn) expect(svg + narrowSvg).not.toMatch(/NaN|undefined/);
  });

  it("has a CSV row for each setting, metric and program", async () => {
    const csv = toCsv(
      await findingsOf(twins, { nodes: [3, 5], loss: [0, 0.05] }, { [GOROUTINES]: [0.8, 1.25] }),
    );
    const [head = [], ...rows] = csv
      .trimEnd()
      .split("\n")
      .map((line) => line.split(","));
    expect(rows.map(({ length }) => length)).toEqual(new Array(4 * 3 * 2).fill(head.length));
    const record = Object.fromEntries(head.map((column, i) => [column, rows[6]?.[i]]));
    expect(record).toMatchObject({
      nodes: "3",
      loss: "0.05",
      metric: "throughput",
      program: "goroutines",
      value: "500000",
      unit: "commits/s",
      baseline: "threads",
      verdict: "undecided",
    });
    // Student's t is 3.182 for four rounds.
    expect(Number(record["ci_high"])).toBeCloseTo(500_000 * 1.25 ** (3.182 / Math.sqrt(3)), -1);
  });
});

it("escapes labels for each export format", async () => {
  const findings = await findingsOf(interleaved(twins, twins, 'a_b|"&~1^'), { loss: [0, 0.05] });
  expect(toCsv(findings)).toContain(',"threads (a_b|""&~1^)",');
  expect(toMarkdown(findings)).toContain('| a\\_b\\|"\\&\\~1^ |');
  expect(toLatex(findings)).toContain(
    '& a\\_b\\textbar{}"\\&\\textasciitilde{}1\\textasciicircum{} &',
  );
  expect(toLatex(findings)).toContain("& 5\\% & 30 $\\mu$s & 30 $\\mu$s & 1.00$\\times$ (");
});

describe("a comparison with a baseline", () => {
  const onlyGoroutines = new Array(3).fill(["slower", "no difference"]).flat();

  it("starts each version from its own build", () => {
    const lineup = interleaved(twinsLineup(["work"]), twinsLineup(["base"]), "HEAD");
    expect(
      lineup.subjects.map((subject) => [subject.title, lineup.startOf(subject, {}, USUAL)]),
    ).toMatchObject([
      ["goroutines, event loop", { command: ["work", "--idiom", "csp"] }],
      ["goroutines (HEAD)", { command: ["base", "--idiom", "csp"] }],
      ["threads, event loop", { command: ["work", "--idiom", "threads"] }],
      ["threads (HEAD)", { command: ["base", "--idiom", "threads"] }],
    ]);
  });

  it("names the program that became slower, and ignores a change of 1%", async () => {
    const costs = { [GOROUTINES]: [1.2], "threads-event-loop": [1.01] };
    expect(verdictsOf(await findingsOf(interleaved(twins, twins, "HEAD"), {}, costs))).toEqual(
      onlyGoroutines,
    );
  });

  it.each([
    [1, 0, 5],
    [1.2, 995, 1_000],
  ])(
    "with 4 percent noise, reports a factor of %d in %d to %d of 1,000 runs",
    (factor, least, most) => {
      const noise = (seed: number, side: number) =>
        Array.from({ length: 10 }, (_, round) => 0.93 + 0.14 * drawOf(seed, side, round));
      const changes = Array.from({ length: 1_000 }, (_, seed) =>
        verdictOnChange(
          ratioOf(
            noise(seed, 0).map((time) => time * factor),
            noise(seed, 1),
            "lower",
            99,
          ) as Ratio,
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

  it.each([[[]], [["metric", "parameters"]]])(
    "reads a saved run without the fields %j, and warns of drift",
    async (missing: string[]) => {
      const lists = { nodes: [5], clients: [16] };
      const text = JSON.stringify((await findingsOf(twins, lists)).results, (key, value) =>
        missing.includes(key) ? undefined : value,
      );
      const saved = readSavedRun(join(folderWith({ "run.json": text }), "run.json"));
      const lineup = againstSaved(twins);
      const compared = async (now: Lists) =>
        new Findings(
          lineup,
          withSavedRun(
            (await findingsOf(lineup, now, { [GOROUTINES]: [1.2] })).results,
            saved,
            lineup,
          ),
        );
      const same = await compared(lists);
      expect(verdictsOf(same)).toEqual(onlyGoroutines);
      expect(same.results.notices[0]).toContain("separate runs drift");
      expect(verdictsOf(await compared({ ...lists, nodes: [3] }))).toEqual(new Array(6).fill(""));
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
