// A plain `npm run bench`: its rows, its ending, and the rows that a machine cannot run.

import { Server, Socket } from "node:net";
import { join } from "node:path";
import { afterEach, describe, expect, it, vi } from "vitest";
import { Scratch } from "../../bench/build.ts";
import { sessionOf } from "../../bench/cli/options.ts";
import { readSavedRun } from "../../bench/cli/saved-run.ts";
import { runDocument } from "../../bench/report/run-page.ts";
import { findingOf, plainRunIn, TCP_ROW, WORKERS_ROW } from "../../bench/report/two-rafts.ts";
import { roundsFor } from "../../src/tools/benchmark/measure-suites.ts";
import { coresInWords } from "../../src/tools/benchmark/report/cores.ts";
import { toCsv } from "../../src/tools/benchmark/report/csv.ts";
import { resultInWords } from "../../src/tools/benchmark/report/result.ts";
import type { RowResult } from "../../src/tools/benchmark/results.ts";
import { runSession } from "../../src/tools/cli/compare/session.ts";
import { ROOT } from "../../src/tools/root.ts";
import { runCaptured } from "../run-captured.ts";
import { costing, GOROUTINES, parseCsv, syntheticRun } from "./synthetic-run.ts";

afterEach(() => void vi.restoreAllMocks());

const ON_THE_LOOP = ["commit-throughput", "commit-latency", "failover"];

it.each([
  [{}, [...ON_THE_LOOP, WORKERS_ROW, TCP_ROW]],
  [{ rounds: "5", csv: "a.csv" }, [...ON_THE_LOOP, WORKERS_ROW, TCP_ROW]],
  [{ quick: true }, [...ON_THE_LOOP, WORKERS_ROW, TCP_ROW]],
  [{ nodes: "3" }, ON_THE_LOOP],
  [{ disk: true }, ON_THE_LOOP],
  [{ peers: GOROUTINES }, ON_THE_LOOP],
  [{ profile: true }, ON_THE_LOOP],
  [{ against: "site/reference-run.json" }, ON_THE_LOOP],
  [{ only: "failover" }, ["failover"]],
])("%j measures %j", async (options, names) => {
  expect((await sessionOf(undefined, options)).rows.map(({ name }) => name)).toEqual(names);
});

it("ends with its table, the finding and three lines of method", async () => {
  const costs = costing({ [GOROUTINES]: [1.25], "csp-tcp": [0.8] });
  const { screen, findings } = await syntheticRun(await sessionOf(undefined, {}), costs);
  // Warnings about this machine come before the table.
  const ending = screen.slice(screen.search(/^ +goroutines +threads/m));
  const [loop, workers, tcp, finding = "", method = ""] = ending.split("\n\n");
  expect([loop, workers, tcp].join("\n").split("\n")).toEqual([
    "                    goroutines    threads           speed ratio  verdict",
    "One event loop",
    " Throughput (CPU)    400,000/s  500,000/s  0.80x (0.80 to 0.80)  threads win",
    " Latency, 1 client     37.5 µs      30 µs  0.80x (0.80 to 0.80)  threads win",
    " Failover               300 ms     240 ms",
    "A worker thread for each node",
    " Throughput (wall)   500,000/s  500,000/s  1.00x (1.00 to 1.00)  no difference",
    "Three processes over TCP and disk",
    " Throughput (wall)   625,000/s  500,000/s  1.25x (1.25 to 1.25)  goroutines win",
  ]);
  expect(finding.replaceAll("\n", " ")).toBe(
    "On one event loop, the goroutines take 25% longer with 256 clients and 25% longer with one client. " +
      "There is no difference on worker threads, and the goroutines take 20% less time over TCP and disk.",
  );
  expect(finding.replaceAll("\n", " ")).toBe(resultInWords(findings));
  expect(method.split("\n")).toHaveLength(3);
});

it("gives every ratio six rounds, even if the time is up", async () => {
  const { suite, rows, time } = await sessionOf(undefined, {});
  const request = {
    runLength: "brief",
    rounds: null,
    signal: AbortSignal.abort(),
    ...time,
  } as const;
  const compared = rows.filter(({ pairs, sameAs }) => pairs.length > 0 && sameAs === undefined);
  expect(compared.map((row) => roundsFor(request, suite, row).least)).toEqual([6, 6, 6]);
});

it("says what its threads are directly after the finding of its page", async () => {
  const { findings } = await syntheticRun(await sessionOf(undefined, {}));
  expect(runDocument([findings], join(ROOT, "report", "run")).blocks[1]).toMatchObject({
    text: expect.stringMatching(/async functions.*\(\.\.\/\.\.\/docs\/results\.md#/),
  });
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
    { metric: WORKERS_ROW, on: "workers", storage: "memory", bytes: "16", clock: "wall" },
    { metric: TCP_ROW, on: "tcp", storage: "disk", bytes: "140", clock: "wall" },
  ]);
});

describe("the finding", () => {
  const measured = { name: GOROUTINES, summary: {} };
  const compared = (verdict: string, mean: number, low = mean, high = mean) => ({
    programs: [measured],
    comparisons: [{ one: GOROUTINES, verdict, ratio: { mean, low, high } }],
  });
  const OUTCOMES = {
    wins: compared("better", 1.1),
    "barely wins": compared("better", 1.004),
    loses: compared("worse", 0.4),
    ties: compared("same", 1.02),
    noisy: compared("noisy", 1.5, 0.9, 2.5),
    "may lose": compared("noisy", 0.95, 0.84, 1.07),
    "may win": compared("noisy", 1.05, 0.98, 1.121),
    "one round": { programs: [measured], comparisons: [] },
    skipped: { programs: [{ name: GOROUTINES }], comparisons: [] },
  };
  const findingFor = (outcomes: readonly (keyof typeof OUTCOMES)[]): string =>
    findingOf(
      ["commit-throughput", "commit-latency", WORKERS_ROW, TCP_ROW].map(
        (name, i) => ({ name, ...OUTCOMES[outcomes[i] ?? "skipped"] }) as unknown as RowResult,
      ),
    );

  it.each([
    [
      ["wins", "loses", "ties", "ties"],
      "the goroutines take 9% less time with 256 clients and 2.5 times as long with one client. There is no difference on worker threads or over TCP and disk.",
    ],
    [
      ["noisy", "noisy", "barely wins", "skipped"],
      "the result is undecided with 256 clients and with one client. The goroutines take slightly less time on worker threads, and nothing was measured over TCP and disk.",
    ],
    [
      ["may lose", "wins", "may lose", "may win"],
      "neither is more than 20% faster with 256 clients, and the goroutines take 9% less time with one client. Neither is more than 20% faster on worker threads or more than 13% faster over TCP and disk.",
    ],
    [
      ["ties", "one round", "skipped", "skipped"],
      "there is no difference with 256 clients, and there is no verdict with one client. Nothing was measured on worker threads or over TCP and disk.",
    ],
  ] as const)("of %j", (outcomes, text) => {
    expect(findingFor(outcomes)).toBe(`On one event loop, ${text}`);
  });

  it("can be drawn from the reference run", () => {
    const findings = plainRunIn(readSavedRun("site/reference-run.json"));
    expect(findings.rows.map(({ name }) => name)).toEqual([...ON_THE_LOOP, WORKERS_ROW, TCP_ROW]);
    expect(findingOf(findings.rows)).not.toMatch(/nothing was measured|no verdict/i);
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
      runSession({ ...session, suite, rows: session.rows.slice(-1) }, options, {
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
