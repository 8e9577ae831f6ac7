// A plain `npm run bench`: its rows, its ending, and the rows that a machine cannot run.

import { Server, Socket } from "node:net";
import { afterEach, describe, expect, it, vi } from "vitest";
import { Scratch } from "../../bench/build.ts";
import { sessionOf } from "../../bench/cli/options.ts";
import { raftsChart } from "../../bench/publish/answer.ts";
import { besidePublished } from "../../bench/report/beside-published.ts";
import { chartsOf } from "../../bench/report/document/document.ts";
import { rowIn } from "../../bench/report/figures/lookup.ts";
import { MAIN_LINES } from "../../bench/report/published-rows.ts";
import { entriesOf, rangeOf, readPublished, setupsOf } from "../../bench/report/published-runs.ts";
import { readReferenceRun } from "../../bench/report/reference-run.ts";
import { runDocument } from "../../bench/report/run-page.ts";
import { findingOf, TCP, WORKERS } from "../../bench/suites/raft/two-rafts.ts";
import { judge } from "../../src/tools/benchmark/judge.ts";
import { measureSuites } from "../../src/tools/benchmark/measure-suites.ts";
import { coresInWords } from "../../src/tools/benchmark/report/cores.ts";
import { toCsv } from "../../src/tools/benchmark/report/csv.ts";
import { Findings } from "../../src/tools/benchmark/report/findings.ts";
import { resultInWords } from "../../src/tools/benchmark/report/result.ts";
import { renderTable } from "../../src/tools/benchmark/report/table.ts";
import { tablesOf } from "../../src/tools/benchmark/report/tables.ts";
import { MEAN_LATENCY } from "../../src/tools/benchmark/report/uneven.ts";
import type { RowResult } from "../../src/tools/benchmark/results.ts";
import { type MeasuredProgram, roundCounts } from "../../src/tools/benchmark/row.ts";
import { ONE_OPERATION, workOf } from "../../src/tools/benchmark/work.ts";
import { runSession } from "../../src/tools/cli/compare/session.ts";
import { runCaptured } from "../run-captured.ts";
import { costing, GOROUTINES, parseCsv, syntheticRun } from "./synthetic-run.ts";

afterEach(() => void vi.restoreAllMocks());

const RANGES = MAIN_LINES.flatMap(([, , ...line]) => rangeOf(readPublished(), ...line) ?? []);
const ON_THE_LOOP = ["commit-throughput", "commit-latency", "failover"];
const ALL = [...ON_THE_LOOP, ...WORKERS.rows, ...TCP.rows];

it.each([
  [{}, ALL],
  [{ rounds: "5", csv: "a.csv" }, ALL],
  [{ quick: true }, ALL],
  [{ nodes: "3" }, ON_THE_LOOP],
  [{ disk: true }, ON_THE_LOOP],
  [{ peers: GOROUTINES }, ON_THE_LOOP],
  [{ profile: true }, ON_THE_LOOP],
  [{ against: "site/reference-run.json" }, ON_THE_LOOP],
  [{ only: "failover" }, ["failover"]],
])("%j measures %j", async (options, names) => {
  expect((await sessionOf(undefined, options)).rows.map(({ name }) => name)).toEqual(names);
});

