/** The tables and charts of the pages of results. */

import { programsOf, rowIn, rowsOfSuite } from "../../src/tools/benchmark/report/comparisons.ts";
import { renderMissing } from "../../src/tools/benchmark/report/summary.ts";
import { markdownTable, type Table } from "../../src/tools/benchmark/report/table.ts";
import {
  capitalized,
  digits,
  figureOf,
  shortTitle,
} from "../../src/tools/benchmark/report/words.ts";
import type { ResultSet, RowResult } from "../../src/tools/benchmark/results.ts";
import { ANSWER, MAIN_LINES, raftsCaption, raftsChart } from "./answer.ts";
import { rankedBarsChart } from "./charts/bars.ts";
import type { Chart } from "./charts/draw.ts";
import { sweepChart } from "./charts/sweep.ts";
import { electionCharts, medianTables } from "./figures/elections.ts";
import { scaleTables } from "./figures/scale.ts";
import { ETCD_LEADS, LANGUAGE_LEADS, LIBRARY_LEADS, PORTS } from "./leads.ts";
import { type Line, pairTable, type Sections, withCommands } from "./tables.ts";

const [GOROUTINES, THREADS] = ["csp-event-loop", "threads-event-loop"];

/** The rows of the library that are drawn, because they compare many programs. */
const DRAWN = ["channels/ping-pong", "channels/stream-128", "channels/select-2", "channels/memory"];

function libraryCharts({ suites }: ResultSet): readonly Chart[] {
  return DRAWN.flatMap((id) => {
    const row = rowIn(suites, id);
    return (row && rankedBarsChart(id.replace("/", "-"), capitalized(row.title), row)) ?? [];
  });
}

function downtimeChart(results: ResultSet): readonly Chart[] {
  return electionCharts(rowsOfSuite(results.suites, "elections"))
    .filter(({ name }) => name === "elections-randomness-no-pre-vote")
    .flatMap((each) => sweepChart(each) ?? []);
}

/** The charts that the pages link, other than the paper's. */
export function resultCharts(results: ResultSet): readonly Chart[] {
  return [raftsChart(results), ...libraryCharts(results), ...downtimeChart(results)];
}

/** The title is enough for a chart whose figures are in a table on the same page. */
function imageOf(chart: Chart, altText: string = chart.title): string {
  return `![${altText}](charts/${chart.name}.svg)`;
}

type Lines = (results: ResultSet) => readonly Line[];

/** A line for each row of a suite that has figures for both programs. */
function between(suite: string, one: string, other: string, wanted: RegExp = /./): Lines {
  return (results) =>
    rowsOfSuite(results.suites, suite)
      .filter(
        (row) =>
          wanted.test(row.name) && programsOf(row, { one, other }).every((each) => each?.summary),
      )
      .map(({ name, title }): Line => [title, `${suite}/${name}`, one, other])
      .sort(([a], [b]) =>
        a.replaceAll(",", "").localeCompare(b.replaceAll(",", ""), "en", { numeric: true }),
      );
}

/** A line for each program with which a suite compares its first one, which is ours. */
function againstEach(suite: string, wanted: RegExp = /./): Lines {
  return (results) =>
    rowsOfSuite(results.suites, suite).flatMap(({ name, title, programs: [ours, ...others] }) =>
      others
        .filter(({ summary }) => summary && wanted.test(name))
        .map(
          (other): Line => [
            `${title}, against ${shortTitle(other)}`,
            `${suite}/${name}`,
            ours?.name ?? "",
            other.name,
          ],
        ),
    );
}

/** A line for each of these rows and pairs, by their labels. */
function grid(
  rows: Readonly<Record<string, string>>,
  pairs: Readonly<Record<string, readonly [string, string]>>,
): Lines {
  return () =>
    Object.entries(rows).flatMap(([what, id]) =>
      Object.entries(pairs).map(([who, pair]): Line => [`${what}, ${who}`, id, ...pair]),
    );
}

const idsOf = (lines: readonly Line[]): readonly string[] => lines.map(([, id]) => id);

function table(one: string, other: string, ...parts: readonly Lines[]): Sections[string] {
  return (results) => {
    const lines = parts.flatMap((part) => part(results));
    const head = ["Benchmark", one, other, "Ratio", "Floor"];
    return withCommands(pairTable(results, head, lines), idsOf(lines));
  };
}

function channelsTable(results: ResultSet): string {
  const lines = between("channels", "ours-async", "go-1")(results);
  const head = ["Benchmark", "Async functions", "Go", "Ratio", "Generators"];
  return withCommands(pairTable(results, head, lines, "ours-generator"), idsOf(lines));
}

