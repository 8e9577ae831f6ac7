/** The page of the two live clusters as HTML; clusters.ts animates it. */

import { escapeHtml, type Page } from "../layout/layout.ts";
import { SCENARIOS } from "./event-log.ts";

export function clustersPage(): Page {
  return {
    file: "clusters.html",
    title: "One Raft, written twice",
    description:
      "Two live Raft clusters side by side, with the same seed and the same clicks: one with goroutines and channels, one with threads and a lock.",
    kind: "live",
    scripts: ["clusters.js"],
    body: `<div class="intro">
<h1>One Raft, written twice</h1>
<p>Raft keeps five servers in agreement. Both clusters get the same seed and clicks: one uses <b class="go">goroutines and channels</b>, the other <b class="threads">threads and a lock</b>. <a href="raft/index.html">How they work</a></p>
</div>
${clusters()}`,
  };
}

/** The clusters with their controls. */
export function clusters(): string {
  const stories = SCENARIOS.map(({ title, hash }) => `<a href="${hash}">${escapeHtml(title)}</a>`);
  return `<div id="clusters" data-shown="go">
<nav class="stories" aria-label="Stories">${stories.join("")}</nav>
<noscript><p class="notice">The clusters run in your browser and need JavaScript.</p></noscript>
<div class="sides" role="group" aria-label="Cluster to show"><button type="button" id="show-go" class="go" aria-pressed="true">Goroutines</button><button type="button" id="show-threads" class="threads" aria-pressed="false">Threads</button></div>
<div class="pair rings">
<figure class="go" id="go-ring"><figcaption>Goroutines</figcaption></figure>
<figure class="threads" id="threads-ring"><figcaption>Threads</figcaption></figure>
</div>
<div class="inside">
<div id="controls" role="group" aria-label="Controls">
<div class="line plays">
<button type="button" id="back" aria-label="Step back" title="Step back (←)"><svg viewBox="0 0 20 20" aria-hidden="true"><path d="M14 4v12L6.500 10zM4.500 4h1.600v12H4.500z"/></svg></button>
<button type="button" id="play" aria-label="Play" title="Play or pause (space)"><svg viewBox="0 0 20 20" aria-hidden="true"><path class="p1" d="M6 3.500v13L16.500 10z"/><path class="p2" d="M5 4h3.500v12H5zM11.500 4H15v12h-3.500z"/></svg></button>
<button type="button" id="step" aria-label="Next step of the node, or next event" title="Next step of the node, or next event (→)"><svg viewBox="0 0 20 20" aria-hidden="true"><path d="M6 4v12l7.500-6zM13.900 4h1.600v12h-1.600z"/></svg></button>
<div class="track"><div id="marks" aria-hidden="true"></div><input id="time" type="range" min="0" max="3000" step="1" value="0" aria-label="Time"></div>
<span id="clock"></span>
<select id="pace" aria-label="Speed"><option value="20">slow</option><option value="60" selected>normal</option><option value="200">fast</option><option value="1000">real time</option></select>
</div>
<div class="line acts" role="group" aria-label="Actions on both clusters">
<button type="button" id="write" title="Send a write to the current leader">Write</button><b id="who"></b><button type="button" id="power">Power off</button><button type="button" id="net">Cut off</button><button type="button" id="member">Remove</button>
</div>
</div>
<p id="story" aria-live="polite">Computing the clusters…</p>
<p id="majority" role="status"></p>
<div class="pair logs">
<div class="go" id="go-logs">${LOG_KEY}</div>
<div class="threads" id="threads-logs">${LOG_KEY}</div>
</div>
${LEGEND}
<p id="inspected"></p>
<div class="pair panels">
<div class="go" id="go-panel"></div>
<div class="threads" id="threads-panel"></div>
</div>
<p class="key">Each row is a goroutine, a thread or a case of the <code>select</code>, and shows the code it is blocked on; <code>null</code> disables a case. To the right, a tick marks a recent step and a bar marks a disk write.</p>
</div>
<div class="run-links"><button type="button" id="seed">New seed</button><button type="button" id="share">Copy link</button></div>
<p id="same"></p>
${ABOUT}
</div>`;
}

const LOG_KEY = `<p class="key">t1 is term 1. Each leader begins with an empty entry (·).</p>`;

const LEGEND = `<dl class="legend">
<div><dt><svg viewBox="-10 -10 20 20" aria-hidden="true"><circle r="8" class="l-disc"/></svg></dt><dd>leader</dd></div>
<div><dt><svg viewBox="-10 -10 20 20" aria-hidden="true"><circle r="7" class="l-ring"/><path class="l-arc" d="M0-7A7 7 0 1 1-7 0"/></svg></dt><dd>follower, timer</dd></div>
<div><dt><svg viewBox="-10 -10 20 20" aria-hidden="true"><circle r="7" class="l-ring" stroke-dasharray="2 3"/></svg></dt><dd>off or removed</dd></div>
<div><dt><svg viewBox="-10 -10 20 20" aria-hidden="true"><path d="M-10 0H10" class="link cut"/></svg></dt><dd>cut link</dd></div>
<div><dt><svg viewBox="-10 -10 20 20" aria-hidden="true"><rect x="-9" y="-4.500" width="8" height="9" rx="1.500" class="l-disc"/><rect x="1.500" y="-4.500" width="8" height="9" rx="1.500" class="l-ring"/></svg></dt><dd>committed, uncommitted</dd></div>
<div><dt><svg viewBox="-10 -10 20 20" aria-hidden="true"><circle r="8" class="l-ring"/><text y="4">?</text></svg></dt><dd>vote request</dd></div>
<div><dt><svg viewBox="-10 -10 20 20" aria-hidden="true"><circle r="8" class="l-ring"/><text y="4">✓</text></svg></dt><dd>vote granted</dd></div>
<div><dt><svg viewBox="-10 -10 20 20" aria-hidden="true"><rect x="-5" y="-5" width="10" height="10" class="l-disc"/></svg></dt><dd>log entries</dd></div>
<div><dt><svg viewBox="-10 -10 20 20" aria-hidden="true"><path d="M0-5 5 0 0 5-5 0z" class="l-disc"/></svg></dt><dd>reply</dd></div>
<div><dt><svg viewBox="-10 -10 20 20" aria-hidden="true"><circle r="3" class="l-disc"/></svg></dt><dd>heartbeat</dd></div>
</dl>`;

const ABOUT = `<div class="about">
<p>In a log, ± is a membership change. The marks below the timeline are actions and commits.</p>
<p>Shift-click a link to slow it down. Keys: <kbd>space</kbd> plays, <kbd>←</kbd> <kbd>→</kbd> step, <kbd>1</kbd> to <kbd>5</kbd> choose a node, <kbd>w</kbd> writes, <kbd>k</kbd> turns the node off or on, <kbd>c</kbd> cuts it off or reconnects it, <kbd>m</kbd> removes or adds it.</p>
</div>`;
