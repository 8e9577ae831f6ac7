/** The page of an example: its four programs side by side, step by step, with their output. */

import type { Example, Program } from "../../src/cli/examples/catalogue.ts";
import type { Language } from "../document/document.ts";
import { highlighted } from "../document/highlight.ts";
import { escapeHtml, inline, type Page } from "../layout/layout.ts";
import { TIMELINE_LEGEND } from "../playground/page.ts";
import { playable } from "../playground/programs.ts";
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
  { id: "goroutines", title: "Goroutines: TypeScript and Go" },
  { id: "threads", title: "Threads: TypeScript and Python" },
  { id: "typescript", title: "TypeScript: both ways" },
  { id: "originals", title: "Go and Python" },
  { id: "all", title: "All four" },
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
</div>
<div class="programs">
${VIEWS.map(({ id, title: name }, i) => `<input type="radio" name="view" id="view-${id}"${i === 0 ? " checked" : ""}><label for="view-${id}">${name}</label>`).join("")}
<div class="row heads"><div></div>${programs.map((program) => headOf(example, program)).join("")}</div>
${rows.map((step) => rowOf(step, programs)).join("\n")}
<div class="row prints"><p>Output</p>${programs.map(outputOf).join("")}</div>
</div>
${runOf(run)}
${notes.map((note) => `<p class="remark">${inline(note)}</p>`).join("\n")}
<p class="remark">To run all four: <code>npm run examples -- ${example.name}</code></p>
<nav class="turn" aria-label="Examples">${turn(previous, "previous")}${turn(next, "next")}</nav>`,
  };
}

function runOf(run: ExampleRun | undefined): string {
  if (run === undefined) return "";
  const shown =
    run.steps > MAX_DRAWN
      ? `The first ${MAX_DRAWN} of ${run.steps.toLocaleString("en")} steps of one run.`
      : "One run, step by step.";
  return `<section class="run">
<h2>Timeline of the TypeScript program</h2>
<p class="remark">${shown} <a href="../playground.html#example=${run.id}">Try a hundred seeds, or edit the program</a></p>
<div class="timeline" tabindex="0" role="region" aria-label="What each goroutine did">${run.timeline}</div>
${TIMELINE_LEGEND}</section>`;
}

function headOf(example: Example, program: Program): string {
  const id = playable(example, program)?.id;
  const link =
    id === undefined
      ? ""
      : ` <a href="../playground.html#example=${id}">Open in the playground</a>`;
  const { name, title } = program.language;
  const [language = "", idiom = ""] = title.split(", ");
  return `<div class="${name}"><h2>${language}${idiom === "" ? "" : ` <small>${idiom}</small>`}</h2><p>${inline(introductionOf(program))}${link}</p></div>`;
}

function rowOf({ text, code }: Step, programs: readonly Program[]): string {
  const cells = programs.map(({ language: { name, title } }) => {
    const part = code[name];
    if (part === undefined) return `<pre class="${name} none"></pre>`;
    const label = `${title}: ${text || "imports"}`;
    return `<pre class="${name}" aria-label="${escapeHtml(label.replaceAll("`", ""))}"><code>${highlighted(part, LANGUAGES[name])}</code></pre>`;
  });
  const kind = text === "" ? "row imports" : "row step";
  return `<div class="${kind}"><p>${inline(text)}</p>${cells.join("")}</div>`;
}

function outputOf({ language, recorded }: Program): string {
  return `<pre class="${language.name}"><samp>${escapeHtml(recorded.trimEnd())}</samp></pre>`;
}

function turn(example: Example | undefined, where: "previous" | "next"): string {
  if (example === undefined) return "<span></span>";
  const word = where === "previous" ? "Previous" : "Next";
  return `<a rel="${where === "previous" ? "prev" : "next"}" href="${example.folder}.html"><small>${word}</small>${inline(example.title)}</a>`;
}
