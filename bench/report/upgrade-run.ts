/**
 * Brings a suite that an earlier release has saved into today's form, so that nothing else needs a special case. Up to
 * 0.18.0, some facts were saved only within titles and sentences. This is the only file that reads those.
 *
 * Invariant: no sample changes, and a suite of this release stays as it is.
 */

import { comparisonOf } from "../../src/tools/benchmark/judge.ts";
import { settingsOf, settingText, sweptIn } from "../../src/tools/benchmark/parameters.ts";
import { conditionsOf } from "../../src/tools/benchmark/report/findings.ts";
import type { Presentation } from "../../src/tools/benchmark/report/presentation.ts";
import { MEAN_LATENCY } from "../../src/tools/benchmark/report/uneven.ts";
import type {
  Comparison,
  ProgramResult,
  RowResult,
  SuiteResult,
} from "../../src/tools/benchmark/results.ts";
import {
  baselineName,
  type Figure,
  type Pair,
  type Setting,
  samplesBeside,
} from "../../src/tools/benchmark/row.ts";
import { IN_FLIGHT } from "../../src/tools/benchmark/work.ts";

export function upgradeSuite(saved: SuiteResult, today: Presentation): SuiteResult {
  if (saved.rows.every((row) => Object.hasOwn(row, "pairs"))) return saved;
  const settings = settingsOf(saved.rows, today.fixed);
  const swept = sweptIn(settings, today.parameters ?? []);
  const fixed = fixedSettingOf(saved);
  return {
    ...saved,
    // A sweep that lacks `sideBySide` states the conditions of its first setting only.
    ...(!saved.sideBySide &&
      today.sideBySide && { setting: conditionsOf(today, settings).join(" ") }),
    ...(fixed && { fixed }),
    rows: saved.rows.map((row) => upgradeRow(row, `, ${settingText(row.parameters, swept)}`)),
  };
}

/** Finds the setting of the named rows of a Raft suite. */
function fixedSettingOf({ name, setting = "", rows }: SuiteResult): Setting | undefined {
  if (!/^(small-)?raft/.test(name) || rows.some(({ metric }) => metric)) return undefined;
  const title = rows.find((each) => each.name === "commit-throughput")?.title ?? "";
  return {
    nodes: Number(/(\d+) nodes? run/.exec(setting)?.[1] ?? 3),
    clients: Number(/(\d+) client/.exec(title)?.[1] ?? (name === "raft" ? 256 : 1)),
    storage: setting.includes("a log on disk") ? "disk" : "memory",
  };
}

/** `suffix` is what a sweep has appended to the title. */
function upgradeRow(row: RowResult, suffix: string): RowResult {
  const size = /; ([\d,]+) [^;]+$/.exec(row.operation)?.[1]?.replaceAll(",", "");
  return {
    ...row,
    ...(size && { size: Number(size) }),
    ...(row.title.endsWith(suffix) && { metricTitle: row.title.slice(0, -suffix.length) }),
    programs: row.programs.map((program) => withMeanLatency(row, withIds(program))),
    pairs: row.comparisons.map((comparison) => pairOf(row, comparison)),
  };
}

function pairOf(row: RowResult, comparison: Comparison): Pair {
  const { verdict: _verdict, words: _words, isWithinFloor: _floor, ratio, ...pair } = comparison;
  const now = comparisonOf(row, pair)?.ratio;
  const isWider = ratio && now && ratio.high / ratio.low > (1.000001 * now.high) / now.low;
  return isWider ? { ...pair, widened: ratio } : pair;
}

function withIds(program: ProgramResult): ProgramResult {
  const [, title, version] = /^(.*) \((.*)\)$/s.exec(program.title) ?? [];
  if (title && version && program.name.endsWith(baselineName("")))
    return { ...program, baseline: { version, title } };
  const shortTitle = program.title.replace(/^goroutine-kit, /, "our ").replace(/,.*$/, "");
  // The title of a reader's Raft is the name of its file.
  const isWhole = shortTitle === program.title || program.name.startsWith("yours");
  return isWhole ? program : { shortTitle, ...program };
}

/** With several clients, a missing mean latency follows from the median times the throughput. */
function withMeanLatency({ unit, parameters }: RowResult, program: ProgramResult): ProgramResult {
  const { outcome } = program;
  if (unit !== "ms" || outcome.kind !== "measured" || samplesBeside(program, MEAN_LATENCY))
    return program;
  const clients = Number(parameters?.["clients"]);
  const inFlight = outcome.work?.find(({ what }) => what === IN_FLIGHT)?.samples ?? [];
  const samples = outcome.samples.map((ms, i) => (1_000 * ms * clients) / Number(inFlight[i]));
  if (!samples.every(Number.isFinite)) return program;
  const mean: Figure = { what: MEAN_LATENCY, unit: "us", samples };
  return { ...program, outcome: { ...outcome, beside: [...(outcome.beside ?? []), mean] } };
}
