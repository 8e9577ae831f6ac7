/** The home page, with a first program in both languages. */

import type { Language } from "../document/document.ts";
import { highlighted } from "../document/highlight.ts";
import { escapeHtml, type Page } from "../layout/layout.ts";

/** The package's size and dependencies. */
export interface Weight {
  /** Of a browser bundle with channels, select and goroutines, minified and gzipped. */
  readonly gzippedBytes: number;
  /** Package names. */
  readonly dependencies: readonly string[];
}

export const FIRST_OUTPUT = "near was first";

export function homePage(source: (path: string) => string, weight: Weight): Page {
  return {
    file: "index.html",
    title: "goroutine-kit: Go's channels and select, in TypeScript",
    description:
      "Goroutines, channels, select, context and sync for TypeScript, with deadlock reports and schedules that can be replayed.",
    kind: "front",
    body: `<div class="hero">
<h1>Go’s channels and <code>select</code>, in TypeScript.</h1>
<p class="lead">Plain async functions that communicate over channels, in Node, Bun, Deno and browsers. A deadlock report names what each goroutine waits for, and a failing schedule can be replayed from its seed.</p>
</div>
<section class="first" aria-label="A first program">
<div class="tabs code">
${tab("ts", "TypeScript", source("site/front/first.ts"), "typescript", true)}
${tab("go", "Go", source("site/front/first.go"), "go", false)}
</div>
<div class="run">
<p class="label">Output</p>
<pre><code>${FIRST_OUTPUT}</code></pre>
<p class="label">Run it from a clone of the repository</p>
<pre tabindex="0"><code>npm install
npx tsx site/front/first.ts</code></pre>
<p class="note">The package is not on npm yet; the README shows how to pack and install it.</p>
</div>
</section>
<nav class="ways" aria-label="Where to go on">
${way("guides/tutorial.html", "Tutorial", "Goroutines, channels and select in ten short programs. You need only async and await.")}
${way("examples/index.html", "Learn by example", "From a first goroutine to a whole Raft cluster, in TypeScript, Go and Python side by side.")}
${way("paper.html", "Go or Python, goroutines or threads?", "One Raft cluster in three languages and both idioms, compared by length, complexity and speed.")}
${way("clusters.html", "Watch it work", "Two Raft clusters run in your browser, one with goroutines, one with threads. Kill a leader.")}
${way("raft/index.html", "Read the two Rafts", "One proposal through both nodes, and their source files side by side.")}
${way("api/index.html", "API", "Every export of the package, by import path, with search.")}
</nav>
<div class="facts">
<section>
<h2>When not to use it</h2>
<ul>
<li>You only need to await several tasks together: <code>Promise.all</code> is enough.</li>
<li>You only need to limit how many run at once: <a href="https://github.com/sindresorhus/p-limit">p-limit</a> is enough.</li>
<li>You need to interrupt code that never awaits. Goroutines switch only at an <code>await</code>; run such code in a worker thread.</li>
</ul>
</section>
<section>
<h2>Size and support</h2>
<dl>
<div><dt>${(weight.gzippedBytes / 1000).toFixed(1)} kB</dt><dd>minified and gzipped, for goroutines, channels and <code>select</code></dd></div>
<div><dt>${weight.dependencies.length}</dt><dd>${weight.dependencies.length === 1 ? "dependency" : "dependencies"} of the package: ${weight.dependencies.map((name) => `<code>${escapeHtml(name)}</code>`).join(" and ")}, which channels do not load</dd></div>
<div><dt>Node 20 to 26</dt><dd>and Bun, Deno and Chromium, each tested with the packed package</dd></div>
</dl>
</section>
</div>`,
  };
}

/** A tab with a listing. Radio buttons switch tabs without JavaScript. */
function tab(
  id: string,
  title: string,
  source: string,
  language: Language,
  isFirst: boolean,
): string {
  const code = source.replace(/^\/\/ .*\n\n/, "").trimEnd();
  return `<input type="radio" name="first" id="first-${id}"${isFirst ? " checked" : ""}><label for="first-${id}">${title}</label>
<pre tabindex="0"><code>${highlighted(code, language)}</code></pre>`;
}

function way(file: string, title: string, text: string): string {
  return `<a href="${file}"><b>${title}</b><span>${text}</span></a>`;
}
