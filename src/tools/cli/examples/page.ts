/** Formats the list of examples, and a single example with its programs. */

import { wrapLine, wrapText } from "../../wrap.ts";
import type { Example, Program } from "./catalogue.ts";
import { type Paint, type Panel, renderPanels, type Section } from "./columns.ts";
import type { Outcome } from "./runner.ts";

/** A program, and its outcome if it was run. */
export interface ProgramRun {
  readonly program: Program;
  readonly outcome?: Outcome;
}

/** The terminal to format for. */
interface Paper {
  readonly width: number;
  readonly paint: Paint;
}

/**
 * The list: by chapter, a block for each example with its number, name, description and section of the paper.
 */
export function renderList(examples: readonly Example[], { width, paint }: Paper): string {
  const blocks = examples.map(({ number, name, chapter, shows, paper }, i) =>
    [
      ...(chapter === (examples[i - 1]?.chapter ?? "")
        ? []
        : [`${i === 0 ? "" : "\n"}${paint.rule(chapter)}`]),
      `${number}  ${paint.label(name)}`,
      ...indented(shows, width),
      ...(paper === undefined ? [] : indented(`Paper: ${paper}`, width)),
    ].join("\n"),
  );
  return `${blocks.join("\n")}\n`;
}

const MARGIN = "    ";

function indented(text: string, width: number): string[] {
  return wrapLine(MARGIN + text, width, MARGIN);
}

/** One example: its description, its programs side by side, and its notes. */
export function renderExample(
  { number, title, shows, paper, notes }: Example,
  runs: readonly ProgramRun[],
  part: "all" | "source" | "output",
  { width, paint }: Paper,
): string {
  const panels = runs.map((run) => panelOf(run, part));
  const above = paper === undefined ? [shows] : [shows, `Paper: ${paper}`];
  return [
    [paint.label(`${number} ${title}`), ...above.map((text) => wrapText(text, width))].join("\n"),
    renderPanels(panels, width, paint).trimEnd(),
    ...notes.map((note) => wrapText(note, width)),
  ]
    .join("\n\n")
    .concat("\n");
}

function panelOf({ program, outcome }: ProgramRun, part: "all" | "source" | "output"): Panel {
  const { file, source } = program;
  if (part === "source") return [{ label: file, text: source }];
  const prints = outputOf(program, outcome);
  if (part === "output") return [{ ...prints, label: `${file} ${prints.label}` }];
  return [{ label: file, text: source }, prints];
}

function outputOf({ recorded }: Program, outcome: Outcome | undefined): Section {
  if (outcome?.kind === "ended") return { label: "prints", text: outcome.text };
  const why = outcome === undefined ? "not run" : `${outcome.what} is not installed`;
  return { label: `${why}; recorded output:`, text: recorded };
}
