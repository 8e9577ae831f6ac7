/** The charts that the paper's source can name. */

import { barsChart } from "../../bench/report/charts/bars.ts";
import { curveChart } from "../../bench/report/charts/curve.ts";
import type { Chart } from "../../bench/report/charts/draw.ts";
import { styleColourOf } from "../../bench/report/charts/programs.ts";
import { ratiosChart } from "../../bench/report/charts/ratios.ts";
import { LANGUAGES } from "../../bench/report/headlines/sentences.ts";
import { type Range, rangeText } from "../../bench/report/published-runs.ts";
import { withClock } from "../../src/tools/benchmark/report/words.ts";
import type { RowResult } from "../../src/tools/benchmark/results.ts";
import type { Ratio } from "../../src/tools/benchmark/statistics.ts";
import { complexityChart } from "../charts/complexity.ts";
import { timelineChart } from "../charts/timeline.ts";
import type { PageData } from "../page-data.ts";
import { filePairs } from "./code.ts";
import type { Facts } from "./facts.ts";

/** Returns undefined if the run lacks the results. */
type Draw = (name: string, facts: Facts) => Chart | undefined;

/** The charts of benchmark results. */
export const RUN_CHARTS: Readonly<Record<string, Draw>> = {
  "small-raft": smallRaft,
  "raft-clients": byClients,
  "cores-raft": secondCore("two-cores", "The small Raft, given a second core"),
  "cores-computation": secondCore("primes", "Counting primes, given a second core"),
};

const CODE_CHARTS: Readonly<Record<string, Draw>> = {
  "complexity-cognitive": (name, { pageData }) =>
    complexityChart(name, "Cognitive complexity", filePairs(pageData), (of) => of.cognitive),
};

export function chartNamed(name: string, facts: Facts): Chart | undefined {
  const draw = RUN_CHARTS[name] ?? CODE_CHARTS[name];
  if (draw === undefined) throw new Error(`site/paper/charts.ts has no chart named "${name}"`);
  return draw(name, facts);
}

export function timelines({ traces }: PageData): readonly Chart[] {
  return Object.entries(traces).map(([name, trace]) => {
    const chart = timelineChart(`timeline-${name}`, trace);
    return { ...chart, title: `${chart.title} (virtual time)` };
  });
}

function smallRaft(name: string, facts: Facts): Chart | undefined {
  const row = facts.row("small");
  if (row === undefined) return undefined;
  const programs = LANGUAGES.flatMap(({ language, channels, lock }) =>
    Object.entries({ channels, lock }).flatMap(([style, own]) => {
      const program = facts.program("small", own);
      return program ? { ...program, title: `${language}, ${style}` } : [];
    }),
  );
  return barsChart(
    name,
    withClock("Small Raft throughput", row),
    { ...row, programs },
    styleColourOf,
  );
}

function byClients(name: string, facts: Facts): Chart | undefined {
  const points = [1, 16, 256, 4_096].flatMap((at) => {
    const [row, ratio] = [facts.row(`full-${at}`), facts.ratio(`full-${at}`, "csp", "threads")];
    return row && ratio ? { at, ratio, text: textOf(row, ratio) } : [];
  });
  return curveChart(name, "The full Raft by clients (CPU time)", "clients", points);
}

function textOf(row: RowResult, ratio: Ratio | Range): string | undefined {
  return "verdict" in ratio ? rangeText(row, ratio) : undefined;
}

const RUNTIMES = [
  { program: "go", label: "Go", colour: "language" },
  { program: "python", label: "Python with the GIL", colour: "python" },
  { program: "free-python", label: "Python without the GIL", colour: "python" },
  { program: "event-loop", label: "TypeScript on one event loop", colour: "go" },
  { program: "workers", label: "TypeScript on worker threads", colour: "go" },
] as const;

function secondCore(row: string, title: string): Draw {
  return (name, facts) => {
    const lines = RUNTIMES.flatMap(({ program, ...line }) => {
      const [found, ratio] = [facts.row(row), facts.ratio(row, `${program}-2`, program)];
      return found && ratio ? { ...line, ratio, text: textOf(found, ratio) } : [];
    });
    return ratiosChart(name, `${title} (wall time)`, lines);
  };
}
