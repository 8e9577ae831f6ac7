/** The tables and charts of the pages of results. */

import { markdownTable } from "../../src/tools/benchmark/report/table.ts";
import {
  amount,
  capitalized,
  digits,
  listed,
  shortTitle,
} from "../../src/tools/benchmark/report/words.ts";
import type { ResultSet, RowResult } from "../../src/tools/benchmark/results.ts";
import { plainName } from "../../src/tools/benchmark/row.ts";
import { rankedBarsChart } from "../report/charts/bars.ts";
import type { Chart } from "../report/charts/draw.ts";
import { sweepChart } from "../report/charts/sweep.ts";
import { electionCharts, medianTables } from "../report/figures/elections.ts";
import { rowIn, rowsById, rowsOfSuite } from "../report/figures/lookup.ts";
import { LANGUAGES } from "../report/headlines/sentences.ts";
import { spreadText } from "../report/means.ts";
import { type Line, MAIN_LINES, tableLines } from "../report/published-rows.ts";
import { entriesOf, figuresOver, type Published, setupsOf } from "../report/published-runs.ts";
import { ANSWER, RAFTS_CAPTION, raftsChart } from "./answer.ts";
import { type Columns, figureCell, pairTable, type Sections, withCommands } from "./tables.ts";

const [GOROUTINES, THREADS] = ["csp-event-loop", "threads-event-loop"];

/** The rows of the library that are drawn, because they compare many programs. */
const DRAWN = tableLines("channels", "charts").map(({ id }) => id);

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
export function resultCharts(results: Published): readonly Chart[] {
  return [raftsChart(results), ...libraryCharts(results), ...downtimeChart(results)];
}

/** The title is enough for a chart whose figures are in a table on the same page. */
function imageOf(chart: Chart, altText: string = chart.title): string {
  return `![${altText}](charts/${chart.name}.svg)`;
}

type Lines = (results: ResultSet) => readonly Line[];

/** The lines of a table, as the records of its rows give them. */
type Rows = readonly { readonly id: string; readonly label?: string; readonly without?: string }[];

/** Returns these rows of a run with their labels and ids. A swept row comes once for each setting. */
function rowsIn(
  results: ResultSet,
  wanted: Rows,
): readonly (readonly [label: string, id: string, row: RowResult])[] {
  return wanted.flatMap(({ id, label }) =>
    rowsById(results)
      .filter(([name]) => plainName({ name }) === id)
      .map(([name, row]) => [label ?? row.title, name, row] as const),
  );
}

/** A line for each of these rows, with the same two programs. */
function between(one: string, other: string, rows: Rows): Lines {
  return (results) => rowsIn(results, rows).map(([label, id]) => [label, id, one, other]);
}

/** A line for each program with which these rows compare their first one, which is ours. */
function againstEach(rows: Rows): Lines {
  return (results) =>
    rowsIn(results, rows).flatMap(([label, id, { programs }]) => {
      const { without } = rows.find((each) => each.id === id) ?? {};
      const [ours, ...others] = programs.filter(({ name, summary }) => summary && name !== without);
      return others.map(
        (other): Line => [
          `${label}, against ${shortTitle(other)}`,
          id,
          ours?.name ?? "",
          other.name,
        ],
      );
    });
}

/** A line of one row for each of these pairs, by their labels. */
function byPair(what: string, id: string, pairs: Record<string, readonly [string, string]>): Lines {
  return () => Object.entries(pairs).map(([who, pair]) => [`${what}, ${who}`, id, ...pair]);
}

function table(columns: Columns, ...parts: readonly Lines[]): Sections[string] {
  return (results) => {
    const lines = parts.flatMap((part) => part(results));
    return withCommands(
      pairTable(results, lines, columns),
      lines.map(([, id]) => id),
    );
  };
}

function electionsTable(results: ResultSet): string {
  const blocks = medianTables(rowsOfSuite(results.suites, "elections"))
    .filter(({ rows }) => rows.length > 0)
    .flatMap((each) => [`**${each.title}**`, markdownTable(each), each.note ?? []].flat());
  return withCommands(blocks.join("\n\n"), ["elections"]);
}

