/** The facts that a reader needs to repeat a run: its command, sources, rounds, machine and derived settings. */

import { settingText } from "../parameters.ts";
import type { Machine, ResultSet, RowResult } from "../results.ts";
import { type Figure, measuredIn, roundCounts } from "../row.ts";
import type { Findings, Metric } from "./findings.ts";
import { capitalized, listed } from "./words.ts";

const MAX_FILES = 5;

/** With more metrics, the rounds are given as one range. The CSV and JSON files have those of each. */
const MAX_METRICS = 6;

export function roundsInWords(findings: Pick<Findings, "rows" | "metrics">): string {
  const roundsOf = ({ rows }: Pick<Metric, "rows">): string => rangeText(rows.flatMap(roundCounts));
  const { metrics } = findings;
  const rounds = metrics.length > MAX_METRICS ? roundsOf(findings) : byMetric(metrics, roundsOf);
  return rounds && `Rounds: ${rounds}.`;
}

/** A run from an older release lacks some of these. */
export function originOf(findings: Findings): readonly string[] {
  const { results } = findings;
  const pinned = results.machine.pinnedCores?.join(", ");
  const { command, baseline, startedAt, machine, versions } = results;
  return [
    command ? `Command: ${command}` : "",
    commitText(results),
    baseline ? `Baseline: ${baseline}.` : "",
    roundsInWords(findings),
    `Measured at ${startedAt}.`,
    machineInWords(machine),
    pinned ? `CPUs for pinning: ${pinned}.` : "",
    `Versions: ${Object.entries(versions)
      .map((entry) => entry.join(" "))
      .join(", ")}.`,
  ].filter(Boolean);
}

export function machineInWords({ cpu, cores, platform, arch }: Machine): string {
  return `Machine: ${cpu}, ${cores} core${cores === 1 ? "" : "s"} (${platform} ${arch}).`;
}

function commitText({ commit, dirty, changedFiles = [] }: ResultSet): string {
  if (!commit) return "";
  const more =
    changedFiles.length > MAX_FILES ? ` and ${changedFiles.length - MAX_FILES} more` : "";
  if (dirty)
    return `Commit: ${commit}, with uncommitted changes in ${changedFiles.slice(0, MAX_FILES).join(", ")}${more}.`;
  return `Commit: ${commit}${dirty === false ? ", clean" : ""}.`;
}

/** For example "Election timeout: 200 ms; for “Failover”, 150 ms at 1 ms delay, 500 ms at 50 ms delay." */
export function derivedSettings({
  rows,
  metrics,
}: Pick<Findings, "rows" | "metrics">): readonly string[] {
  const kinds = new Map(rows.flatMap(derivedIn).map(({ what, unit }) => [what, unit]));
  return [...kinds].map(([what, unit]) => {
    const valueOf = (row: RowResult): string =>
      rangeText(derivedIn(row).flatMap((each) => (each.what === what ? each.samples : [])));
    const textOf = (metric: Metric): string => {
      const own = metric.rows.filter(valueOf);
      // A parameter matters if the others do not determine the value.
      const causes = metric.axes.filter((axis) => {
        const others = metric.axes.filter((each) => each !== axis);
        const rest = own.map(({ parameters }) => settingText(parameters, others));
        return new Set(own.map((row, i) => `${rest[i]} ${valueOf(row)}`)).size > new Set(rest).size;
      });
      const texts = own.map((row) =>
        [`${valueOf(row)} ${unit}`, settingText(row.parameters, causes).replaceAll(", ", " and ")]
          .filter(Boolean)
          .join(" at "),
      );
      return [...new Set(texts)].join(", ");
    };
    return `${capitalized(what)}: ${byMetric(metrics, textOf)}.`;
  });
}

function derivedIn(row: RowResult): readonly Figure[] {
  return measuredIn([row]).flatMap(({ derived = [] }) => derived);
}

function rangeText(values: readonly number[]): string {
  return values.length === 0
    ? ""
    : [...new Set([Math.min(...values), Math.max(...values)])].join(" to ");
}

/** Returns the text of the first metric, followed by the exceptions. */
function byMetric(metrics: readonly Metric[], textOf: (metric: Metric) => string): string {
  const texts = metrics.map(textOf);
  const [usual = "", ...others] = new Set(texts.filter(Boolean));
  const namesOf = (text: string): string =>
    listed(metrics.flatMap(({ title }, i) => (texts[i] === text ? `“${title}”` : [])));
  return [usual, ...others.map((text) => `for ${namesOf(text)}, ${text}`)].join("; ");
}