it("ends with its table, at most four lines of method and the finding", async () => {
  const costs = costing({ [GOROUTINES]: [1.25], "csp-tcp": [0.8] });
  const { screen, findings } = await syntheticRun(await sessionOf(undefined, {}), costs);
  // Warnings about this machine come before the table.
  const ending = screen.slice(screen.search(/^ +goroutines +threads/m));
  const [loop, workers, tcp, method = "", finding = ""] = ending.split("\n\n");
  expect(
    [loop, workers, tcp]
      .join("\n")
      .replace(/[\d.]+–[\d.]+/g, "#.##–#.##")
      .split("\n"),
  ).toEqual([
    "                    goroutines    threads  ratio  published  verdict",
    "One event loop",
    " Throughput (CPU)    400,000/s  500,000/s  0.80x  #.##–#.##  threads win",
    " Latency, 1 client     37.5 µs      30 µs  0.80x  #.##–#.##  threads win",
    " Failover               300 ms     240 ms",
    "Worker threads",
    " Throughput (wall)   500,000/s  500,000/s  1.00x  #.##–#.##  close",
    " Latency, 1 client       30 µs      30 µs  1.00x  #.##–#.##  close",
    "TCP and disk",
    " Throughput (wall)   625,000/s  500,000/s  1.25x  #.##–#.##  goroutines win",
    " Latency, 1 client       24 µs      30 µs  1.25x  #.##–#.##  goroutines win",
  ]);
  expect(finding.replaceAll("\n", " ")).toBe(
    "At full load, the goroutines commit 20% less than the threads on one event loop, about as much on worker threads, and 25% more over TCP and disk. " +
      "With goroutines, a lone client waits 25% (7.5 µs) longer on one event loop, about as long on worker threads, and 20% (6 µs) less over TCP and disk.",
  );
  expect(finding.replaceAll("\n", " ")).toBe(resultInWords(findings));
  expect(method).toMatch(/^A ratio is(?:.*\n){2,3}.*$/);
});

describe("its last lines", () => {
  /** Returns them for a run in which the goroutines have these speeds, by row and round. */
  async function endingWith(speeds: readonly (readonly number[])[]) {
    const session = await sessionOf(undefined, { rounds: "6" });
    const { screen } = await syntheticRun(session, (row, program, round) => {
      const own = speeds[MAIN_LINES.findIndex(([, , id]) => id === `raft/${row.name}`)] ?? [1];
      const costs = program.name.startsWith("csp") ? own.map((speed) => 1 / speed) : [1];
      return costing({ [program.name]: costs })(row, program, round);
    });
    return screen.trimEnd().split("\n\n").at(-1)?.replaceAll("\n", " ");
  }
  const RULE = "A row is outside only if its whole interval misses the range by more than 5%.";
  const ALL_WITHIN = "6 of 6 rows lie within the published ranges.";

  it("are one sentence if every ratio is within its range", async () => {
    expect(await endingWith(RANGES.map(({ mean }) => [mean]))).toBe(ALL_WITHIN);
  });

  it("tolerate a miss of 5%, and an interval that reaches the range", async () => {
    const near = RANGES.map(({ low, high }, i) => [i % 2 ? low / 1.04 : 1.04 * high]);
    const wide = RANGES.map(({ high }) => [high, 1.4 * high]);
    for (const speeds of [near, wide])
      expect(await endingWith(speeds)).toBe(`${ALL_WITHIN} ${RULE}`);
  });

  it("name the rows that are outside, and our machines", async () => {
    const speeds = RANGES.map(({ low, mean, high }, i) => [
      [low / 1.06, 1.06 * high][i - 4] ?? mean,
    ]);
    expect(await endingWith(speeds)).toBe(
      `4 of 6 rows lie within the published ranges. ${RULE} That is true of “TCP and disk: Throughput” and ` +
        `“TCP and disk: Latency, 1 client”. Our ranges come from ${setupsOf(entriesOf(readPublished().history, "raft/commit-throughput"))}, so yours may differ.`,
    );
  });

  it("count no rows for a saved run of another release", async () => {
    const { results, suite, presentation } = (await syntheticRun(await sessionOf(undefined, {})))
      .findings;
    const older = { ...results, versions: { "goroutine-kit": "0.14.0" } };
    expect(besidePublished(new Findings(older, suite, presentation))?.tally).toEqual([]);
  });
});

it("fits a margin, or both ends of a wide interval, into 80 columns", async () => {
  const costs = costing({
    "csp-tcp": [0.5, 0.6],
    "csp-worker-threads": [0.1, 0.3],
    [GOROUTINES]: [0.2],
  });
  const session = await sessionOf(undefined, { rounds: "6" });
  const { screen } = await syntheticRun(session, costs);
  expect(screen).toMatch(/1\.83x ±19% +[\d.]+–[\d.]+ +goroutines win/);
  expect(screen).toMatch(/^Worker threads\n Throughput .* 5\.8x .*\n +2\.1–16\n Latency/m);
  expect(screen).not.toMatch(/.{81}/);
});

