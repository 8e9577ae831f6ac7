/**
 * The text around a run's charts, with which each SVG file can be read without the page.
 *
 * Invariants: a file has every warning of its run, and its setting lacks the parameters that its
 * metric ignores.
 */

import { caveatsOf } from "../../src/tools/benchmark/judge.ts";
import {
  type Parameter,
  settingsOf,
  settingText,
  valuesIn,
} from "../../src/tools/benchmark/parameters.ts";
import { sizeOf } from "../../src/tools/benchmark/report/blocks.ts";
import { coresInWords } from "../../src/tools/benchmark/report/cores.ts";
import {
  commonSetting,
  type Findings,
  type Metric,
  ruleIn,
} from "../../src/tools/benchmark/report/findings.ts";
import {
  derivedSettings,
  machineInWords,
  roundsInWords,
} from "../../src/tools/benchmark/report/origin.ts";
import { renderWarnings } from "../../src/tools/benchmark/report/summary.ts";
import { capitalized, listed } from "../../src/tools/benchmark/report/words.ts";
import type { ResultSet, SuiteResult } from "../../src/tools/benchmark/results.ts";
import type { Setting } from "../../src/tools/benchmark/row.ts";
import type { Caption } from "./charts/draw.ts";

/** What a chart shows. The page prints the legend below it. */
export interface Subject {
  readonly title: string;
  readonly legend: string;
  readonly metrics: readonly Metric[];
}

/** A longer list of values or figures is abridged. */
const MAX_LISTED = 6;

export function warningsOf(results: ResultSet): readonly string[] {
  return renderWarnings(results, (_suite, { title }) => `“${title}”`);
}

/** For example "All nodes run in one process: 256 clients. Varied: nodes (3, 5, 9)." */
export function settingOfRun(findings: Findings): string {
  const settings = settingsOf(findings.rows);
  const lists = findings.swept.map(
    (each) => `${each.label ?? each.option} (${valuesInWords(settings, each)})`,
  );
  return sentences(
    // Rows with fixed settings have no parameters, so only their conditions state them.
    settingOf(findings, findings.metrics) || (findings.presentation.fixed && findings.conditions),
    lists.length > 0 ? `Varied: ${listed(lists)}.` : "",
  );
}

function valuesInWords(settings: readonly Setting[], parameter: Parameter): string {
  const texts = valuesIn(settings, parameter)
    .toSorted((a, b) => Number(a) - Number(b) || 0)
    .map(parameter.text);
  return texts.length > MAX_LISTED
    ? `${texts.length} values from ${texts[0]} to ${texts.at(-1)}`
    : texts.join(", ");
}

/** States the parameters that have one value and affect any of these metrics. */
function settingOf({ presentation, rows }: Findings, metrics: readonly Metric[]): string {
  const ignored = metrics[0]?.ignores?.filter((key) =>
    metrics.every(({ ignores }) => ignores?.includes(key)),
  );
  return commonSetting(presentation, settingsOf(rows, presentation.fixed), ignored);
}

export function captionOf(findings: Findings, { title, legend, metrics }: Subject): Caption {
  const { results, suite, presentation, conditions, hasUsualReport } = findings;
  const rows = metrics.flatMap((metric) => metric.rows);
  const [first, ...others] = rows;
  const size = first?.size !== undefined && others.length === 0 && sizeOf(first);
  const rule = hasUsualReport && ruleIn(rows);
  const shown = { rows, metrics };
  const cores = coresInWords(results.machine, [{ presentation, rows }]);
  return {
    title,
    setting: [
      capitalized(suite.title),
      sentences(settingOf(findings, metrics), size && `${size}.`),
    ],
    warnings: [...allWarningsOf(results), ...caveatsIn(findings, metrics)],
    notes: [
      sentences(legend, rule && `A verdict rests on a ratio and its ${rule}.`),
      sentences(
        // The setting stands above the drawing, and the whole run's may not apply to this metric.
        conditions.replace(settingOf(findings, []), "").trim(),
        ...(metrics.length === 1 ? new Set(rows.map(({ note }) => note)) : []),
      ),
      sentences(cores, ...derivedSettings(shown), roundsInWords(shown)),
      originInBrief(results),
    ],
  };
}

/** Returns the caption of a chart in the paper of `npm start`. */
export function captionInPaper(
  results: ResultSet,
  { title: what, setting = "" }: SuiteResult,
  title: string,
  legend: string,
): Caption {
  return {
    title,
    setting: [capitalized(what)],
    warnings: allWarningsOf(results),
    notes: [
      legend,
      "Any margin of error is a 95% confidence interval.",
      setting,
      originInBrief(results),
    ],
  };
}

function allWarningsOf(results: ResultSet): readonly string[] {
  const failures = results.suites
    .flatMap(({ rows }) => rows.flatMap(({ programs }) => programs))
    .flatMap(({ title, outcome }) => (outcome.kind === "failed" ? `“${title}”` : []));
  if (failures.length === 0) return warningsOf(results);
  const count = failures.length === 1 ? "One measurement" : `${failures.length} measurements`;
  return [...warningsOf(results), `${count} of ${listed([...new Set(failures)])} failed.`];
}

/** Returns each caveat on the figures once, with the programs and settings that it concerns. */
function caveatsIn(findings: Findings, metrics: readonly Metric[]): readonly string[] {
  const all = metrics.flatMap(({ axes, rows }) =>
    rows.flatMap(({ programs, parameters }) =>
      programs.flatMap((program) =>
        caveatsOf(findings.presentation, program).map((caveat) => ({
          ...caveat,
          where: [findings.nameOf(program), settingText(parameters, axes)]
            .filter(Boolean)
            .join(", "),
        })),
      ),
    ),
  );
  return [...Map.groupBy(all, ({ note }) => note)].map(([note, own]) => {
    if (own[0]?.isOfProgram) return `${note}.`;
    const places = [...new Set(own.map(({ where }) => where))];
    const where = places.length > MAX_LISTED ? `${places.length} figures` : places.join("; ");
    return `${capitalized(own[0]?.status ?? "")} (${where}): ${note}.`;
  });
}

function originInBrief({ machine, versions, startedAt }: ResultSet): string {
  const software = ["Node", "goroutine-kit"].flatMap((name) =>
    versions[name] ? `${name} ${versions[name]}` : [],
  );
  return `${machineInWords(machine)} ${[...software, startedAt.slice(0, 10)].join(", ")}.`;
}

function sentences(...texts: readonly (string | false | undefined)[]): string {
  return texts.filter(Boolean).join(" ");
}
