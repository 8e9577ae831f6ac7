/** The tables of a run as Markdown and LaTeX, for a paper. */

import type { Findings } from "./findings.ts";
import { BETWEEN_TABLES, latexOf } from "./latex.ts";
import { derivedSettings, originOf } from "./origin.ts";
import { markdownTable, type Table } from "./table.ts";
import { tablesOf } from "./tables.ts";
import { capitalized } from "./words.ts";

export function toMarkdown(report: readonly Findings[]): string {
  const escaped = (text = ""): string => text.replace(/[\\`*_[\]<>&|~$]/g, "\\$&");
  const blocksOf = (table: Table): readonly string[] => [
    escaped(table.title),
    markdownTable(table, escaped),
    escaped(table.note),
  ];
  const blocks = report.flatMap((findings) => [
    ...tablesOf(findings).flatMap(blocksOf),
    // Outside a code span, pandoc would turn the two hyphens of an option into a dash.
    captionOf(findings)
      .map((line) =>
        line.startsWith("Command: ")
          ? `Command: \`\` ${findings.results.command} \`\``
          : escaped(line),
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
      (text) => `% ${text.replace(/\s+/g, " ")}`,
    );
    return [...comments, tables.map(latexOf).join(BETWEEN_TABLES)].join("\n");
  });
  return `${suites.join(BETWEEN_TABLES)}\n`;
}

function captionOf(findings: Findings): readonly string[] {
  const { suite, conditions, legend, notes, results } = findings;
  const early = results.ended === "early" ? "The run ended early." : "";
  return [
    `${capitalized(suite.title)}.`,
    conditions,
    legend,
    ...derivedSettings(findings),
    ...notes,
    early,
    ...results.notices,
    ...originOf(findings),
  ].filter(Boolean);
}