it("prints both ends of an interval beside a published range, however far apart they are", async () => {
  const costs = costing({ "csp-worker-threads": [0.01, 1] });
  const { screen, findings } = await syntheticRun(
    await sessionOf(undefined, { rounds: "6" }),
    costs,
  );
  expect(screen).toContain(" 0.15–690\n");
  expect(JSON.stringify(runDocument([findings]))).toContain('"10x (0.15 to 690)"');
});

it.each([{ nodes: "3" }, { against: "site/reference-run.json" }])(
  "shows no published range with %j",
  async (options) => {
    const { screen } = await syntheticRun(await sessionOf(undefined, options));
    expect(screen).toMatch(/speed ratio/);
    expect(screen).not.toContain("published");
  },
);

describe("its time", () => {
  const [LOOP, ON_WORKERS, OVER_TCP] = ["commit-throughput", WORKERS.rows[0], TCP.rows[0]];
  /** The seconds of a round with Node 20 on two slow cores. On the loop, two rounds run at once. */
  const SLOW = { [LOOP]: 3.5, failover: 1, [ON_WORKERS]: 17.5, [OVER_TCP]: 10 };
  /** The build, and what comes before and after the measurement in a fresh clone. */
  const [BUILD_SECONDS, OTHER_SECONDS] = [2, 7];

  async function runTaking(factor: number) {
    const { suite, rows, time } = await sessionOf(undefined, {});
    let seconds = 0;
    const timed: typeof suite = {
      ...suite,
      prepare: async () => void (seconds += factor * BUILD_SECONDS),
      measure: () => async (row, programs) => {
        seconds += factor * (SLOW[row.name] as number);
        return programs.map((program) => costing()(row, program, 0));
      },
    };
    const { signal } = new AbortController();
    const machine = { ...readReferenceRun().machine, cores: 2 };
    const results = await measureSuites(
      { runLength: "brief", rounds: null, signal, lanes: 1, machine, ...time },
      [{ suite: timed, rows }],
      {},
      () => 1_000 * seconds,
    );
    const compared = [LOOP, ON_WORKERS, OVER_TCP].map(
      (name) => rowIn(results.suites, `raft/${name}`) as RowResult,
    );
    return {
      seconds: seconds + factor * OTHER_SECONDS,
      rounds: compared.map((row) => Math.min(...roundCounts(row))),
    };
  }

  it("stays within two and a half minutes, from a fast machine to a slow one", async () => {
    for (let percent = 30; percent <= 120; percent += 5)
      expect((await runTaking(percent / 100)).seconds, `${percent}%`).toBeLessThan(150);
  });

  it.each([
    [6, 55],
    [4, 85],
  ])(
    "gives every ratio %i rounds where they fit, up to %i percent of that time",
    async (rounds, most) => {
      for (let percent = 30; percent <= most; percent += 5)
        expect(Math.min(...(await runTaking(percent / 100)).rounds)).toBeGreaterThanOrEqual(rounds);
    },
  );

  it("gives the main ratio six rounds and the others three, even if the time is up", async () => {
    expect((await runTaking(10)).rounds).toEqual([6, 3, 3]);
  });
});

it("has the rows of the README's chart under the same labels, in a terminal of any width", async () => {
  const { findings } = await syntheticRun(await sessionOf(undefined, {}));
  const printed = tablesOf(findings).map((table) => renderTable(table, 200));
  const drawn = raftsChart(readPublished()).description.matchAll(
    /[:,] ([A-Z][\w ]+): (Throughput|Latency, 1 client)/g,
  );
  const sections = printed.join().split(/\n(?=\S)/);
  expect(
    [...drawn].map(([, heading = "", label]) =>
      sections.find((text) => text.startsWith(heading))?.includes(` ${label} `),
    ),
  ).toEqual(new Array(6).fill(true));
});

