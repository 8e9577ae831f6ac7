/** The page of one `npm run bench`: its table and its charts, each of which is also saved as an SVG file. */

import { existsSync, mkdirSync, mkdtempSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { settingText } from "../src/measure/parameters.ts";
import { sweepCharts } from "../src/measure/report/charts.ts";
import { type Findings, type Metric, subjectsOf } from "../src/measure/report/findings.ts";
import { derivedSettings, originOf } from "../src/measure/report/origin.ts";
import type { LineChart } from "../src/measure/report/presentation.ts";
import { renderFailures, renderWarnings } from "../src/measure/report/summary.ts";
import { layoutOf } from "../src/measure/report/table.ts";
import { tablesOf } from "../src/measure/report/tables.ts";
import {
  capitalized,
  clockInWords,
  isSpeed,
  slug,
  withClock,
} from "../src/measure/report/words.ts";
import type { RowResult } from "../src/measure/results.ts";
import { ROOT } from "../src/tools/root.ts";
import { wholeStyle } from "./build/assets.ts";
import { barsChart } from "./charts/bars.ts";
import { type Chart, standalone } from "./charts/draw.ts";
import { type Line, ratiosChart } from "./charts/ratios.ts";
import { colourNameOf } from "./charts/subjects.ts";
import { sweepChart } from "./charts/sweep.ts";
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
export async function writeRunPage(report: readonly Findings[], runFile: string): Promise<string> {
  const document = runDocument(report);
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

export function runDocument(report: readonly Findings[]): Document {
  const { suite, results } = report[0] as Findings;
  const { machine, startedAt, versions } = results;
  return {
    title: report.length > 1 ? "Benchmark results" : capitalized(suite.title),
    byline: escaped(
      `Measured on ${startedAt.slice(0, 10)}, on ${machine.cores} cores of ${machine.cpu}, with Node ${versions["Node"]}.`,
    ),
    blocks: [
      ...[...renderWarnings(results), ...renderFailures(results)].map((text) =>
        notice(escaped(text)),
      ),
      ...report.flatMap(suiteBlocks),
    ],
  };
}

function suiteBlocks(findings: Findings): readonly Block[] {
  const { presentation, rows, swept, sideBySide, results, suite } = findings;
  const isOneOfMany = results.suites.length > 1;
  const section = (title: string, blocks: readonly Block[]): readonly Block[] =>
    blocks.length === 0 ? [] : [heading(isOneOfMany ? 3 : 2, escaped(title)), ...blocks];
  const figures = [
    ...tablesOf(findings).map((each, i) => {
      const { head, rows: body } = layoutOf(each);
      const caption = [each.title && `${each.title}.`, each.note, i === 0 && findings.legend]
        .filter(Boolean)
        .join(" ");
      return table(
        escaped(caption),
        "figures",
        head.map(escaped),
        body.map((cells) => cells.map(escaped)),
      );
    }),
    ...[...derivedSettings(findings), ...findings.notes, ...originOf(findings)].map((note) =>
      paragraph(escaped(note)),
    ),
  ];
  const metrics = findings.hasUsualReport ? findings.metrics : [];
  const hasSummary = sideBySide !== undefined && swept.length === 0;
  const drawings = [
    ...section(
      "Overview",
      (presentation.charts?.(rows) ?? []).flatMap((chart) => lineChart(findings, chart)),
    ),
    ...metrics.flatMap((metric) =>
      section(metric.label, [
        ...figureCharts(findings, metric),
        ...(hasSummary ? [] : ratioChart(findings, [metric], `${slug(metric.name)}-ratios`)),
      ]),
    ),
  ];
  return [
    ...(isOneOfMany ? [heading(2, escaped(capitalized(suite.title)))] : []),
    paragraph(escaped(findings.conditions)),
    ...(hasSummary
      ? [
          ...section("Summary", [...figures, ...ratioChart(findings, metrics, "ratios")]),
          ...drawings,
        ]
      : [...drawings, ...section("All results", figures)]),
  ];
}

function withLink(
  { results, suite }: Findings,
  caption: string,
  chart: Chart | undefined,
): readonly Block[] {
  const name = `${results.suites.length > 1 ? `${suite.name}-` : ""}${chart?.name}`;
  return charts(`${escaped(caption)} [SVG file](${name}.svg)`, [chart && { ...chart, name }]);
}

function lineChart(findings: Findings, data: LineChart): readonly Block[] {
  const chart = sweepChart(data);
  // The drawing has its own title.
  return withLink(findings, data.caption, chart && { ...chart, title: "" });
}

function figureCharts(findings: Findings, metric: Metric): readonly Block[] {
  const first = metric.rows[0] as RowResult;
  const what = metric.legend?.(first) ?? `${capitalized(first.operation || first.title)}.`;
  if (metric.rows.length > 1)
    return sweepCharts(findings, metric, what).flatMap((chart) => lineChart(findings, chart));
  const subjects = first.subjects.map((subject) => ({
    ...subject,
    title: findings.nameOf(subject),
  }));
  const bars = barsChart(slug(metric.name), metric.title, { ...first, subjects });
  // The heading of the section is its title.
  return withLink(findings, what, bars && { ...bars, title: "" });
}

function ratioChart(
  findings: Findings,
  metrics: readonly Metric[],
  name: string,
): readonly Block[] {
  const { matches, sides = ["the first program", "the second"] } = findings.sideBySide ?? {};
  const lines = metrics.flatMap(({ rows, axes, label: title }) =>
    rows
      .filter(({ unit }) => isSpeed(unit))
      .flatMap((row) =>
        row.answers.flatMap((answer): Line[] => {
          const [{ ratio, verdict }, [one, other]] = [answer, subjectsOf(row, answer)];
          if (ratio === undefined || one === undefined || !findings.hasLine(answer)) return [];
          const match = matches?.find(
            ({ pair }) => pair.one === one.name && pair.other === answer.other,
          );
          const parts = [
            axes.length > 0
              ? withClock(settingText(row.parameters, axes), row)
              : match
                ? title
                : clockInWords(row),
            match?.label ?? `${one.title} against ${other?.title}`,
          ];
          return [
            {
              label: parts.filter(Boolean).join(", "),
              colour: colourNameOf(one),
              ratio,
              isUndecided: verdict === "noisy",
            },
          ];
        }),
      ),
  );
  const chart = ratiosChart(
    name,
    `Speed of ${sides[0]} relative to ${sides[1]}`,
    `faster than ${sides[1]}`,
    lines,
  );
  return withLink(
    findings,
    "A dot is a speed ratio, and its bar is the confidence interval.",
    chart,
  );
}
