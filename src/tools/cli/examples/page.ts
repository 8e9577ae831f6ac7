/** Formats the list of examples, and a single example with its programs. */

import { posix } from "node:path";
import { wrapLine, wrapText } from "../../wrap.ts";
import type { Terminal } from "../terminal.ts";
import {
  chaptersOf,
  type Example,
  isRecorded,
  mapLinks,
  optionsOf,
  type Program,
  titleWithStyle,
  withoutLinks,
} from "./catalogue.ts";
import {
  fitBeside,
  type Panel,
  renderPanels,
  roomyWidthFor,
  type Section,
  widthFor,
} from "./columns.ts";
import { inReadingOrder, LISTING_LABEL, listingOf, openingListingOf } from "./paper-path.ts";
import type { Outcome } from "./runner.ts";
import { isLong, openingOf, type Step } from "./steps.ts";

/** A program, and its outcome if it was run. */
export interface ProgramRun {
  readonly program: Program;
  readonly outcome?: Outcome;
}

/** The terminal to format for. */
interface Screen extends Pick<Terminal, "width" | "paint" | "isTerminal"> {
  /** What the reader types to run this command. */
  readonly command: string;
}

/** All examples by chapter, each with its number, its name and the first sentence of its description. */
export function renderOverview(examples: readonly Example[], screen: Screen): string {
  const { width, paint, command } = screen;
  const chapters = chaptersOf(examples).map(({ title, examples: own }) => {
    const cells = Math.max(...own.map((example) => labelOf(example).length)) + 2;
    const rows = own.flatMap((example) => {
      const [sentence = ""] = plain(example.shows).split(/(?<=\.) /);
      return width < widthFor(2)
        ? [labelOf(example), ...indented(sentence, width)]
        : wrapLine(labelOf(example).padEnd(cells) + sentence, width, " ".repeat(cells));
    });
    return [paint.label(wrapText(title, width)), ...rows].join("\n");
  });
  return pageOf([...chapters, `${wrapText(OVERVIEW_HINT, width)}\n${MARGIN}${command} 1`]);
}

const OVERVIEW_HINT =
  'To run an example, add its number or its name. To search, add a word such as "timeout". Start with:';

function labelOf({ number, name }: Example): string {
  return `${String(number).padStart(2)}  ${name}`;
}

function plain(markdown: string): string {
  return withoutLinks(markdown).replaceAll("`", "");
}

/** The results of a search: by chapter, each example with its number, name, description and section of the paper. */
export function renderList(examples: readonly Example[], { width, paint }: Screen): string {
  const blocks = examples.map((example, i) => {
    const { chapter, shows, paper } = example;
    return [
      ...(chapter === (examples[i - 1]?.chapter ?? "")
        ? []
        : [`${i === 0 ? "" : "\n"}${paint.rule(chapter)}`]),
      paint.label(labelOf(example)),
      ...indented(plain(shows), width),
      ...(paper === undefined ? [] : indented(`Paper: ${plain(paper)}`, width)),
    ].join("\n");
  });
  return `${blocks.join("\n")}\n\n${wrapText(LIST_HINT, width)}\n`;
}

const LIST_HINT = "To run an example, add its number or its name.";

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
  /** The example that follows in reading order, if any. */
  readonly next: Example | undefined;
}

/**
 * One example: how its styles differ, its programs, its remaining notes, and the way to the next.
 * The output is where the reader looks first: at the end in a terminal, where it stays on the
 * screen, and at the top in a pager or a file.
 */