it("shows each figure once on its page, with the published range beside it", async () => {
  const costs = costing({ [GOROUTINES]: [1.25] });
  const page = runDocument([(await syntheticRun(await sessionOf(undefined, {}), costs)).findings]);
  const [table, ...others] = page.blocks.flatMap((block) =>
    block.kind === "table" ? block.table : [],
  );
  const published = RANGES.map(({ low, high }) => `${low.toFixed(2)}–${high.toFixed(2)}`);
  const column = table?.head.indexOf("published") ?? -1;
  expect(table?.rows.map((row) => row[column]).filter(Boolean)).toEqual(published);
  // The legend speaks of parentheses.
  expect(table?.rows[1]?.[column - 1]).toBe("0.80x (0.80 to 0.80)");
  expect(others).toEqual([]);
  const drawn = chartsOf(page).map(({ svg }) => svg.replace(/<[^>]*>/g, " "));
  expect(drawn).toEqual([expect.not.stringMatching(/\dx|\/s|µs/)]);
  expect(page.blocks[1]).toMatchObject({ text: expect.stringContaining("async functions") });
});

it("puts the mean of an uneven latency under its own deployment", async () => {
  const { screen } = await syntheticRun(await sessionOf(undefined, {}), (row, ...rest) => ({
    ...costing()(row, ...rest),
    ...(row.name === TCP.rows[1] && { beside: [workOf(MEAN_LATENCY, 9_000, "us")] }),
  }));
  expect(screen).toMatch(/^TCP and disk\n.*\n Latency, 1 client .*uneven\n Mean latency /m);
});

it("says which of its programs could use more cores", async () => {
  const { findings } = await syntheticRun(await sessionOf(undefined, {}));
  expect(
    coresInWords({ ...findings.results.machine, cores: 2, canPin: true }, [
      { presentation: {}, rows: findings.suite.rows },
    ]),
  ).toBe(
    "Each program ran on one core, with some exceptions. Those with worker threads or processes could use 2 cores.",
  );
});

it("exports its further rows after the others, each with its own setting", async () => {
  const csvOf = async (options: Record<string, string>) =>
    parseCsv(toCsv([(await syntheticRun(await sessionOf("raft", options))).findings])).map(
      ({ started_at: _time, ...record }) => record,
    );
  const [plain, usual] = [await csvOf({}), await csvOf({ nodes: "3" })];
  expect(Object.keys(plain[0] ?? {})).toEqual(Object.keys(usual[0] ?? {}));
  expect(plain.slice(0, usual.length)).toEqual(usual);
  expect(plain.slice(usual.length).filter(({ verdict }) => verdict)).toMatchObject([
    {
      metric: "commit-throughput-workers",
      on: "workers",
      storage: "memory",
      bytes: "16",
      clock: "wall",
    },
    { metric: "commit-latency-workers", on: "workers", clients: "1", unit: "ms" },
    {
      metric: "commit-throughput-deployed",
      on: "tcp",
      storage: "disk",
      bytes: "140",
      clock: "wall",
    },
    { metric: "commit-latency-deployed", on: "tcp", clients: "1", unit: "ms" },
  ]);
});