const DELAYS = tableLines("small-raft", "delays");

function delaysTable(results: ResultSet): string {
  const rows = LANGUAGES.flatMap(({ language, channels, lock }) =>
    Object.entries({ channels, lock }).map(([style, name]) => [
      `${language}, ${style}`,
      ...DELAYS.map(({ id }) => figureCell(rowIn(results.suites, id), name)),
    ]),
  );
  const head = ["Throughput (wall time)", ...DELAYS.map(({ label = "" }) => label)];
  return withCommands(
    markdownTable({ head, rows, holds: "figures" }),
    DELAYS.map(({ id }) => id),
  );
}

/** The search is too coarse for more than two digits. */
function largestClusterTable(results: Published): string {
  const id = "scale/one-cluster";
  const rounded = (size: number): string =>
    size.toLocaleString("en", { maximumSignificantDigits: 2 });
  const sizeOf = (name: string): string => {
    const sizes = figuresOver(results, id, name);
    return sizes.length > 0 ? spreadText(sizes, rounded) : "not measured";
  };
  const rows = LANGUAGES.map(({ language, channels, lock }) => [
    language,
    sizeOf(channels),
    sizeOf(lock),
  ]);
  const head = ["Nodes in one cluster", "Channels", "Lock"];
  return withCommands(markdownTable({ head, rows, holds: "figures" }), [id]);
}

const SMALL = "small-raft/commit-throughput";
const SECOND_CORE = {
  Go: ["go-2", "go"],
  Python: ["python-2", "python"],
  "free-threaded Python": ["free-python-2", "free-python"],
} as const;

const RAFTS: Columns = { one: "Goroutines", other: "Threads" };

/** Above this rate, the load generator falls behind even without a Raft, so the latency says little about one. */
const MAX_RATE = 500_000;

/** A line for each offered rate. */
function offered(latency: string, id: string): Lines {
  return (results) =>
    rowsIn(results, [{ id }]).flatMap(([, own, { parameters }]): Line[] => {
      const rate = Number(parameters?.["rate"]);
      return rate > MAX_RATE
        ? []
        : [[`${latency} at ${amount(rate, "1/s")}`, own, GOROUTINES, THREADS]];
    });
}

function method({ history }: Published): string {
  const ids = new Set(history.flatMap(({ figures }) => Object.keys(figures)));
  const fewest = Math.min(...[...ids].map((id) => entriesOf(history, id).length));
  const [first, ...later] = [...Map.groupBy(history, ({ release }) => release)].map(
    ([release, runs]) => {
      const commits = new Set(runs.flatMap(({ commit }) => commit?.slice(0, 7) ?? []));
      return `${release} (commit ${listed([...commits])}), on Linux with ${setupsOf(runs)}.`;
    },
  );
  return [
    `Each mean covers at least ${fewest} runs of goroutine-kit ${first}`,
    ...later.map((text) => `Where a table says so, the runs are of ${text}`),
    "All runs have [the same versions](#reference-run) of the other programs.",
  ].join(" ");
}

const RAFT_SECTIONS: Sections = {
  answer: (results) => [`**${ANSWER}**`, imageOf(raftsChart(results)), RAFTS_CAPTION].join("\n\n"),
  deployments: table(RAFTS, () =>
    MAIN_LINES.map(([heading, label, ...rest]) => [`${heading}: ${label.toLowerCase()}`, ...rest]),
  ),
  conditions: table(RAFTS, between(GOROUTINES, THREADS, tableLines("raft", "conditions"))),
  load: table(
    { ...RAFTS, label: "Latency" },
    offered("Median", "load/commit-latency"),
    offered("P99", "load/commit-latency-p99"),
  ),
  method,
  "reference run": referenceRun,
};