export function renderExample(example: Example, view: View, screen: Screen): string {
  const { number, title, shows, paper, folder } = example;
  const heading = screen.paint.label(wrapText(`${number}. ${title}`, screen.width));
  if (view.part === "output") return pageOf([heading, ...renderOutputs(view.runs, screen)]);
  const wrapped = (text: string): string => wrapText(text, screen.width);
  const [difference = "", ...notes] = example.notes.map((note) => wrapped(withPaths(note, folder)));
  const above = [
    shows,
    ...(paper === undefined ? [] : [`Paper: ${paper}`]),
    `Files: examples/${folder}`,
  ];
  const outputs = view.part === "source" ? [] : renderOutputs(view.runs, screen);
  // Programs of one style have no differences to select.
  const styles = new Set(view.runs.map(({ program }) => program.language.style));
  const isExcerpt = view.part === "all" && styles.size > 1 && isLong(view.steps);
  const steps = isExcerpt ? view.steps.filter(({ differs }) => differs) : view.steps;
  return pageOf([
    [heading, ...above.map(wrapped)].join("\n"),
    ...(screen.isTerminal ? [] : outputs),
    difference,
    ...renderSources(example, { ...view, steps }, isExcerpt, screen),
    ...notes,
    isExcerpt ? wrapped(EXCERPT_HINT) : "",
    view.isChosen ? "" : wrapped(langHintOf(example)),
    ...(screen.isTerminal ? outputs : []),
    ...renderExercise(example, screen),
    renderNext(view.next, screen),
  ]);
}

function renderExercise(
  { exercise, number, folder }: Example,
  { width, paint, command }: Screen,
): string[] {
  if (exercise === undefined) return [];
  return [
    `${paint.label("== Exercise")}\n${wrapText(exercise.task.replaceAll("\n", " "), width)}`,
    exercise.diff,
    `${wrapText(`To check your prediction, run this. examples/${folder}/README.md has the answer.`, width)}\n${MARGIN}${command} ${number} ${optionsOf(exercise)}`,
  ];
}

function renderNext(next: Example | undefined, { width, command }: Screen): string {
  if (next === undefined)
    return `${wrapText("This is the last example. To list them all:", width)}\n${MARGIN}${command.replace(/ --$/, "")}`;
  return `${wrapText(`Next: ${plain(next.title)}`, width)}\n${MARGIN}${command} ${next.number}`;
}

const pageOf = (blocks: readonly string[]): string =>
  `${blocks.flatMap((block) => block.trimEnd() || []).join("\n\n")}\n`;

const EXCERPT_HINT =
  "The listings show only the parts in which the styles differ. To see the whole programs, add --source.";

function langHintOf(example: Example): string {
  const sample =
    openingListingOf(example) === undefined
      ? "ts,go shows the goroutines in TypeScript beside Go"
      : "ts,threads shows the goroutines beside the threads";
  return `To choose the columns, add --lang with any of ts, threads, go and py. For example, --lang ${sample}.`;
}

/** A terminal cannot follow a link, so its text is followed by the path of its target. */
function withPaths(note: string, folder: string): string {
  return mapLinks(note, (text, href) => {
    const target = /^\w+:/.test(href) ? href : posix.join("examples", folder, href);
    return `${text} (${target})`;
  });
}

/**
 * Returns the programs to show side by side, unless the reader chose others: the two in TypeScript, then Go and Python.
 * An opening listing of the student's paper comes first instead, beside its port.
 */
function groupsOf(example: Example, { runs, isChosen }: View, width: number): Program[][] {
  const programs = runs.map(({ program }) => program);
  if (isChosen && (runs.length < 4 || width >= roomyWidthFor(4))) return [programs];
  const listing = openingListingOf(example);
  const isFirst = ({ file, language }: Program): boolean =>
    listing === undefined ? file.endsWith(".ts") : language.style === listing.language.style;
  const all = inReadingOrder(example);
  const groups = [all.filter(isFirst), all.filter((program) => !isFirst(program))];
  return groups.filter((group) => group.length > 0);
}

/**
 * Without room for columns, alternating steps would cut each program into fragments, so each is printed whole. An
 * excerpt consists of fragments anyway, so its steps do alternate.
 */