describe("the finding", () => {
  /** The goroutines' speed in each round, relative to the threads'. */
  const SPEEDS = {
    wins: [1.1, 1.1, 1.1],
    loses: [0.4, 0.4, 0.4],
    ties: [1.015, 1.015, 1.015],
    "may lose": [0.85, 0.95, 1],
    noisy: [0.5, 1.5, 3],
    "one round": [2],
    skipped: [],
  } as const;
  type Speeds = keyof typeof SPEEDS;

  function rowOf(index: number, speeds: readonly number[]): RowResult {
    const [, , id = "", one = "", other = ""] = MAIN_LINES[index] ?? [];
    const isRate = index % 2 === 0;
    const program = (name: string, samples: readonly number[]): MeasuredProgram => ({
      name,
      title: name,
      side: "ours",
      outcome:
        samples.length > 0
          ? { kind: "measured", samples, work: ONE_OPERATION }
          : { kind: "not reached" },
    });
    const programs = [
      program(
        one,
        speeds.map((speed) => (isRate ? speed : 1 / speed)),
      ),
      program(
        other,
        speeds.map(() => 1),
      ),
    ];
    const kind = isRate
      ? ({ unit: "1/s", better: "higher" } as const)
      : ({ unit: "ms", better: "lower" } as const);
    return judge({ name: id.replace("raft/", ""), title: "", operation: "", ...kind, programs }, [
      { one, other },
    ]);
  }

  it.each<[readonly (Speeds | null)[], string]>([
    [
      ["wins", "loses", "ties", "may lose", "ties", "ties"],
      "At full load, the goroutines commit 10% more than the threads on one event loop, and about as much on worker threads and over TCP and disk. " +
        "With goroutines, a lone client waits 150% (1.5 ms) longer on one event loop, and about as long over TCP and disk. " +
        "The results are inconclusive for latency on worker threads.",
    ],
    [
      ["ties", "wins", "noisy", "ties", "skipped", "skipped"],
      "At full load, the goroutines commit about as much as the threads on one event loop. " +
        "With goroutines, a lone client waits 9% (91 µs) less on one event loop, and about as long on worker threads. " +
        "The results are inconclusive for throughput on worker threads.",
    ],
    [
      ["ties", "noisy", "ties", "noisy", "ties", "noisy"],
      "At full load, the goroutines commit about as much as the threads in all three deployments. " +
        "The results are inconclusive for latency in all three deployments.",
    ],
    // A run that lacks a row says nothing about it.
    [
      ["one round", "one round", "ties", null, null, null],
      "At full load, the goroutines commit about as much as the threads on worker threads. " +
        "The results are inconclusive for throughput on one event loop, and for latency on one event loop.",
    ],
  ])("of %j", (outcomes, text) => {
    expect(findingOf(outcomes.flatMap((name, i) => (name ? rowOf(i, SPEEDS[name]) : [])))).toBe(
      text,
    );
  });
});

describe.each([{ quick: true }, { rounds: "3" }])("with %j, the row over TCP", (options) => {
  function refuse<T extends Server | Socket>(this: T): T {
    process.nextTick(() => this.emit("error", new Error("EPERM")));
    return this;
  }

  it.for([
    ["listen", "needs TCP sockets on 127.0.0.1 (EPERM)"],
    ["connect", "needs TCP sockets on 127.0.0.1 (EPERM)"],
    ["write", "needs a writable folder for its logs (EROFS)"],
  ])("says why if it cannot %s, and does not fail the run", async ([what, reason], { skip }) => {
    if (what === "listen") vi.spyOn(Server.prototype, "listen").mockImplementation(refuse);
    if (what === "connect") vi.spyOn(Socket.prototype, "connect").mockImplementation(refuse);
    vi.spyOn(Scratch.prototype, "create").mockImplementation(() => {
      throw new Error("EROFS");
    });
    const session = await sessionOf(undefined, options);
    const suite = { ...session.suite, prepare: async () => {} };
    const { signal: interrupted } = new AbortController();
    const { status, out } = await runCaptured((output) =>
      runSession({ ...session, suite, rows: session.rows.slice(-2) }, options, {
        ...output,
        isTerminal: false,
        width: 100,
        interrupted,
      }),
    );
    if (out.includes("needs two cores")) skip();
    expect([status, out]).toEqual([0, expect.stringContaining(`TCP and disk: ${reason}.`)]);
  });
});

it.each([
  ["commit-latency", "1 client,"],
  ["commit-latency,commit-throughput", "256 clients,"],
])("opens a run of %s with %s", async (only, clients) => {
  const { screen } = await syntheticRun(await sessionOf(undefined, { only }));
  expect(screen).toContain(`in one process: ${clients}`);
});

it("warns of a busy machine above the table", async () => {
  const { screen } = await syntheticRun(
    await sessionOf(undefined, { nodes: "3,5" }),
    (...args) => ({ ...costing()(...args), coreShares: [0.5] }),
  );
  expect(screen).toMatch(/was busy.*speed ratio/s);
});
