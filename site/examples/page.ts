/** The page of an example: its four programs side by side, step by step, with their output. */

import { anchorOf } from "../../bench/report/document/document.ts";
import { highlighted } from "../../bench/report/document/highlight.ts";
import {
  type Example,
  type Language,
  mapLinks,
  needsPreemption,
  optionsOf,
  type Program,
  titleWithStyle,
} from "../../src/tools/cli/examples/catalogue.ts";
import {
  inReadingOrder,
  LISTING_LABEL,
  listingOf,
  openingListingOf,
} from "../../src/tools/cli/examples/paper-path.ts";
import { openingOf, type Step } from "../../src/tools/cli/examples/steps.ts";
import type { Links } from "../guides/links.ts";
import { colouredDiff } from "../guides/markdown.ts";
import { choice } from "../layout/choice.ts";
import { languageOf } from "../layout/languages.ts";
import { escapeHtml, inline, type Page } from "../layout/layout.ts";
import { type Neighbour, pager } from "../layout/pager.ts";
import { TIMELINE_LEGEND } from "../playground/page.ts";
import { EXAMPLE_SEED, playable, whyUnplayable } from "../playground/programs.ts";
import type { Still } from "../playground/still.ts";
import { MAX_DRAWN } from "../playground/timeline.ts";
import { numberedTitle, PAPER_URL } from "./contents.ts";
import { editedBy } from "./exercise.ts";
import { shownOutput } from "./output.ts";

export interface ExamplePageOptions {
  readonly example: Example;
  readonly steps: readonly Step[];
  /** A recorded run of one TypeScript program; undefined if none can run in a page. */
  readonly run?: ExampleRun | undefined;
  readonly previous?: Example | undefined;
  readonly next?: Example | undefined;
  /** Without it, the links of the notes to files of the repository become plain text. */
  readonly links?: Links;
}

export interface ExampleRun extends Still {
  /** The program's id in the playground. */
  readonly id: string;
  readonly style: Language["style"];
}

export function examplePage(options: ExamplePageOptions): Page {
  const { example, steps, run, previous, next, links } = options;
  const { title, shows, chapter, folder, paper } = example;
  const programs = inReadingOrder(example);
  const notes = example.notes.map((note) =>
    mapLinks(note, (text, href) => {
      const target = href.startsWith("https:")
        ? href
        : links?.(`examples/${folder}/README.md`, href);
      return target === undefined ? text : `[${text}](${target})`;
    }),
  );
  const rows = steps.filter(({ code }) => Object.keys(code).length > 0);
  const sections = rows.flatMap((step) => step.title ?? []);
  // The first note says how the styles differ. In a long example, the second says how to read it.
  const isLong = sections.length > 0;
  const leading = isLong ? 2 : 1;
  const [advice, others] = [notes.slice(0, leading), notes.slice(leading)];
  const hasNotes = others.some((note) => !note.startsWith("Our paper discusses"));
  return {
    file: `examples/${example.folder}.html`,
    title: title.replaceAll("`", ""),
    description: shows.replaceAll("`", ""),
    kind: "example",
    scripts: ["examples.js"],
    body: `<div class="intro">
<p class="chapter"><a href="index.html">Learn by example</a> · ${escapeHtml(chapter)}</p>
<h1>${inline(numberedTitle(example))}</h1>
<p class="lead">${inline(shows)}</p>
${advice.map(remarkOf).join("")}${isLong ? contentsOf(sections) : ""}
</div>
<div class="programs">
${choicesOf(example, programs)}
<p class="key">Tinted lines differ between the two TypeScript programs.</p>
<div class="row heads"><div></div>${programs.map((program) => headOf(example, program)).join("")}</div>
<div class="row intros"><div></div>${programs.map((program) => introOf(example, program)).join("")}</div>
${inSections(rows)
  .map((section) => sectionOf(section, programs))
  .join("\n")}
<div class="row prints"><p>Output</p>${programs.map(outputOf).join("")}</div>
</div>
<section class="notes">${hasNotes ? '<h2 id="notes">Notes on the four programs</h2>' : ""}
${[...(paper ? [`Paper: [${paper}](${PAPER_URL})`] : []), ...others].map(remarkOf).join("\n")}
<p class="remark">To run all four: <code>npm run examples -- ${example.name}</code></p>${playgroundRemarkOf(example)}</section>
${exerciseOf(example)}${runOf(run)}
${pager("Examples", neighbourOf(previous), neighbourOf(next))}`,
  };
}

/**
 * The tabs that choose two or four programs, and those of a phone, which shows one. An opening listing is shown beside its
 * port, and a phone begins with that port.
 */
function choicesOf(example: Example, programs: readonly Program[]): string {
  const listing = openingListingOf(example);
  const languagesWith = (style: Language["style"]): string =>
    programs
      .flatMap(({ language }) => (language.style === style ? language.title : []))
      .join(" and ");
  const views = {
    typescript: "Both styles in TypeScript",
    goroutines: `Goroutines: ${languagesWith("goroutines")}`,
    threads: `Threads: ${languagesWith("threads")}`,
    originals: "Go and Python",
    all: "All four",
  };
  const singles = programs.map(({ language: { name, title, style } }) => [
    name,
    `${title} <small>${style}</small>`,
  ]);
  return `${choice("view", views, listing?.language.style)}
${choice("single", Object.fromEntries(singles), listing?.language.style === "threads" ? "threads" : "ts")}`;
}

function remarkOf(note: string): string {
  return `<p class="remark">${inline(note)}</p>`;
}