function renderSources(example: Example, view: View, isExcerpt: boolean, screen: Screen): string[] {
  const { width, paint } = screen;
  const groups = groupsOf(example, view, width);
  const headingOf = (programs: readonly Program[]): string => {
    const titles = programs.map((program) =>
      program === listingOf(example)
        ? `${program.language.title}, ${LISTING_LABEL}`
        : titleWithStyle(program.language),
    );
    return paint.label(wrapText(`== ${titles.join(" | ")}`, width));
  };
  const textOf = ({ source, language }: Program): string =>
    isExcerpt ? view.steps.flatMap(({ code }) => code[language.name] ?? []).join("\n\n") : source;
  const whole = (program: Program): string[] => [
    headingOf([program]),
    renderPanels([[{ label: program.file, text: textOf(program) }]], width, paint),
  ];
  const columns = Math.max(1, ...groups.map(({ length }) => length));
  if (columns === 1) return groups.flat().flatMap(whole);
  const needed = roomyWidthFor(columns);
  // The long examples have long, deeply indented lines, so hardly any of their steps would fit narrow columns.
  const isStacked = width < (isLong(view.steps) ? needed : widthFor(columns));
  const hint = wrapText(
    `To see every step side by side, widen the terminal to ${needed} columns.`,
    width,
  );
  if (isStacked && !isExcerpt)
    return [...renderOutline(view.steps, screen), ...groups.flat().flatMap(whole), hint];
  const listings = groups.flatMap((programs) => [
    headingOf(programs),
    ...renderSteps(programs, view.steps, isStacked, screen),
  ]);
  return width < needed ? [...listings, hint] : listings;
}

function renderSteps(
  programs: readonly Program[],
  steps: readonly Step[],
  isStacked: boolean,
  { width, paint }: Screen,
): string[] {
  let wasBeside = false;
  return steps.flatMap(({ text, title, code }) => {
    const sections = programs.map(({ file, source, language }) => ({
      label: file,
      text: (text === "" ? openingOf(source) : "") + (code[language.name] ?? ""),
    }));
    const filled = sections.filter((section) => section.text !== "");
    if (filled.length === 0) return [];
    const isBeside = !isStacked && fitBeside(sections, width);
    const columns = sections.map((each): Panel => [wasBeside ? { ...each, label: "" } : each]);
    wasBeside = isBeside;
    const note = text === "" ? "" : `${paint.label(wrapText(text, width))}\n`;
    const listing = renderPanels(isBeside ? columns : [filled], width, paint);
    return [...(title === undefined ? [] : [paint.label(`-- ${title}`)]), note + listing];
  });
}

/** Lists the notes of the steps, without their code. */
function renderOutline(steps: readonly Step[], { width, paint }: Screen): string[] {
  const lines = steps.flatMap(({ title, text }) => [
    ...(title === undefined ? [] : [paint.label(title)]),
    ...(text === "" ? [] : wrapLine(`- ${text}`, width, "  ")),
  ]);
  return lines.length === 0 ? [] : [paint.label("== Steps"), lines.join("\n")];
}

/**
 * Shows each distinct output once. A program that did not run gets its recorded output, unless
 * another printed that.
 */
function renderOutputs(runs: readonly ProgramRun[], { width, paint }: Screen): string[] {
  const printers = new Map<string, Program[]>();
  for (const { program, outcome } of runs)
    if (outcome?.kind === "ended") printers.getOrInsert(outcome.text, []).push(program);
  const sections = [...printers].map(
    ([text, programs]): Section => ({ label: outputLabel(programs, runs.length), text }),
  );
  const notes: string[] = [];
  for (const { program, outcome } of runs) {
    if (outcome?.kind === "ended") continue;
    const { file, recorded } = program;
    const why =
      outcome?.kind === "not installed" ? `${outcome.what} is not installed` : `${file} failed`;
    if (printers.size > 0 && [...printers.keys()].every((text) => isRecorded(program, text)))
      notes.push(wrapText(`(${why}; its recorded output is the same.)`, width));
    else
      sections.push({
        label: file,
        text: `(${why}, so this is the recorded output.)\n${recorded}`,
      });
  }
  const outputs = sections.map((section) => ({ ...section, isOutput: true }));
  const panels = fitBeside(outputs, width) ? outputs.map((output): Panel => [output]) : [outputs];
  return [paint.label("== Output"), renderPanels(panels, width, paint), notes.join("\n")];
}

/** Several file names would not fit a column, so a group of programs goes by the names that `--lang` takes. */
function outputLabel(programs: readonly Program[], total: number): string {
  if (programs.length === 1) return `${programs[0]?.file} prints`;
  if (programs.length === total)
    return total === 2 ? "both programs print" : `all ${total} programs print`;
  return `${new Intl.ListFormat("en-GB").format(programs.map(({ language }) => language.name))} print`;
}
