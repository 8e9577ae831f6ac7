/** The page of one `npm run bench`: its result, its tables and its charts, each of which is also saved as an SVG file. */

import { existsSync, mkdirSync, mkdtempSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { settingText } from "../../src/tools/benchmark/parameters.ts";
import { programsOf } from "../../src/tools/benchmark/report/comparisons.ts";
import {
  type Findings,
  type Metric,
  verdictText,
} from "../../src/tools/benchmark/report/findings.ts";
import { derivedSettings, originOf } from "../../src/tools/benchmark/report/origin.ts";
import type { LineChart } from "../../src/tools/benchmark/report/presentation.ts";
import { resultInWords, talliesOf } from "../../src/tools/benchmark/report/result.ts";
import { renderFailures } from "../../src/tools/benchmark/report/summary.ts";
import { layoutOf, type Table } from "../../src/tools/benchmark/report/table.ts";
import { tablesOf } from "../../src/tools/benchmark/report/tables.ts";
import {
  capitalized,
  clockInWords,
  isSpeed,
  ratioText,
  slug,
  withClock,
} from "../../src/tools/benchmark/report/words.ts";
import type { RowResult } from "../../src/tools/benchmark/results.ts";
import { isPerOperation } from "../../src/tools/benchmark/row.ts";
import { isPlainRun } from "../suites/raft/two-rafts.ts";
import { besidePublished } from "./beside-published.ts";
import { captionOf, type Subject, settingOfRun, warningsOf } from "./captions.ts";
import { barsChart } from "./charts/bars.ts";
import { type Chart, standalone, withSentences } from "./charts/draw.ts";
import { colour } from "./charts/palette.ts";
import { distinctColours } from "./charts/programs.ts";
import { type Line, ratiosChart } from "./charts/ratios.ts";
import { sweepChart } from "./charts/sweep.ts";
import { sweepCharts, verdictsInWords } from "./charts/sweep-lines.ts";
import {
  type Block,
  charts,
  chartsOf,
  type Document,
  escaped,
  heading,
  list,
  notice,
  paragraph,
  table,
} from "./document/document.ts";
import { toHtml } from "./document/html.ts";
import { framed, inlinedAssets } from "./document/page.ts";
import { reportSheet, wholeStyle } from "./style.ts";

const DOTS =
  "A dot is a speed ratio, and its bar is the confidence interval. An undecided ratio is a diamond on a dashed line.";

/** The labels in the chart of a plain run have no room for this. */
const CLOCKS = "Throughput on one event loop is by CPU time, and all else by wall time.";

/** Without this, a reader of a plain run would take its finding to be about OS threads. */
const ABOUT_THREADS = paragraph(
  "These threads are async functions, like the goroutines, and not OS threads.",
);

/** Writes the page and its charts into a new folder named after the run's file, and returns the path of the page. */
export async function writeRunPage(report: readonly Findings[], runFile: string): Promise<string> {
  const stem = runFile.replace(/\.json$/, "");
  const folder = existsSync(stem) ? mkdtempSync(`${stem}-`) : stem;
  const document = runDocument(report);
  mkdirSync(folder, { recursive: true });
  for (const chart of chartsOf(document))
    writeFileSync(
      join(folder, `${chart.name}.svg`),
      standalone({ ...chart, narrowSvg: chart.svg }),
    );
  const title = [document.title, document.subtitle?.replace(/\.$/, "")].filter(Boolean).join(" · ");
  const assets = inlinedAssets(
    await wholeStyle((["paper", "charts", "run", "tables"] as const).map(reportSheet)),
  );
  const page = join(folder, "index.html");
  const body = toHtml(document);
  writeFileSync(page, framed({ title, description: title, assets, kind: "paper run", body }));
  return page;
}

export function runDocument(report: readonly Findings[]): Document {
  const { suite, results } = report[0] as Findings;
  const warnings = [...warningsOf(results), ...renderFailures(results)].map((text) =>
    notice(escaped(text)),
  );
  if (report.length === 1) {
    const [result, ...rest] = suiteBlocks(report[0] as Findings, 2);
    const about = isPlainRun(suite) ? [ABOUT_THREADS] : [];
    const blocks = [result, ...about, ...warnings, ...rest];
    return {
      title: capitalized(suite.title),
      subtitle: settingOfRun(report[0] as Findings),
      blocks,
    };
  }
  return {
    title: "Benchmark results",
    byline: escaped(`Measured on ${results.startedAt.slice(0, 10)}.`),
    blocks: [
      paragraph(escaped(results.headlines[0] ?? resultInWords(report[0] as Findings))),
      ...warnings,
      ...report.flatMap((findings) => [
        heading(2, escaped(capitalized(findings.suite.title))),
        ...suiteBlocks(findings, 3),
      ]),
    ],
  };
}

/** Returns the sentence that states the result, followed by the tables, the charts and the details of the run. */
function suiteBlocks(findings: Findings, level: 2 | 3): readonly [Block, ...Block[]] {
  const { presentation, rows, swept, sideBySide, conditions, cores, legend, notes } = findings;
  const section = (title: string, blocks: readonly Block[]): readonly Block[] =>
    blocks.length === 0 ? [] : [heading(level, escaped(title)), ...blocks];
  const paragraphs = (texts: readonly string[]): readonly Block[] =>
    texts.filter(Boolean).map((text) => paragraph(escaped(text)));
  const published = besidePublished(findings, (ratio) => [ratioText(ratio, Infinity)]);
  const sides = sideBySide?.sides;
  const metrics = findings.hasUsualReport && !published ? findings.metrics : [];
  const hasOneRatioChart = sideBySide !== undefined && swept.length === 0;
  const details = [conditions, ...derivedSettings(findings), ...originOf(findings)];
  return [
    paragraph(escaped(resultInWords(findings))),
    ...section("Results", [
      ...(published
        ? [groupedBlock(published.table), ...paragraphs([published.tally.join(" ")])]
        : []),
      ...tablesOf(findings, findings.hasUsualReport && !published).flatMap((each) => [
        tableBlock(each),
        ...paragraphs([each.note ?? ""]),
      ]),
      ...paragraphs([...notes, `${cores} ${legend}`.trim()]),
      ...(hasOneRatioChart ? ratioChart(findings, metrics, "ratios") : []),
      ...withLink(
        findings,
        {
          title: `Speed of ${sides?.join(" relative to ")}`,
          legend: `${DOTS} A ring is the mean of the published runs.${isPlainRun(findings.suite) ? ` ${CLOCKS}` : ""}`,
          metrics: speedsAmong(findings.metrics),
        },
        withQuantityBelow(
          ratiosChart(
            "ratios",
            `Speed of ${sides?.join(" relative to ")}`,
            published?.dots ?? [],
            sides,
          ),
          findings.metrics,
        ),
      ),
    ]),
    ...section(
      "Overview",
      (presentation.charts?.(rows) ?? []).flatMap((chart) =>
        lineChart(findings, chart, findings.metrics),
      ),
    ),
    ...metrics.flatMap((metric) =>
      section(metric.label, [
        ...figureCharts(findings, metric),
        ...(hasOneRatioChart ? [] : ratioChart(findings, [metric], `${slug(metric.name)}-ratios`)),
      ]),
    ),
    ...section("Details of the run", [list(...details.filter(Boolean).map(escaped))]),
  ];
}

/** The table has no caption, which would scroll out of sight with it. */
function tableBlock(source: Table): Block {
  const { head, rows } = layoutOf(source);
  const cells = rows.map((row) => row.map(escaped));
  return table("", "figures", head.map(escaped), cells, source.title && escaped(source.title));
}

/** A table with the terminal's headings. */
function groupedBlock(source: Table): Block {
  const { head, sections } = layoutOf(source, [source.head.indexOf("program")], true);
  const cells = [...sections].flatMap(([title, own]) => [
    [`**${escaped(title)}**`],
    ...own.map((row) => row.map(escaped)),
  ]);
  return table("", "figures", head.map(escaped), cells);
}

function coloursOf(findings: Findings): ReturnType<typeof distinctColours> {
  const programs = findings.rows.flatMap((row) => row.programs);
  return distinctColours(programs, (program) => findings.nameOf(program));
}

function withLink(
  findings: Findings,
  subject: Subject,
  chart: Chart | undefined,
): readonly Block[] {
  const { results, suite } = findings;
  const name = `${results.suites.length > 1 ? `${slug(suite.name)}-` : ""}${chart?.name}`;
  return charts(`${escaped(subject.legend)} [SVG file](${name}.svg)`, [
    chart && { ...chart, name, caption: captionOf(findings, subject) },
  ]);
}

function lineChart(
  findings: Findings,
  data: LineChart,
  metrics: readonly Metric[],
): readonly Block[] {
  const colourOf = coloursOf(findings);
  const series = data.series.map((each) =>
    typeof each.colour === "string" ? each : { ...each, colour: colourOf(each.colour) },
  );
  const chart = sweepChart({ ...data, series });
  const title = data.isCumulative ? data.title : `${data.title}, by ${data.x.label}`;
  // The drawing has its own title.
  return withLink(
    findings,
    { title, legend: data.caption, metrics },
    chart && { ...chart, title: "" },
  );
}

function figureCharts(findings: Findings, metric: Metric): readonly Block[] {
  const first = metric.rows[0] as RowResult;
  const what = metric.legend?.(first) ?? `${capitalized(first.operation || first.title)}.`;
  const omissions = omissionsIn(findings, metric.rows);
  if (metric.rows.length > 1)
    return sweepCharts(findings, metric, what).flatMap((chart) =>
      lineChart(findings, { ...chart, verdicts: [...(chart.verdicts ?? []), ...omissions] }, [
        metric,
      ]),
    );
  const programs = first.programs.map((program) => ({
    ...program,
    title: findings.nameOf(program),
  }));
  const colourOf = coloursOf(findings);
  const bars = barsChart(slug(metric.name), metric.title, { ...first, programs }, (program) =>
    colour(colourOf(program)),
  );
  const setUp = programs.some(({ hasSetUp }) => hasSetUp) ? [findings.setUp] : [];
  const verdicts = [...verdictsInWords(findings, [first]), ...setUp, ...omissions];
  // The heading of the section is its title.
  const subject = { title: metric.label, legend: what, metrics: [metric] };
  return withLink(findings, subject, bars && withSentences({ ...bars, title: "" }, verdicts));
}

/** Names the programs without a figure, because a chart's file is read apart from the table. */
function omissionsIn(findings: Findings, rows: readonly RowResult[]): readonly string[] {
  const missing = rows.flatMap(({ programs }) => programs.filter(({ summary }) => !summary));
  return [...Map.groupBy(missing, (program) => findings.nameOf(program))].map(([name, own]) => {
    const where = own.length < rows.length ? ` in ${own.length} of ${rows.length} settings` : "";
    const reasons = own.map(({ outcome }) =>
      outcome.kind === "cannot" ? outcome.reason : outcome.kind,
    );
    return `No figure for ${name}${where}: ${[...new Set(reasons)].join("; ")}.`;
  });
}

function ratioChart(
  findings: Findings,
  metrics: readonly Metric[],
  name: string,
): readonly Block[] {
  const tallies = talliesOf(
    findings,
    metrics.flatMap(({ rows }) => rows),
  );
  // The title names a single pair, which leaves more room for the ratios.
  const names =
    tallies.length === 1 ? tallies.flatMap(({ one, other }) => [one, other]) : undefined;
  const { matches, sides = names ?? ["the first program", "the second"] } =
    findings.sideBySide ?? {};
  const colourOf = coloursOf(findings);
  const lines = metrics.flatMap(({ rows, axes, label: title }) =>
    rows
      .filter(({ unit }) => isSpeed(unit))
      .flatMap((row) =>
        row.comparisons.flatMap((comparison): Line[] => {
          const [{ ratio }, [one, other]] = [comparison, programsOf(row, comparison)];
          if (ratio === undefined || one === undefined || !findings.hasLine(comparison)) return [];
          const match = matches?.find(
            ({ pair }) => pair.one === one.name && pair.other === comparison.other,
          );
          const parts = [
            axes.length > 0
              ? withClock(settingText(row.parameters, axes), row)
              : match
                ? title
                : clockInWords(row),
            match?.label ?? (names ? "" : `${one.title} against ${other?.title}`),
          ];
          return [
            {
              label: parts.filter(Boolean).join(", "),
              colour: colourOf(one),
              ratio,
              verdict: verdictText(row, comparison),
            },
          ];
        }),
      ),
  );
  const speed = `speed of ${sides[0]} relative to ${sides[1]}`;
  const chart = ratiosChart(name, capitalized(speed), lines);
  const drawn = speedsAmong(metrics);
  // The lines of several metrics are labelled with them.
  const title = drawn.length === 1 ? `${drawn[0]?.label}: ${speed}` : capitalized(speed);
  const subject = { title, legend: DOTS, metrics: drawn };
  return withLink(findings, subject, withQuantityBelow(chart, metrics));
}

/** Returns the metrics that a chart of ratios shows. */
function speedsAmong(metrics: readonly Metric[]): readonly Metric[] {
  return metrics.filter(({ rows }) =>
    rows.some(({ unit, comparisons }) => isSpeed(unit) && comparisons.length > 0),
  );
}

/** A ratio has no unit that could say that its times are per operation. */
function withQuantityBelow(
  chart: Chart | undefined,
  metrics: readonly Metric[],
): Chart | undefined {
  const timed = metrics.flatMap(({ rows }) => rows).filter(({ unit }) => isSpeed(unit));
  return (
    chart &&
    withSentences(
      chart,
      timed.every(isPerOperation) ? ["The ratios compare times per operation."] : [],
    )
  );
}