/** The tables that a suite makes of its own rows, or of one of them. */
function ownTables(
  id: string,
  tablesOf: (rows: readonly RowResult[]) => readonly Table[],
): Sections[string] {
  return (results) => {
    const row = rowIn(results.suites, id);
    const blocks = tablesOf(row ? [row] : rowsOfSuite(results.suites, id))
      .filter(({ head, rows }) => rows.length > 0 && !head.includes("failed at"))
      .flatMap((each) => [`**${each.title}**`, markdownTable(each), each.note ?? []].flat());
    return withCommands(blocks.join("\n\n"), [id]);
  };
}

/** Single operations, by their rows in the suite `micro`: in an async function, and in a generator. */
const OPERATIONS = [
  [
    "Send and receive through a buffer",
    "async/await-send-await-recv-ready",
    "generator/yield-send-yield-recv-ready",
  ],
  [
    "The same with `trySend` and `tryRecv`",
    "synchronous/trysend-tryrecv-buffered",
    "synchronous/trysend-tryrecv-buffered",
  ],
  [
    "A receive that blocks and is woken",
    "async/await-recv-that-parks-woken-by-trysend",
    "generator/yield-recv-that-parks-woken-by-trysend",
  ],
  [
    "`trySend`, then `select` with two cases",
    "async/trysend-await-select-over-2-one-ready",
    "generator/trysend-yield-select-over-2-one-ready",
  ],
  ["Lock and unlock a free mutex", "async/await-lock-unlock", "generator/yield-lock-unlock"],
] as const;

function operationsTable({ suites }: ResultSet): string {
  const figure = (name: string): string => {
    const row = rowIn(suites, `micro/${name}`);
    return (row && figureOf(row, row.programs[0]).replace(" ", "\u00a0")) || "not measured";
  };
  const text = markdownTable({
    head: ["Operation (wall time)", "Async function", "Generator"],
    rows: OPERATIONS.map(([label, ...names]) => [label, ...names.map(figure)]),
    holds: "figures",
  });
  const ids = OPERATIONS.flatMap(([, ...names]) => names.map((name) => `micro/${name}`));
  return withCommands(text, ids);
}

const SMALL = { commits: "small-raft/commit-throughput" };
const SMALL_LATENCY = { "latency of one client": "small-raft/commit-latency" };
const SECOND_CORE = {
  Go: ["go-2", "go"],
  Python: ["python-2", "python"],
  "free-threaded Python": ["free-python-2", "free-python"],
} as const;

/** The other rows on one event loop, from the load to the environment. */
const CONDITIONS = {
  "16 clients": "commit-throughput-few",
  "4,096 clients": "throughput-4096-clients",
  "No batching": "commit-throughput-unbatched",
  "Commands of 128 bytes": "commit-throughput-128-bytes",
  "7 nodes": "throughput-7-nodes",
  "15 nodes": "throughput-15-nodes",
  "51 nodes": "throughput-51-nodes",
  "Logs on disk": "commit-throughput-disk",
  "Messages take 1 ms": "throughput-256-clients-delayed",
  "Messages take 1 ms, one client": "throughput-1-clients-delayed",
  "Tuned garbage collector": "commit-throughput-tuned-gc",
  "Peak memory": "peak-memory",
  Failover: "failover",
};

const RAFT_SECTIONS: Sections = {
  answer: (results) =>
    [`**${ANSWER}**`, imageOf(raftsChart(results)), raftsCaption(results)].join("\n\n"),
  deployments: table("Goroutines", "Threads", () => MAIN_LINES),
  conditions: table("Goroutines", "Threads", () =>
    Object.entries(CONDITIONS).map(([label, row]) => [label, `raft/${row}`, GOROUTINES, THREADS]),
  ),
  load: table("Goroutines", "Threads", between("load", GOROUTINES, THREADS, /^commit-latency@/)),
  origin: (results) =>
    [originOf(results), ...results.notices, renderMissing(results)].filter(Boolean).join("\n\n"),
};

const OTHER_RAFT_SECTIONS: Sections = {
  ...ETCD_LEADS,
  etcd: table(
    "Goroutines",
    "etcd's raft",
    between("raft", GOROUTINES, "etcd-raft", /(?<!nodes|unbatched)$/),
  ),
  store: table("Our store", "etcd", between("raft", "csp-processes", "etcd-server")),
  elections: ownTables("elections", medianTables),
  "downtime chart": (results) =>
    downtimeChart(results)
      .map((chart) => imageOf(chart))
      .join(),
};