const OTHER_RAFT_SECTIONS: Sections = {
  etcd: table(
    { one: "Our Raft", other: "etcd's raft" },
    between(GOROUTINES, "etcd-raft", tableLines("raft", "etcd")),
  ),
  copies: table(
    { label: "256 clients", one: "Default options", other: "`sharesCommands`" },
    (results) =>
      rowsIn(results, tableLines("raft", "copies")).map(([label, id, { programs }]) => {
        const [copying = "", sharing = ""] = programs.map(({ name }) => name);
        return [label, id, copying, sharing];
      }),
  ),
  store: table(
    { one: "Our store", other: "etcd" },
    between("csp-processes", "etcd-server", tableLines("raft", "store")),
  ),
  elections: electionsTable,
  "downtime chart": (results) =>
    downtimeChart(results)
      .map((chart) => imageOf(chart))
      .join(),
};

const LANGUAGE_SECTIONS: Sections = {
  delays: delaysTable,
  runtimes: table({ label: "Throughput", one: "Variant", other: "Original" }, () => [
    ["Go with a lock, on OS threads", SMALL, "go-os-threads", "go-mutex"],
    ["Python with a queue, on asyncio", SMALL, "python-asyncio", "python-queue"],
  ]),
  cores: table(
    { one: "Two cores", other: "One core" },
    byPair("small Raft", "small-raft/two-cores", SECOND_CORE),
    byPair("primes", "cores/computation", {
      ...SECOND_CORE,
      "TypeScript on worker threads": ["workers-2", "workers"],
      "TypeScript on the event loop": ["event-loop-2", "event-loop"],
    }),
  ),
  "one cluster": largestClusterTable,
};

const LIBRARY: Columns = { one: "goroutine-kit", other: "The other" };

const LIBRARY_SECTIONS: Sections = {
  "async goroutines": table(
    { one: "Async functions", other: "Go" },
    between("ours-async", "go-1", tableLines("channels", "against-go")),
  ),
  "channel libraries": (results) => {
    const charts = libraryCharts(results).map(
      (chart) => `**${chart.title}**\n\n${imageOf(chart, chart.description)}`,
    );
    return withCommands(charts.join("\n\n"), DRAWN);
  },
  parallel: table(LIBRARY, againstEach(tableLines("parallel", "streams"))),
  ports: table(
    { one: "Shared channels", other: "MessagePorts" },
    between("csp-worker-threads", "csp-ports", tableLines("raft", "ports")),
  ),
  threading: table(
    { ...LIBRARY, one: "Our threads" },
    againstEach(tableLines("threading", "basics")),
  ),
  everyday: table(LIBRARY, againstEach(tableLines("everyday", "tasks"))),
  workers: table(
    { ...LIBRARY, other: "piscina" },
    (results) =>
      rowsIn(results, tableLines("everyday", "workers")).map(([label, id, { programs }]) => {
        const [ours = "", piscina = ""] = programs.map(({ name }) => name);
        return [label, id, ours, piscina];
      }),
    between("ours-async", "piscina", tableLines("parallel", "mapped-calls")),
    between("ours-async", "piscina", tableLines("parallel", "fork-join")),
  ),
  tools: table({ ...LIBRARY, label: "Files hashed" }, againstEach(tableLines("weight", "tools"))),
  weight: table(LIBRARY, againstEach(tableLines("weight", "costs"))),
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
    .filter(([name]) => name !== "goroutine-kit" && isMeasured(name))
    .map((entry) => entry.join(" "));
}

function referenceRun(results: ResultSet): string {
  const { machine, versions, commit, startedAt, notices } = results;
  const { cores, cpu, memoryBytes, platform, arch } = machine;
  return [
    `- Code: goroutine-kit ${versions["goroutine-kit"]}${commit ? ` (commit ${commit.slice(0, 7)})` : ""}, measured on ${startedAt.slice(0, 10)}`,
    `- Hardware: ${cores} cores of ${cpu}, ${digits(memoryBytes / 2 ** 30)} GiB, ${platform} ${arch}`,
    `- Versions: ${measuredVersions(results).join(", ")}`,
    ...notices.map((notice) => `- ${notice}`),
  ].join("\n");
}
