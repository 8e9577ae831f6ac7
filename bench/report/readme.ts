/** The tables of the README. */

import { fullRafts } from "../../src/tools/benchmark/raft/full-rafts.ts";
import { raftSweep } from "../../src/tools/benchmark/raft/sweep.ts";
import { rowIn } from "../../src/tools/benchmark/report/comparisons.ts";
import { Findings } from "../../src/tools/benchmark/report/findings.ts";
import { renderTable } from "../../src/tools/benchmark/report/table.ts";
import { tablesOf } from "../../src/tools/benchmark/report/tables.ts";
import type { ResultSet } from "../../src/tools/benchmark/results.ts";
import { type Line, pairTable, type Sections } from "./tables.ts";

const TERMINAL_COLUMNS = 100;

/** Prints the rows of a plain `npm run bench` as that command does. The reference run has them under the same names. */
function benchOutput(results: ResultSet): string {
  const suite = raftSweep(fullRafts());
  const rows = suite.plan("brief", "main").flatMap(({ name, metric = name }) => {
    const row = rowIn(results.suites, `${suite.name}/${name}`);
    return row === undefined ? [] : { ...row, metric };
  });
  const findings = new Findings(results, { name: suite.name, title: suite.title, rows }, suite);
  const tables = tablesOf(findings).map((table) => renderTable(table, TERMINAL_COLUMNS));
  return ["```text", ...tables, "```"].join("\n");
}

const LIBRARIES: readonly Line[] = [
  ["Round trip, against ts-chan", "channels/ping-pong", "ours-async", "ts-chan-unsafe"],
  ["`select`, against ts-chan", "channels/select-2", "ours-async", "ts-chan-unsafe"],
  ["Call under a concurrency limit, against p-limit", "everyday/limit", "ours", "p-limit"],
  ["Map of 4 items, against p-map", "everyday/map-small", "ours", "p-map"],
  [
    "1 MB transferred to a worker and back, against piscina",
    "everyday/echo-transfer",
    "ours-worker",
    "piscina-worker",
  ],
  [
    "Gzipped bundle with `select`, against ts-chan",
    "weight/bundle-select",
    "goroutine-kit",
    "ts-chan",
  ],
];

export const README_SECTIONS: Sections = {
  rafts: benchOutput,
  figures: (results) =>
    pairTable(results, ["Benchmark", "goroutine-kit", "The other library"], LIBRARIES, "library"),
};
