/** The side-by-side table of a workbench run, for the terminal. */

import { wrapLine } from "../../tools/wrap.ts";
import { capitalized } from "../text/words.ts";
import type { Findings, Line } from "./findings.ts";
import { nameOf, settingText, valueText } from "./parameters.ts";

/** A way to arrange the lines: each is under the heading of its section, and starts with its labels. */
interface Layout {
  readonly head: readonly string[];
  sectionOf(line: Line): readonly string[];
  labelsOf(line: Line): readonly string[];
}

/** Returns the table in the most compact layout that fits `width`, or an empty string if there are no figures. */
export function renderTable(findings: Findings, width: number): string {
  const { swept, lines } = findings;
  if (lines.length === 0) return "";
  const settingOf = ({ parameters, axes }: Line): string => settingText(parameters, axes);
  const byMetric: Layout = {
    head: swept.map(nameOf),
    sectionOf: ({ metric, label }) => [metric, label],
    labelsOf: ({ parameters, axes }) =>
      swept.map((axis) => (axes.includes(axis) ? valueText(axis, parameters[axis]) : "")),
  };
  const bySetting: Layout = {
    head: [""],
    sectionOf: (line) => [line.label, settingOf(line)],
    labelsOf: ({ metric }) => [metric],
  };
  const stacked: Layout = {
    head: [],
    sectionOf: (line) => [line.metric, line.label, settingOf(line)],
    labelsOf: () => [],
  };
  const layouts = swept.length === 0 ? [bySetting, stacked] : [byMetric, bySetting, stacked];
  const tables = layouts.map((layout) => render(findings, layout, width));
  return (
    tables.find((table) => table.every(({ length }) => length <= width)) ??
    tables.at(-1) ??
    []
  ).join("\n");
}

function render(
  { head, lines, swept }: Findings,
  layout: Layout,
  width: number,
): readonly string[] {
  const sections = new Map<string, string[][]>();
  for (const line of lines) {
    const title = capitalized(layout.sectionOf(line).filter(Boolean).join(", "));
    sections.set(title, [
      ...(sections.get(title) ?? []),
      [...layout.labelsOf(line), ...line.cells],
    ]);
  }
  const top = [...layout.head, ...head];
  const all = [top, ...[...sections.values()].flat()];
  const widths = top.map((_, i) => Math.max(...all.map((cells) => cells[i]?.length ?? 0)));
  const indent = sections.size === 1 && sections.has("") ? "" : " ";
  const isText = (column: number): boolean => top[column] === "" || column === top.length - 1;
  const aligned = (cells: readonly string[]): string =>
    (
      indent +
      cells.map((cell, i) => cell[isText(i) ? "padEnd" : "padStart"](widths[i] ?? 0)).join("  ")
    ).trimEnd();
  const body = [...sections].flatMap(([title, rows], i) => [
    ...(i > 0 && swept.length > 0 ? [""] : []),
    ...(title === "" ? [] : wrapLine(title, width, "")),
    ...rows.map(aligned),
  ]);
  return [aligned(top), ...body];
}
