/** The tables of a run as Markdown and LaTeX, for a paper. */

import { markdownCode, markdownLine, markdownText } from "../../escape.ts";
import type { Findings } from "./findings.ts";
import { BETWEEN_TABLES, latexOf } from "./latex.ts";
import { latexComment } from "./latex-text.ts";
import { noticesOf } from "./notices.ts";
import { derivedSettings, originOf } from "./origin.ts";
import { markdownTable, type Table } from "./table.ts";
import { tablesOf } from "./tables.ts";
import { capitalized } from "./words.ts";

export function toMarkdown(report: readonly Findings[]): string {
  const blocksOf = (table: Table): readonly string[] => [
    markdownLine(table.title ?? ""),
    markdownTable(table, markdownText),
    markdownLine(table.note ?? ""),
  ];
  const blocks = report.flatMap((findings) => [
    ...tablesOf(findings).flatMap(blocksOf),
    // Outside a code span, pandoc would turn the two hyphens of an option into a dash.
    captionOf(findings)
      .map((line) =>
        line.startsWith("Command: ")
          ? `Command: ${markdownCode(findings.results.command ?? "")}`
          : markdownLine(line),
      )
      .join("\n"),
  ]);
  return `${blocks.filter(Boolean).join("\n\n")}\n`;
}

/** Returns tabulars for `\input`. The caption is in comments above them. */
export function toLatex(report: readonly Findings[]): string {
  const suites = report.map((findings) => {
    const tables = tablesOf(findings);
    const comments = [...captionOf(findings), ...tables.flatMap(({ note }) => note ?? [])].map(
      latexComment,
    );
    return [...comments, tables.map(latexOf).join(BETWEEN_TABLES)].join("\n");
  });
  return `${suites.join(BETWEEN_TABLES)}\n`;
}

function captionOf(findings: Findings): readonly string[] {
  const { suite, conditions, cores, legend, notes, results } = findings;
  const early = results.ended === "early" ? "The run ended early." : "";
  return [
    `${capitalized(suite.title)}.`,
    conditions,
    cores,
    legend,
    ...derivedSettings(findings),
    ...notes,
    early,
    ...noticesOf(results),
    ...originOf(findings),
  ].filter(Boolean);
}
