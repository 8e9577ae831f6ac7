/** The home page: the README's first program, the two Rafts and their result, then a longer program. */

import { ADVICE, ANSWER, NODES, RAFTS_CAPTION, raftsChart } from "../../bench/publish/answer.ts";
import type { Language } from "../../bench/report/document/document.ts";
import { highlighted } from "../../bench/report/document/highlight.ts";
import { rowIn } from "../../bench/report/figures/lookup.ts";
import type { Published } from "../../bench/report/published-runs.ts";
import { OLDEST_NODE, TARBALL } from "../guides/installing.ts";
import { choice } from "../layout/choice.ts";
import { escapeHtml, inline, type Page } from "../layout/layout.ts";
import { cloneCommands, repositoryAddress } from "../layout/repository.ts";
import { readmeProgram } from "../playground/programs.ts";
import { clusterPicture, selectPicture, threadsPicture } from "./pictures.ts";

export const FIRST_OUTPUT = "write a b c\nwrite d\nwrite e";

export function homePage(source: (path: string) => string, results: Published): Page {
  const opening = readmeProgram(source);
  return {
    file: "index.html",
    title:
      "goroutine-kit: Go's concurrency for TypeScript, benchmarked against Python-style threads",
    description:
      "Goroutines, channels and select for TypeScript, and a benchmark of a Raft written with them against one written with Python-style threads.",
    kind: "front",
    body: `<div class="hero">
<h1>Go’s concurrency for TypeScript, benchmarked against Python-style threads</h1>
<div>
<p class="lead">In Go’s model, communicating sequential processes (CSP), lightweight tasks called <em>goroutines</em> pass values over buffered or unbuffered <em>channels</em>. This library brings that model to async functions and worker threads.</p>
<nav class="ways" aria-label="Where to start"><a href="guides/tutorial.html">Start the tutorial</a><a href="examples/index.html">Read the examples</a><a href="#faster">Run the benchmark</a></nav>
<p id="install">The package is not on npm yet. Download <a href="${TARBALL}" download>${TARBALL}</a> into your project, and <a href="guides/where-it-works.html#installing">install it</a> with ${OLDEST_NODE} or later:</p>
<pre tabindex="0"><code>npm install ./${TARBALL}</code></pre>
</div>
<div>${listing(opening.source, "typescript")}
<p class="caption">It prints <code>${escapeHtml(opening.output)}</code>. <a href="playground.html#example=${opening.id}">Open it in the playground</a></p></div>
</div>
<div class="pictures">
<figure>${clusterPicture()}<figcaption><b>Raft</b> keeps several servers, or nodes, in agreement. We wrote it with goroutines and with threads. <a href="clusters.html">Watch both run</a>, or <a href="guides/raft-exercises.html">break one yourself</a>.</figcaption></figure>
<figure class="go">${selectPicture()}<figcaption><b class="go">With goroutines,</b> a node waits for messages, clients and timers in one <code>select</code>.</figcaption></figure>
<figure class="threads">${threadsPicture()}<figcaption><b class="threads">With threads,</b> each kind of event has its own thread, and a lock guards the state.</figcaption></figure>
</div>
<h2>One node in two styles</h2>
${comparison(results)}
<h2>Use the channels in your own code</h2>
<p>Coordinate async functions with backpressure, timeouts and cancellation, in Node, Bun, Deno and browsers. Deadlock reports show where each goroutine is stuck, and race conditions replay from a seed. <a href="guides/results-library.html">The results for the library</a> compare its speed and size with those of others.</p>
<section class="first" aria-label="A program with select">
<div class="tabs">
${choice("first", { ts: "TypeScript", go: "Go" })}
${listing(source("site/front/first.ts"), "typescript")}
${listing(source("site/front/first.go"), "go")}
</div>
<div class="run">
<p>This program writes rows in batches of three, and flushes a partial batch after 200 ms. With <code>Promise.race</code>, the receive that lost to the timeout would swallow the next row. <code>select</code> performs only the operation that wins.</p>
<p class="label">Output</p>
<pre><code>${FIRST_OUTPUT}</code></pre>
<p class="label"><a href="playground.html#example=first">Open it in the playground</a>, or <a href="#install">install the package</a>, save the program as <code>first.mts</code>, and run it:</p>
<pre tabindex="0"><code>node first.mts</code></pre>
</div>
</section>
<div class="facts">
<section>
<h2>When not to use it</h2>
<ul>
<li>You only need to await several tasks together: <code>Promise.all</code> is enough.</li>
<li>You only need to limit how many run concurrently: <a href="https://github.com/sindresorhus/p-limit">p-limit</a> is enough.</li>
<li>You need to interrupt code that never awaits. Goroutines switch only at an <code>await</code>; run such code in a worker thread.</li>
</ul>
</section>
<section>
<h2>Size and support</h2>
<dl>
<div><dt>${(gzippedBytes(results) / 1000).toFixed(1)} kB</dt><dd>minified and gzipped, for goroutines, channels and <code>select</code></dd></div>
<div><dt>0</dt><dd>dependencies to install; the commands and Raft’s transport <a href="guides/where-it-works.html#bundled-code">bundle some code</a></dd></div>
<div><dt>Node 26</dt><dd>Bun, Deno, Chromium, Firefox and WebKit, each tested with the release tarball</dd></div>
</dl>
</section>
</div>`,
  };
}

/** The code of a node in both styles, the finding with its chart, and the command that measures it. */
function comparison(results: Published): string {
  const [goroutines = "", threads = ""] = Object.values(NODES).map((source) =>
    listing(source, "typescript"),
  );
  const { svg, narrowSvg = svg } = raftsChart(results);
  return `<section class="halves" aria-label="A Raft node in both styles">
<div><p><b class="go">Goroutines</b></p>${goroutines}</div>
<div><p><b class="threads">Threads</b></p>${threads}</div>
</section>
<section class="halves" aria-labelledby="faster">
<div>
<h2 id="faster">Which is faster?</h2>
<p><b>${escapeHtml(ANSWER)}</b> ${inline(ADVICE)}</p>
<p><a href="guides/results.html">These results</a> are for <a href="raft/index.html">our two full Rafts</a>, whose threads are async functions too. The code above is abridged from <a href="examples/10-raft.html">a smaller pair</a>.</p>
${waysToMeasure(repositoryAddress())}
</div>
<div>${narrowSvg}<p class="caption">${inline(RAFTS_CAPTION)}</p></div>
</section>`;
}

function waysToMeasure(repository: string | undefined): string {
  const [name, clone] =
    repository === undefined
      ? ["the repository", ""]
      : [`<a href="${repository}">the repository</a>`, `${cloneCommands(repository)}\n`];
  return `<p>With <a href="#install">the installed package</a>, <code>npx goroutine-kit compare</code> measures both on one event loop. To measure every row of the chart, run this with a clone of ${name}:</p>
<pre tabindex="0"><code>${clone}npm install &amp;&amp; npm run bench</code></pre>`;
}

/** Shows a program without its opening comment. */
function listing(source: string, language: Language): string {
  const code = source.replace(/^\/\/ .*\n\n/, "").trimEnd();
  return `<pre tabindex="0"><code>${highlighted(code, language)}</code></pre>`;
}

/** Takes the bundle size from the benchmarks, so that the home page and the results give the same figure. */
function gzippedBytes({ suites }: Published): number {
  const row = rowIn(suites, "weight/bundle-go");
  const bytes = row?.programs.find(({ side }) => side === "ours")?.summary?.median;
  if (bytes === undefined) throw new Error("the reference run has no size for bundle-go");
  return bytes;
}