function exerciseOf(example: Example): string {
  const { exercise, name } = example;
  if (exercise === undefined) return "";
  const { task, diff, answer, endings } = exercise;
  const edited = editedBy(exercise, example);
  const ready = edited && playable(example, edited);
  if (ready?.lesson === undefined)
    throw new Error(`the exercise of ${name} names no program of the playground`);
  const link = `${playgroundLink(ready.id)}&amp;lesson=${ready.lesson.id}${needsPreemption(exercise) ? "&amp;preempt" : ""}`;
  const block = (html: string) => `<pre class="wraps"><code>${html.trimEnd()}</code></pre>`;
  const inClone = inline(
    `in a clone and run \`npm run examples -- ${name} ${optionsOf(exercise)}\``,
  );
  return `<section class="notes"><h2 id="exercise">Exercise</h2>
${remarkOf(task)}${block(colouredDiff(diff))}
<p class="remark">To check your prediction, <a href="${link}">make the edit in the playground</a>, or ${inClone}.</p>
<details><summary>Answer</summary>${remarkOf(answer)}${block(escapeHtml(endings))}</details></section>
`;
}

function contentsOf(sections: readonly string[]): string {
  const links = [...sections, "Notes"].map(
    (title) => `<a href="#${anchorOf(title)}">${inline(title)}</a>`,
  );
  return `<nav class="sections" aria-label="Contents">${links.join("")}</nav>`;
}

function runOf(run: ExampleRun | undefined): string {
  if (run === undefined) return "";
  const shown =
    run.steps > MAX_DRAWN
      ? `The first ${MAX_DRAWN} of ${run.steps.toLocaleString("en")} steps of one run.`
      : "One run, step by step.";
  return `<section class="run">
<h2>Timeline of the ${run.style} in TypeScript</h2>
<p class="remark">${shown} <a href="${playgroundLink(run.id)}">Try other seeds, or edit the program</a></p>
<div class="timeline" tabindex="0" role="region" aria-label="What the ${run.style} did">${run.timeline}</div>
${TIMELINE_LEGEND}</section>`;
}

function playgroundRemarkOf({ programs }: Example): string {
  const reason = whyUnplayable(
    programs.find(({ language }) => language.name === "ts")?.source ?? "",
  );
  if (reason === undefined) return "";
  return remarkOf(
    `This example has no timeline and does not open in the playground: ${reason}. The output above was recorded in a terminal.`,
  );
}

function playgroundLink(id: string): string {
  return `../playground.html#example=${id}&amp;seed=${EXAMPLE_SEED}`;
}

function headOf(example: Example, program: Program): string {
  const { name, title, style } = program.language;
  const label = program === listingOf(example) ? `${style}, ${LISTING_LABEL}` : style;
  return `<div class="${name}"><h2>${title} <small>${label}</small></h2></div>`;
}

function introOf(example: Example, program: Program): string {
  const id = playable(example, program)?.id;
  const link =
    id === undefined ? "" : ` <a href="${playgroundLink(id)}">Open in the playground</a>`;
  const text = introductionOf(program);
  const first = inReadingOrder(example).find(
    (other) => other.language.style === program.language.style && introductionOf(other) === text,
  );
  return `<div class="${program.language.name}"><span${first === program ? "" : ' class="repeated"'}>${inline(text)}</span>${link}</div>`;
}

/** The opening comment of a program, as one line of Markdown. */
export function introductionOf({ source }: Program): string {
  return openingOf(source)
    .replace(/^\/\/ ?|"""/gm, "")
    .replaceAll("\n", " ")
    .trim();
}

/** Splits the steps before each title. */
function inSections(steps: readonly Step[]): Step[][] {
  const starts = steps.flatMap(({ title }, i) => (i === 0 || title !== undefined ? i : []));
  return starts.map((start, i) => steps.slice(start, starts[i + 1]));
}

/** A section with a title starts out folded, unless the styles differ in it. */
function sectionOf(steps: readonly Step[], programs: readonly Program[]): string {
  const rows = steps.map((step) => rowOf(step, programs)).join("\n");
  const title = steps[0]?.title;
  if (title === undefined) return rows;
  const open = steps.some(({ differs }) => differs) ? " open" : "";
  return `<details${open}><summary><h3 id="${anchorOf(title)}">${inline(title)}</h3></summary>\n${rows}</details>`;
}

function rowOf({ text, code }: Step, programs: readonly Program[]): string {
  const cells = programs.map(({ file, language }) => {
    const { name } = language;
    const part = code[name];
    if (part === undefined) return `<pre class="${name} none"></pre>`;
    const label = `${titleWithStyle(language)}: ${text || "imports"}`;
    const other = name === "ts" ? code.threads : name === "threads" ? code.ts : part;
    const listing = highlighted(part, languageOf(file), differingLines(part, other ?? ""));
    return `<pre class="${name}" aria-label="${escapeHtml(label.replaceAll("`", ""))}"><code>${listing}</code></pre>`;
  });
  const kind = text === "" ? "row imports" : "row step";
  return `<div class="${kind}"><p>${inline(text)}</p>${cells.join("")}</div>`;
}

/** Returns the numbers, from 0, of the lines of `code` that `other` lacks. Indentation and lone brackets do not count. */
function differingLines(code: string, other: string): ReadonlySet<number> {
  const known = new Set(other.split("\n").map((line) => line.trim()));
  const differs = (line: string): boolean => /\w/.test(line) && !known.has(line.trim());
  return new Set(code.split("\n").flatMap((line, i) => (differs(line) ? i : [])));
}

function outputOf({ language, recorded }: Program): string {
  return `<pre class="${language.name}"><samp>${escapeHtml(shownOutput(recorded))}</samp></pre>`;
}

function neighbourOf(example: Example | undefined): Neighbour | undefined {
  return example && { href: `${example.folder}.html`, title: numberedTitle(example) };
}
