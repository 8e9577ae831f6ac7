/**
 * A table as LaTeX that needs no package and fits the text width of an article at 10, 11 or 12 points. To fit, it moves
 * labels into headings, takes a smaller font, and finally wraps its widest columns.
 */

import { sum } from "../statistics.ts";
import { definitionsFor, latexText, shownByLatex } from "./latex-text.ts";
import { type Layout, layoutOf, type Table } from "./table.ts";

/** The text width in ems of each font size. */
const TEXT_EMS = { small: 35.5, footnotesize: 38.5, scriptsize: 42, tiny: 48 } as const;
const GAP_EMS = 0.8;
/** A tabular cannot cross a page, so a longer one is continued in another. */
const MAX_LINES = 32;

/** A ratio such as "0.80x (0.79 to 0.82)" gets a multiplication sign. */
function cellText(cell: string): string {
  return latexText(cell.replace(/^([\d.,]+)x(?= \([\d.,]+ to )/, "$1×"));
}

/** Upper bounds for the widths of Computer Modern. Other characters take at most 0.84 em. */
const CHARACTER_EMS: readonly (readonly [RegExp, number])[] = [
  [/[il.,:;']/, 0.28],
  [/[ fj-]/, 0.34],
  [/[rst()]/, 0.4],
  [/[cez]/, 0.45],
  [/[\d/ago]/, 0.5],
  [/[bdhknpquvy]/, 0.56],
  [/[MW]/, 1.03],
];

function emsOf(text: string): number {
  return sum(
    Array.from(
      shownByLatex(text),
      (sign) => CHARACTER_EMS.find(([signs]) => signs.test(sign))?.[1] ?? 0.84,
    ),
  );
}

/** Returns the width of each column if cells wider than `capEms` wrap between words. */
function widthsOf(
  { head, rows }: Layout,
  capEms: number = Number.POSITIVE_INFINITY,
): readonly number[] {
  const widthOf = (cell = ""): number =>
    Math.max(Math.min(capEms, emsOf(cell)), ...shownByLatex(cell).split(" ").map(emsOf));
  return head.map((_, i) => Math.max(...[head, ...rows].map((cells) => widthOf(cells[i]))));
}

const totalOf = (widths: readonly number[]): number => sum(widths) + GAP_EMS * (widths.length - 1);

interface Fit {
  readonly layout: Layout;
  readonly size: keyof typeof TEXT_EMS;
  readonly capEms?: number;
}

function fitOf(table: Table): Fit {
  const layouts = (table.folds ?? [[]]).map((folded) => layoutOf(table, folded));
  const caps = Array.from({ length: 30 }, (_, i) => 30 - i);
  const fits: readonly Fit[] = [
    ...layouts.flatMap((layout) =>
      (["small", "footnotesize"] as const).map((size) => ({ layout, size })),
    ),
    ...(["footnotesize", "scriptsize", "tiny"] as const).flatMap((size) =>
      caps.map((capEms) => ({ layout: layouts.at(-1) as Layout, size, capEms })),
    ),
  ];
  return (
    fits.find(({ layout, size, capEms }) => totalOf(widthsOf(layout, capEms)) <= TEXT_EMS[size]) ??
    (fits.at(-1) as Fit)
  );
}

export function latexOf(table: Table): string {
  const { layout, size, capEms } = fitOf(table);
  const [widths, natural] = [widthsOf(layout, capEms), widthsOf(layout)];
  const paragraph = (ems: number): string => `p{${ems.toFixed(2)}em}`;
  const wraps = widths.map((ems, i) => ems < (natural[i] as number));
  const columns = widths.map((ems, i) =>
    wraps[i] ? paragraph(ems) : layout.isText[i] ? "l" : "r",
  );
  // \raggedright redefines the usual end of a row.
  const end = wraps.at(-1) ? "\\tabularnewline" : "\\\\";
  const ragged = (i: number): string =>
    wraps[i] ? `\\ragged${layout.isText[i] ? "right" : "left"} ` : "";
  const line = (cells: readonly string[]): string =>
    `${cells.map((cell, i) => ragged(i) + cellText(cell)).join(" & ")} ${end}`;
  const heading = (text = ""): readonly string[] => {
    const column = emsOf(text) < 0.9 * TEXT_EMS[size] ? "l" : paragraph(TEXT_EMS[size]);
    const content = `\\rule{0pt}{2.6ex}\\textit{${latexText(text)}}`;
    return text ? [`\\multicolumn{${columns.length}}{@{}${column}@{}}{${content}} \\\\`] : [];
  };
  const heightOf = (cells: readonly string[]): number =>
    Math.max(...cells.map((cell, i) => Math.ceil(emsOf(cell) / (widths[i] as number))));
  const parts: string[][] = [];
  let room = 0;
  for (const [title, rows] of layout.sections)
    for (const [i, cells] of rows.entries()) {
      const above = i === 0 || room <= 0 ? heading(title) : [];
      if (room <= 0) {
        parts.push([]);
        room = MAX_LINES;
      }
      parts.at(-1)?.push(...above, line(cells));
      room -= above.length * Math.ceil(emsOf(title) / TEXT_EMS[size]) + heightOf(cells);
    }
  const start = [
    `\\noindent{\\${size}\\setlength{\\tabcolsep}{${GAP_EMS / 2}em}%`,
    `\\begin{tabular}{@{}${columns.join("")}@{}}`,
    ...heading(table.title),
  ];
  const top = [...start, "\\hline", line(layout.head), "\\hline"];
  const tabulars = parts
    .map((body) => [...top, ...body, "\\hline", "\\end{tabular}}"].join("\n"))
    .join(BETWEEN_TABLES);
  return [...definitionsFor(tabulars), tabulars].join("\n");
}

/** Unlike `\medskip`, `\vspace` is allowed within a `\resizebox`. */
export const BETWEEN_TABLES = "\n\\par\\vspace{1em}\n";
