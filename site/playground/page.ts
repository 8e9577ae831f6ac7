/** The page of the playground as HTML; playground.ts animates it. */

import { escapeHtml, type Page } from "../layout/layout.ts";
import type { ReadyProgram } from "./programs.ts";

const KINDS = [
  ["ran", "runs"],
  ["channel", "waits on a channel"],
  ["select", "waits in a select"],
  ["sleep", "sleeps"],
  ["lock", "waits for a lock or a group"],
  ["ready", "ready, waiting for its turn"],
  ["preempted", "is preempted"],
] as const;

const items = KINDS.map(([kind, text]) => `<li><i class="${kind}"></i>${text}</li>`);

/** The legend of a timeline, as HTML. */
export const TIMELINE_LEGEND: string = `<ul class="timeline-legend">${items.join("")}</ul>`;

export function playgroundPage(programs: readonly ReadyProgram[]): Page {
  const links = programs.map(
    ({ id, title, seed = 0 }) =>
      `<a href="#example=${id}${seed === 0 ? "" : `&amp;seed=${seed}`}">${escapeHtml(title)}</a>`,
  );
  const first = escapeHtml(programs[0]?.source ?? "");
  return {
    file: "playground.html",
    title: "Run a program under many schedules",
    description:
      "Edit a concurrent program, run it under many seeds in your browser, and see its possible outcomes.",
    kind: "playground",
    scripts: ["playground.js"],
    body: `<div id="lesson"></div>
<div class="intro">
<h1>Run a program under many schedules</h1>
<p>Edit a concurrent program and see the different ways it can end. A <em>seed</em> is a number that fixes the order in which the goroutines run, so the same seed repeats a run, and other seeds reveal outcomes that one run hides. The playground runs TypeScript without checking its types.</p>
</div>
<nav class="programs" aria-label="Programs">${links.join("")}<button type="button" id="share" class="quiet">Copy link</button></nav>
<noscript><p class="notice">Programs run in your browser and need JavaScript.</p></noscript>
<div class="bench">
<section aria-label="Program">
<div class="tools"><button type="button" id="start">Run</button><label id="preemption" title="In async functions, also switch between statements, and between a read and its write, as Go and Python may"><input type="checkbox" id="preempt" autocomplete="off"> Preempt async functions</label><span id="keys"><kbd>Ctrl</kbd> or <kbd>⌘</kbd> + <kbd>Enter</kbd> runs. <kbd>Esc</kbd>, then <kbd>Tab</kbd> leaves the editor.</span></div>
<div id="editor" class="editor"><pre id="paint">${first}</pre></div>
</section>
<div class="seen">
<p id="refused" role="alert" hidden></p>
<p id="shared" class="notice" role="status" hidden>This program came with the link. Read it, then press Run. Programs can reach neither the network nor this site's storage.</p>
<div id="results">
<section aria-labelledby="sum"><h2 id="sum">Outcomes</h2><p class="hint seeds">A seed is a number that fixes the order in which the goroutines run.</p><p class="hint">Each row is one output, with the number of seeds that produced it. Long outputs show only where they differ.</p><ol id="outcomes"></ol><p id="left-out" class="notice" role="status" hidden></p><div id="notes" hidden></div><p id="rare" hidden>Rare outcomes may be missing. <button type="button" id="more">Try more seeds</button></p></section>
<section aria-labelledby="run"><div class="head"><h2 id="run">Seed 0</h2><button type="button" id="next">Next seed</button></div>
<pre id="output" role="log" aria-label="Output"></pre>
<p id="preempted" class="hint" hidden></p>
<div id="timeline" class="timeline" tabindex="0" role="region" aria-label="What each goroutine did"></div>
<p id="cut" hidden></p>
${TIMELINE_LEGEND}</section>
</div>
</div>
</div>`,
  };
}