const LANGUAGE_SECTIONS: Sections = {
  ...LANGUAGE_LEADS,
  styles: table(
    "Channels",
    "Lock",
    grid(
      { ...SMALL, ...SMALL_LATENCY },
      {
        Go: ["go", "go-mutex"],
        TypeScript: ["csp", "threads"],
        Python: ["python-queue", "python"],
      },
    ),
  ),
  languages: table(
    "Go",
    "Python",
    grid(
      {
        "commits, no delay": SMALL.commits,
        "commits, 1 ms delay": `${SMALL.commits}-delay-1ms`,
        "commits, 5 ms delay": `${SMALL.commits}-delay-5ms`,
      },
      { channels: ["go", "python-queue"], lock: ["go-mutex", "python"] },
    ),
  ),
  "typescript delayed": table(
    "Channels",
    "Lock",
    grid(
      { "commits, 5 ms delay": `${SMALL.commits}-delay-5ms` },
      { TypeScript: ["csp", "threads"] },
    ),
  ),
  runtimes: table(
    "First",
    "Second",
    grid(SMALL, {
      "the rules alone: Go against Python": ["go-rules", "python-rules"],
      "Go with a lock: OS threads against goroutines": ["go-os-threads", "go-mutex"],
      "Python with a queue: asyncio against OS threads": ["python-asyncio", "python-queue"],
    }),
  ),
  cores: table(
    "Two cores",
    "One core",
    grid({ commits: "small-raft/two-cores" }, SECOND_CORE),
    grid(
      { primes: "cores/computation" },
      {
        ...SECOND_CORE,
        "TypeScript on worker threads": ["workers-2", "workers"],
        "TypeScript on the event loop": ["event-loop-2", "event-loop"],
      },
    ),
  ),
  "one cluster": ownTables("scale/one-cluster", scaleTables),
  "many clusters": ownTables("scale/many-clusters", scaleTables),
};

const LIBRARY_SECTIONS: Sections = {
  ...LIBRARY_LEADS,
  "async goroutines": channelsTable,
  "channel libraries": (results) => {
    const charts = libraryCharts(results).map(
      (chart) => `**${chart.title}**\n\n${imageOf(chart, chart.description)}`,
    );
    return withCommands(charts.join("\n\n"), DRAWN);
  },
  parallel: table("goroutine-kit", "The other", againstEach("parallel")),
  ports: table("Shared channels", "MessagePorts", between("raft", ...PORTS)),
  threading: table("Our threads", "The other", againstEach("threading")),
  everyday: table(
    "goroutine-kit",
    "The other",
    againstEach("everyday", /^(?!sparse|small|echo|jobs)/),
  ),
  workers: table(
    "goroutine-kit",
    "piscina",
    ...["sparse", "worker", "pool"].map((kind) =>
      between("everyday", `ours-${kind}`, `piscina-${kind}`),
    ),
  ),
  operations: operationsTable,
  weight: table("goroutine-kit", "The other", againstEach("weight", /^(?!require)/)),
};

/** The generated parts of each page of results, by its path. */
export const RESULTS_PAGES: Readonly<Record<string, Sections>> = {
  "docs/results.md": RAFT_SECTIONS,
  "docs/results-other-rafts.md": OTHER_RAFT_SECTIONS,
  "docs/results-languages.md": LANGUAGE_SECTIONS,
  "docs/results-library.md": LIBRARY_SECTIONS,
};

/** A run records every installed package, including those that it does not measure. */
function measuredVersions({ suites, versions }: ResultSet): readonly string[] {
  const titles = suites.flatMap(({ rows }) =>
    rows.flatMap(({ programs }) => programs.map(({ title }) => title.toLowerCase())),
  );
  const isMeasured = (name: string): boolean =>
    ["Node", "V8"].includes(name) || titles.some((title) => title.includes(name.toLowerCase()));
  return Object.entries(versions)
    .filter(([name]) => isMeasured(name))
    .map((entry) => entry.join(" "));
}

function originOf(results: ResultSet): string {
  const { machine, updates = [], runs = 1 } = results;
  const { cores, cpu, memoryBytes, platform, arch } = machine;
  const commands = [results, ...updates].map(({ command, commit, startedAt, lastedMs }) => {
    const at = commit === null ? "" : ` at commit ${commit.slice(0, 7)}`;
    const length = `${runs} runs in ${Math.round(lastedMs / 60_000)} minutes`;
    return `- Command: \`${command}\`${at}, on ${startedAt.slice(0, 10)}; ${length}`;
  });
  return [
    ...commands,
    `- Hardware: ${cores} cores of ${cpu}, ${digits(memoryBytes / 2 ** 30)} GiB, ${platform} ${arch}`,
    `- Versions: ${measuredVersions(results).join(", ")}`,
  ].join("\n");
}
