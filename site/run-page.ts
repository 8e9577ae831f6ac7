/** The page of one `npm run bench`: its table and its charts, each of which is also saved as an SVG file. */

import { existsSync, mkdirSync, mkdtempSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { intervalAround } from "../src/measure/statistics.ts";
import type { Metric } from "../src/measure/suite.ts";
import { renderFailures, renderWarnings } from "../src/measure/text/summary.ts";
import { capitalized, shortTitle } from "../src/measure/text/words.ts";
import {
  answerFor,
  type Findings,
  METRIC_TITLES,
  type SweepRow,
} from "../src/measure/workbench/findings.ts";
import {
  type Axis,
  nameOf,
  settingText,
  valuesIn,
  valueText,
} from "../src/measure/workbench/parameters.ts";
import { ROOT } from "../src/tools/root.ts";
import { wholeStyle } from "./build/assets.ts";
import { barsChart } from "./charts/bars.ts";
import { type Chart, standalone } from "./charts/draw.ts";
import type { ColourName } from "./charts/palette.ts";
import { ratiosChart } from "./charts/ratios.ts";
import { idiomColourOf } from "./charts/subjects.ts";
import { type Series, sweepChart } from "./charts/sweep.ts";
import {
  type Block,
  charts,
  chartsOf,
  type Document,
  escaped,
  heading,
  notice,
  paragraph,
  table,
} from "./document/document.ts";
import { toHtml } from "./document/html.ts";
import { layout } from "./layout/layout.ts";

/** Writes the page and its charts into a new folder named after the run's file, and returns the path of the page. */
export async function writeRunPage(findings: Findings, runFile: string): Promise<string> {
  const document = runDocument(findings);
  const stem = runFile.replace(/\.json$/, "");
  const folder = existsSync(stem) ? mkdtempSync(`${stem}-`) : stem;
  mkdirSync(folder, { recursive: true });
  for (const { name, svg } of chartsOf(document))
    writeFileSync(join(folder, `${name}.svg`), standalone({ svg }));
  const { title } = document;
  const inlined = { style: await wholeStyle(ROOT), script: "" };
  const page = {
    file: "index.html",
    title,
    description: title,
    kind: "paper",
    body: toHtml(document),
    inlined,
  };
  writeFileSync(join(folder, page.file), layout(page));
  return join(folder, page.file);
}

export function runDocument(findings: Findings): Document {
  const { lineup, results, swept } = findings;
  const { machine, startedAt, versions } = results;
  const [head = [], ...body] = findings.table.cells.map((cells) => cells.map(escaped));
  const figures = [
    table(escaped(findings.legend), "figures", head, body),
    ...findings.notes.map((note) => paragraph(escaped(note))),
  ];
  const sections = findings.metrics.flatMap((metric) => {
    const blocks = [
      ...figureCharts(findings, metric),
      ...(swept.length === 0 ? [] : ratioChart(findings, [metric], `${metric}-ratios`)),
    ];
    return blocks.length === 0 ? [] : [heading(2, METRIC_TITLES[metric]), ...blocks];
  });
  return {
    title: capitalized(lineup.title),
    byline: escaped(
      `Measured on ${startedAt.slice(0, 10)}, on ${machine.cores} cores of ${machine.cpu}, with Node ${versions["Node"]}.`,
    ),
    blocks: [
      paragraph(escaped(findings.conditions)),
      ...[...renderWarnings(results), ...renderFailures(results)].map((text) =>
        notice(escaped(text)),
      ),
      ...(swept.length === 0
        ? [
            heading(2, "Summary"),
            ...figures,
            ...ratioChart(findings, findings.metrics, "ratios"),
            ...sections,
          ]
        : [...sections, heading(2, "All results"), ...figures]),
    ],
  };
}

function withLink(caption: string, chart: Chart | undefined): readonly Block[] {
  return charts(`${escaped(caption)} [SVG file](${chart?.name}.svg)`, [chart]);
}

const MAX_MERGED = 4;
const COLOURS: readonly ColourName[] = ["go", "threads", "leader", "language", "python", "library"];

/**
 * The parameter with the most values is the horizontal axis. Each combination of the others gets its own colour, or its
 * own chart if there are too many or the colours already stand for programs.
 */
function figureCharts(findings: Findings, metric: Metric): readonly Block[] {
  const rows = findings.rowsOf(metric);
  const first = rows[0] as SweepRow;
  const valuesOf = (axis: Axis): readonly number[] =>
    valuesIn(
      rows.map(({ parameters }) => parameters),
      axis,
    ).toSorted((a, b) => a - b);
  const [axis, ...others] = findings
    .axesOf(metric)
    .toSorted((a, b) => valuesOf(b).length - valuesOf(a).length);
  const what =
    metric === "throughput"
      ? `Commits per second of ${first.clock === "wall" ? "wall" : "CPU"} time.`
      : `${capitalized(first.operation)}.`;
  if (axis === undefined) {
    const subjects = first.subjects.map((subject) => ({ ...subject, title: shortTitle(subject) }));
    const bars = barsChart(metric, METRIC_TITLES[metric], { ...first, subjects }, idiomColourOf);
    // The heading of the section is its title.
    return withLink(what, bars && { ...bars, title: "" });
  }
  const panelOf = ({ parameters }: SweepRow): string => settingText(parameters, others);
  const panels = [...new Set(rows.map(panelOf))].map((panel) => {
    const own = rows
      .filter((row) => panelOf(row) === panel)
      .sort((a, b) => a.parameters[axis] - b.parameters[axis]);
    return { panel, series: seriesOf(findings, own, axis) };
  });
  const merged = panels.flatMap(({ panel, series }, i) =>
    series.map(
      (each): Series => ({
        ...each,
        label: `${each.label}, ${panel}`,
        colour: COLOURS[i] ?? "ink",
      }),
    ),
  );
  const isMerged =
    findings.lineup.matches.length === 1 && panels.length > 1 && panels.length <= MAX_MERGED;
  return (isMerged ? [{ panel: "", series: merged }] : panels).flatMap(({ panel, series }) => {
    const chart = sweepChart({
      name: `${metric} by ${nameOf(axis)} ${panel}`
        .trim()
        .replaceAll(".", "_")
        .replace(/\W+/g, "-"),
      title: [METRIC_TITLES[metric], panel].filter(Boolean).join(", "),
      axis: nameOf(axis),
      values: valuesOf(axis).map((value) => valueText(axis, value)),
      unit: first.unit,
      series,
    });
    // The drawing has its own title.
    return withLink(
      `${what} Error bars are 95% confidence intervals.`,
      chart && { ...chart, title: "" },
    );
  });
}

function seriesOf(
  { lineup: { matches } }: Findings,
  rows: readonly SweepRow[],
  axis: Axis,
): readonly Series[] {
  return matches.flatMap(({ pair }, match) =>
    [pair.one, pair.other].map((name, side) => {
      const subjectIn = (row: SweepRow | undefined) =>
        row?.subjects.find((subject) => subject.name === name);
      const points = rows.flatMap((row) => {
        const { outcome, summary } = subjectIn(row) ?? {};
        if (outcome?.kind !== "measured" || summary === undefined || summary.mean <= 0) return [];
        const { mean } = summary;
        return {
          at: valueText(axis, row.parameters[axis]),
          mean,
          low: mean,
          high: mean,
          ...intervalAround(outcome.samples),
        };
      });
      const colour = COLOURS[matches.length === 1 ? side : match] ?? "ink";
      return {
        label: shortTitle(subjectIn(rows[0]) ?? { title: name }),
        colour,
        isDashed: side === 1,
        points,
      };
    }),
  );
}

function ratioChart(
  findings: Findings,
  metrics: readonly Metric[],
  name: string,
): readonly Block[] {
  const { matches, sides } = findings.lineup;
  const lines = metrics.flatMap((metric) =>
    matches.flatMap(({ label, pair }, match) =>
      findings.rowsOf(metric).flatMap((row) => {
        const { ratio, verdict } = answerFor(row, pair) ?? {};
        const where = settingText(row.parameters, findings.axesOf(metric)) || METRIC_TITLES[metric];
        if (ratio === undefined) return [];
        return {
          label: [where, label].filter(Boolean).join(", "),
          colour: COLOURS[match] ?? "ink",
          ratio,
          isUndecided: verdict === "noisy",
        };
      }),
    ),
  );
  const chart = ratiosChart(
    name,
    `Speed of ${sides[0]} relative to ${sides[1]}`,
    `faster than ${sides[1]}`,
    lines,
  );
  return withLink("A dot is a speed ratio, and its bar is the confidence interval.", chart);
}
