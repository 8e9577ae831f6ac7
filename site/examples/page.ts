/** The page of an example: its four programs side by side, step by step, with their output. */

import { anchorOf, type Language } from "../../bench/report/document/document.ts";
import { highlighted } from "../../bench/report/document/highlight.ts";
import type { Example, Program } from "../../src/tools/cli/examples/catalogue.ts";
import { escapeHtml, inline, type Page } from "../layout/layout.ts";
import { TIMELINE_LEGEND } from "../playground/page.ts";
import { EXAMPLE_SEED, playable, whyUnplayable } from "../playground/programs.ts";
import type { Still } from "../playground/still.ts";
import { MAX_DRAWN } from "../playground/timeline.ts";
import { introductionOf, type Step } from "./steps.ts";

const LANGUAGES: Readonly<Record<Program["language"]["name"], Language>> = {
  ts: "typescript",
  go: "go",
  threads: "typescript",
  py: "python",
};

/** The choices of programs to show at once. */
const VIEWS = [
  { id: "typescript", title: "Goroutines and threads" },
  { id: "goroutines", title: "Goroutines: TypeScript and Go" },
  { id: "threads", title: "Threads: TypeScript and Python" },
  { id: "originals", title: "Go and Python" },
  { id: "all", title: "All four" },
] as const;

/** The choices on a phone, which shows one program at a time. */
const SINGLES = [
  { id: "ts", title: "TypeScript <small>goroutines</small>" },
  { id: "threads", title: "TypeScript <small>threads</small>" },
  { id: "go", title: "Go <small>goroutines</small>" },
  { id: "py", title: "Python <small>threads</small>" },
] as const;

export interface ExamplePageOptions {
  readonly example: Example;
  readonly steps: readonly Step[];
  /** A recorded run of the TypeScript program; undefined if it cannot run in a page. */
  readonly run: ExampleRun | undefined;
  readonly previous: Example | undefined;
  readonly next: Example | undefined;
}

export interface ExampleRun extends Still {
  /** The program's id in the playground. */
  readonly id: string;
}

export function examplePage({ example, steps, run, previous, next }: ExamplePageOptions): Page {
  const { programs, title, shows, notes, chapter } = example;
  const rows = steps.filter(({ code }) => Object.keys(code).length > 0);
  const sections = rows.flatMap((step) => step.title ?? []);
  // The first note says how the idioms differ. In a long example, the second says how to read it.
  const isLong = sections.length > 0;
  const leading = isLong ? 2 : 1;
  const [advice, others] = [notes.slice(0, leading), notes.slice(leading)];
  return {
    file: `examples/${example.folder}.html`,
    title,
    description: shows.replaceAll("`", ""),
    kind: "example",
    scripts: ["examples.js"],
    body: `<div class="intro">
<p class="chapter"><a href="index.html">Learn by example</a> · ${escapeHtml(chapter)}</p>
<h1>${inline(title)}</h1>
<p class="lead">${inline(shows)}</p>
${advice.map(remarkOf).join("")}${isLong ? contentsOf(sections) : ""}
</div>
<div class="programs">
${choiceOf("view", VIEWS, "typescript")}
${choiceOf("single", SINGLES, "ts")}
<div class="row heads"><div></div>${programs.map(headOf).join("")}</div>
<div class="row intros"><div></div>${programs.map((program) => introOf(example, program)).join("")}</div>
${rows.map((step) => rowOf(step, programs)).join("\n")}
<div class="row prints"><p>Output</p>${programs.map(outputOf).join("")}</div>
</div>
<section class="notes"><h2 id="notes">Notes on the four programs</h2>
${others.map(remarkOf).join("\n")}
<p class="remark">To run all four: <code>npm run examples -- ${example.name}</code></p>${obstacleOf(example)}</section>
${runOf(run)}
<nav class="turn" aria-label="Examples">${turn(previous, "previous")}${turn(next, "next")}</nav>`,
  };
}

function remarkOf(note: string): string {
  return `<p class="remark">${inline(note)}</p>`;
}

function contentsOf(sections: readonly string[]): string {
  const links = [...sections, "Notes"].map(
    (title) => `<a href="#${anchorOf(title)}">${inline(title)}</a>`,
  );
  return `<nav class="sections" aria-label="Contents">${links.join("")}</nav>`;
}

/** Radio buttons, which choose the programs to show without JavaScript. Their titles are HTML. */
function choiceOf(
  name: string,
  choices: readonly { readonly id: string; readonly title: string }[],
  first: string,
): string {
  const buttons = choices.map(
    ({ id, title }) =>
      `<input type="radio" name="${name}" id="${name}-${id}"${id === first ? " checked" : ""}><label for="${name}-${id}">${title}</label>`,
  );
  return `<div class="choice ${name}s">${buttons.join("")}</div>`;
}

function runOf(run: ExampleRun | undefined): string {
  if (run === undefined) return "";
  const shown =
    run.steps > MAX_DRAWN
      ? `The first ${MAX_DRAWN} of ${run.steps.toLocaleString("en")} steps of one run.`
      : "One run, step by step.";
  return `<section class="run">
<h2>Timeline of the TypeScript program</h2>
<p class="remark">${shown} <a href="${playgroundLink(run.id)}">Try other seeds, or edit the program</a></p>
<div class="timeline" tabindex="0" role="region" aria-label="What each goroutine did">${run.timeline}</div>
${TIMELINE_LEGEND}</section>`;
}

function obstacleOf({ programs }: Example): string {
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

function headOf({ language: { name, title } }: Program): string {
  const [language = "", idiom = ""] = title.split(", ");
  return `<div class="${name}"><h2>${language}${idiom === "" ? "" : ` <small>${idiom}</small>`}</h2></div>`;
}

function introOf(example: Example, program: Program): string {
  const id = playable(example, program)?.id;
  const link =
    id === undefined ? "" : ` <a href="${playgroundLink(id)}">Open in the playground</a>`;
  return `<div class="${program.language.name}">${inline(introductionOf(program))}${link}</div>`;
}

function rowOf({ text, title: section, code }: Step, programs: readonly Program[]): string {
  const cells = programs.map(({ language: { name, title } }) => {
    const part = code[name];
    if (part === undefined) return `<pre class="${name} none"></pre>`;
    const label = `${title}: ${text || "imports"}`;
    return `<pre class="${name}" aria-label="${escapeHtml(label.replaceAll("`", ""))}"><code>${highlighted(part, LANGUAGES[name])}</code></pre>`;
  });
  const kind = text === "" ? "row imports" : "row step";
  const heading =
    section === undefined ? "" : `<h3 id="${anchorOf(section)}">${inline(section)}</h3>\n`;
  return `${heading}<div class="${kind}"><p>${inline(text)}</p>${cells.join("")}</div>`;
}

function outputOf({ language, recorded }: Program): string {
  return `<pre class="${language.name}"><samp>${escapeHtml(recorded.trimEnd())}</samp></pre>`;
}

function turn(example: Example | undefined, where: "previous" | "next"): string {
  if (example === undefined) return "<span></span>";
  const word = where === "previous" ? "Previous" : "Next";
  return `<a rel="${where === "previous" ? "prev" : "next"}" href="${example.folder}.html"><small>${word}</small>${inline(example.title)}</a>`;
}
