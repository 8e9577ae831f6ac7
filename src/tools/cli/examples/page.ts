/** Formats the list of examples, and a single example with its programs. */

import { posix } from "node:path";
import { wrapLine, wrapText } from "../../wrap.ts";
import { type Example, mapLinks, type Program, titleWithStyle } from "./catalogue.ts";
import { columnsFor, type Paint, type Panel, renderPanels, type Section } from "./columns.ts";
import type { Outcome } from "./runner.ts";
import { openingOf, type Step } from "./steps.ts";

/** A program, and its outcome if it was run. */
export interface ProgramRun {
  readonly program: Program;
  readonly outcome?: Outcome;
}

/** The terminal to format for. */
interface Screen {
  readonly width: number;
  readonly paint: Paint;
}

/**
 * The list: by chapter, a block for each example with its number, name, description and section of the paper.
 */
export function renderList(examples: readonly Example[], { width, paint }: Screen): string {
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

/** What to show of an example. */
export interface View {
  readonly runs: readonly ProgramRun[];
  readonly steps: readonly Step[];
  readonly part: "all" | "source" | "output";
  /** True if the reader chose the languages. Four then share a row if they fit. */
  readonly isChosen: boolean;
}

/** One example: how its styles differ, its programs side by side and step by step, and its remaining notes. */
export function renderExample(example: Example, view: View, screen: Screen): string {
  const { number, title, shows, paper, folder } = example;
  const wrapped = (text: string): string => wrapText(text, screen.width);
  const [difference, ...notes] = example.notes.map((note) => wrapped(withPaths(note, folder)));
  const above = paper === undefined ? [shows] : [shows, `Paper: ${paper}`];
  const blocks = [
    [screen.paint.label(`${number} ${title}`), ...above.map(wrapped)].join("\n"),
    ...(difference === undefined ? [] : [difference]),
    ...groupsOf(view, screen.width).flatMap((runs) => renderGroup(runs, view, screen)),
    ...notes,
    ...(view.isChosen ? [] : [wrapped(LANG_HINT)]),
  ];
  return `${blocks.map((block) => block.trimEnd()).join("\n\n")}\n`;
}

const LANG_HINT =
  "To choose the columns, add --lang with any of ts, threads, go and py. For example, --lang ts,go shows the channel style in TypeScript beside Go.";

/** A terminal cannot follow a link, so its text is followed by the path of its target. */
function withPaths(note: string, folder: string): string {
  return mapLinks(note, (text, href) => {
    const target = /^\w+:/.test(href) ? href : posix.join("examples", folder, href);
    return `${text} (${target})`;
  });
}

/** Returns the programs that stand side by side: the two in TypeScript, then Go and Python, unless the reader chose others. */
function groupsOf({ runs, isChosen }: View, width: number): (readonly ProgramRun[])[] {
  if (isChosen && (runs.length < 4 || columnsFor(4, width) === 4)) return [runs];
  const isTypeScript = ({ program }: ProgramRun): boolean => program.file.endsWith(".ts");
  const groups = [runs.filter(isTypeScript), runs.filter((run) => !isTypeScript(run))];
  return groups.filter((group) => group.length > 0);
}

function renderGroup(runs: readonly ProgramRun[], { steps, part }: View, screen: Screen): string[] {
  const programs = runs.map(({ program }) => program);
  const titles = programs.map(({ language }) => titleWithStyle(language));
  const outputs = runs.map((run): Panel => [outputOf(run)]);
  return [
    screen.paint.label(wrapText(`== ${titles.join(" | ")}`, screen.width)),
    ...(part === "output" ? [] : renderSources(programs, steps, screen)),
    ...(part === "source" ? [] : [renderPanels(outputs, screen.width, screen.paint)]),
  ];
}

/** A single program has nothing to be aligned with, so it is printed in one piece. */
function renderSources(
  programs: readonly Program[],
  steps: readonly Step[],
  { width, paint }: Screen,
): string[] {
  const [first] = programs;
  if (first !== undefined && programs.length === 1)
    return [renderPanels([[{ label: first.file, text: first.source }]], width, paint)];
  const isStacked = columnsFor(programs.length, width) === 1;
  return steps.flatMap(({ text, title, code }, i) => {
    const sections = programs.map(({ file, source, language }) => ({
      label: file,
      text: (i === 0 ? openingOf(source) : "") + (code[language.name] ?? ""),
    }));
    if (sections.every((section) => section.text === "")) return [];
    const panels = (isStacked ? distinct(sections) : sections).map((section): Panel => [section]);
    const note = text === "" ? "" : `${paint.label(wrapText(text, width))}\n`;
    const listing = renderPanels(panels, width, paint);
    return [...(title === undefined ? [] : [paint.label(`-- ${title}`)]), note + listing];
  });
}

/** For programs that stand one below the other: leaves out those without code, and shows identical code only once. */
function distinct(sections: readonly Section[]): Section[] {
  const texts = new Set(sections.map(({ text }) => text).filter((text) => text !== ""));
  return [...texts].map((text) => {
    const files = sections.filter((section) => section.text === text).map(({ label }) => label);
    return { label: files.join(" and "), text };
  });
}

function outputOf({ program: { file, recorded }, outcome }: ProgramRun): Section {
  if (outcome?.kind === "ended") return { label: `${file} prints`, text: outcome.text };
  const why = outcome?.kind === "not installed" ? `${outcome.what} is not installed` : "It failed";
  return { label: file, text: `(${why}, so this is the recorded output.)\n${recorded}` };
}
